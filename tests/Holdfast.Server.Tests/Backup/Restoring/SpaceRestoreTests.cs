using System.Text;
using Holdfast.Api;
using Holdfast.Backup.Cluster;
using Holdfast.Backup.Format;
using Holdfast.Backup.Restoring;
using Holdfast.Backup.Taking;
using Holdfast.Backup.Tests.Fakes;
using Holdfast.Primitives;

namespace Holdfast.Backup.Tests.Restoring;

/// <summary>Backups and restores of etcd keyspaces.</summary>
public sealed class SpaceRestoreTests : IDisposable
{
    private const string Id = "0123456789abcdef0123456789abcdef";
    private const long Bump = SpaceAdminCalls.RevisionBump;

    private static readonly SpaceName Space = SpaceName.Default;

    private readonly StoredCluster _cluster = new(3, Id);
    private readonly StoreInMemory _store = new();
    private readonly SteppingClock _clock = new();
    private long _lastLease;

    public void Dispose() => _cluster.Dispose();

    [Theory]
    [InlineData(1, 10)]
    [InlineData(2, 10)]
    [InlineData(3, 60_000)]
    [Trait("Tier", "Extended")]
    public async Task Each_moment_is_restored_as_it_was_although_clients_wrote_all_the_time(ulong seed, int maxValueBytes)
    {
        var random = new SeededRandom(seed);
        for (int i = 0; i < 100; i++)
        {
            Write(random, maxValueBytes);
        }

        IReadOnlyList<string> content = [];
        _cluster.WhenAsked = () => Write(random, maxValueBytes);
        _cluster.AtMoment = () => content = _cluster.ContentOf(Space);
        var moments = new List<(DateTimeOffset Time, IReadOnlyList<string> Content)>();
        await using var work = new BackupWork(_cluster, _store, _clock);
        await work.CopyAsync(progress: null, default);
        for (int step = 0; step < 8; step++)
        {
            await work.StepAsync(default);
            moments.Add((work.Until!.Value, content));
        }

        foreach ((DateTimeOffset time, IReadOnlyList<string> expected) in moments)
        {
            using var other = new StoredCluster(1 + random.Next(4), id: "ab");
            RestoreResult result = await RestoreAsync(other, new RestoreOptions { Cluster = Id, At = time });
            Assert.Equal(expected, other.ContentOf(Space));
            Assert.Equal((other.All().Count, "default"), (result.Keys, Assert.Single(result.Spaces)));
        }
    }

    [Fact]
    public async Task A_restore_over_a_live_keyspace_rises_above_it_each_time_and_restarts_the_leases()
    {
        _cluster.Run(SpaceCalls.Grant(Space, 7, 600));
        Put("a", "1", lease: 7);
        await BackUpAsync();
        _cluster.Pass(TimeSpan.FromSeconds(300));
        Put("b", "2");
        _cluster.Put("plain", "stays");

        BackupRefusedException refused =
            await Assert.ThrowsAsync<BackupRefusedException>(() => RestoreAsync(_cluster, new() { Space = Space }));
        Assert.Equal(FaultCode.AlreadyExists, refused.Fault.Code);
        for (int restores = 1; restores <= 2; restores++)
        {
            await RestoreAsync(_cluster, new() { Space = Space, Replaces = true });
            long revision = 3 + (restores * Bump);
            Assert.Equal(new SpaceHeader(revision, revision, restores), _cluster.Run(SpaceCalls.Size(Space)).Header);
        }

        Assert.Equal(["a=1 2 2 1 7", "lease 7"], _cluster.ContentOf(Space));
        Assert.InRange(_cluster.Run(SpaceCalls.Lease(Space, 7, withKeys: false)).Result.RemainingSeconds, 590, 600);
        Assert.Equal(["plain=stays"], _cluster.All());
    }

    [Fact]
    public async Task Another_cluster_continues_above_the_revisions_from_after_the_restored_point()
    {
        Assert.True(SpaceName.TryParse("later", out SpaceName? later));
        Put("a", "1");
        await using var work = new BackupWork(_cluster, _store, _clock);
        await work.CopyAsync(progress: null, default);
        DateTimeOffset early = work.Until!.Value;

        // As after imports from a cluster that was itself restored.
        const long High = 5 * (long)Revision.MaxLost;
        foreach (SpaceName space in (SpaceName[])[Space, later])
        {
            var draft = new SpaceDraft(space, 1);
            _cluster.Run(SpaceAdminCalls.Import(draft, isFirst: true, [], []));
            _cluster.Run(SpaceAdminCalls.Publish(draft, replaces: true, High));
            _cluster.Run(SpaceCalls.Grant(space, 7, 600));
        }

        // The node's view shows the keyspaces only after the step that has their last changes.
        await work.StepAsync(default);
        _cluster.Pass(TimeSpan.FromSeconds(2));
        await work.StepAsync(default);

        using var other = new StoredCluster(2, id: "ab");
        await RestoreAsync(other, new() { Cluster = Id, At = early });
        Assert.Equal(["a=1 2 2 1 0"], other.ContentOf(Space));
        Assert.All([Space, later], space => Assert.InRange(other.Run(SpaceCalls.Size(space)).Header.Revision, High + Bump, long.MaxValue));
    }

    [Fact]
    public async Task A_later_keyspace_that_is_empty_in_the_newest_backup_continues_above_its_revision()
    {
        Assert.True(SpaceName.TryParse("later", out SpaceName? later));
        await using var work = new BackupWork(_cluster, _store, _clock);
        await work.CopyAsync(progress: null, default);
        DateTimeOffset early = work.Until!.Value;
        const long High = 5 * (long)Revision.MaxLost;
        var draft = new SpaceDraft(later, 1);
        _cluster.Run(SpaceAdminCalls.Import(draft, isFirst: true, [], []));
        _cluster.Run(SpaceAdminCalls.Publish(draft, replaces: true, High));
        await work.StepAsync(default);
        _cluster.Pass(TimeSpan.FromSeconds(2));
        await work.StepAsync(default);

        using var other = new StoredCluster(2, id: "ab");
        await RestoreAsync(other, new() { Cluster = Id, At = early });

        Assert.InRange(other.Run(SpaceCalls.Size(later)).Header.Revision, High + Bump, long.MaxValue);
    }

    [Fact]
    public async Task A_keyspace_that_no_backup_has_seen_continues_above_its_revisions_in_each_new_cluster()
    {
        Assert.True(SpaceName.TryParse("events", out SpaceName? events));
        SpaceCall<SpaceTxnResult> put = SpaceCalls.Txn(events, SpaceTxn.Of(new SpacePut("k"u8.ToArray(), "v"u8.ToArray())));
        await BackUpAsync();
        long first = _cluster.Run(put).Header.Revision;

        using var second = new StoredCluster(2, id: "ab");
        await RestoreAsync(second, new() { Cluster = Id });
        Assert.All([Space, events], space => Assert.False(second.Run(SpaceCalls.Size(space)).Result.Exists));
        await using var work = new BackupWork(second, _store, _clock);
        await work.CopyAsync(progress: null, default);
        Assert.InRange(second.Run(put).Header.Revision, first + Bump, long.MaxValue);
        long bumped = second.Run(SpaceAdminCalls.Bump(events)).Header.Revision;

        using var third = new StoredCluster(4, id: "cd");
        await RestoreAsync(third, new() { Cluster = "ab" });
        Assert.InRange(third.Run(SpaceCalls.Size(events)).Header.Revision, bumped + Bump, long.MaxValue);
    }

    [Fact]
    public async Task An_emptied_keyspace_of_the_new_cluster_rises_although_no_backup_has_seen_it()
    {
        await BackUpAsync();
        using var other = new StoredCluster(2, id: "ab");
        other.Run(SpaceAdminCalls.Remove(Space));
        _ = other.View;
        other.Pass(TimeSpan.FromSeconds(2));
        other.Count();

        await RestoreAsync(other, new() { Cluster = Id });

        Assert.InRange(other.Run(SpaceCalls.Size(Space)).Header.Revision, (long)Revision.MaxLost, long.MaxValue);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_keyspace_of_a_cluster_with_logins_needs_protection_only_if_it_has_content(bool hasContent)
    {
        _cluster.Users = new BackupUsers(1, [new UserChange { Kind = UserChangeKind.Set, Name = "default", Rules = ["reset", "off"] }]);
        await using var work = new BackupWork(_cluster, _store, _clock);
        await work.CopyAsync(progress: null, default);
        var draft = new SpaceDraft(Space, 1);
        _cluster.Run(SpaceAdminCalls.Import(draft, isFirst: true, hasContent ? [new SpaceLease(7, 600)] : [], []));
        _cluster.Run(SpaceAdminCalls.Publish(draft, replaces: false, Bump));
        await work.StepAsync(default);
        using var open = new StoredCluster(2, id: "ab")
        {
            Refusal = static operation => operation == Operation.SetUser ? FaultCode.Forbidden : FaultCode.None,
        };

        Exception? failure = await Record.ExceptionAsync(() => RestoreAsync(open, new() { Cluster = Id }));

        Assert.Equal(hasContent, failure is not null);
    }

    [Fact]
    public async Task A_keyspace_that_its_cluster_has_lost_continues_above_its_newest_backup()
    {
        Put("a", "1");
        await using var work = new BackupWork(_cluster, _store, _clock);
        await work.CopyAsync(progress: null, default);
        DateTimeOffset early = work.Until!.Value;
        _cluster.Run(SpaceAdminCalls.Bump(Space));
        _cluster.Run(SpaceAdminCalls.Bump(Space));
        _ = _cluster.View;
        _cluster.Pass(TimeSpan.FromSeconds(2));
        Put("b", "2");
        await work.StepAsync(default);

        using var recovered = new StoredCluster(3, Id);
        await RestoreAsync(recovered, new() { Space = Space, At = early });
        Assert.InRange(recovered.Run(SpaceCalls.Size(Space)).Header.Revision, 3 * Bump, long.MaxValue);
    }

    [Fact]
    public async Task A_restore_of_some_keys_or_without_etcd_leaves_the_keyspaces_alone()
    {
        Put("a", "1");
        _cluster.Put("plain", "1");
        await BackUpAsync();
        Put("a", "2");
        foreach (RestoreOptions options in (RestoreOptions[])
            [new() { SkipsSpaces = true }, new() { Database = 0 }, new() { Into = "x/"u8.ToArray() }])
        {
            Assert.Empty((await RestoreAsync(_cluster, options with { Replaces = true })).Spaces);
            Assert.Equal(["a=2 2 3 2 0"], _cluster.ContentOf(Space));
        }

        Assert.Equal(["plain=1", "x/plain=1"], _cluster.All());
        Assert.True(SpaceName.TryParse("other", out SpaceName? other));
        await Assert.ThrowsAsync<NoBackupException>(() => RestoreAsync(_cluster, new() { Space = other }));
        await Assert.ThrowsAsync<NoBackupException>(() => RestoreAsync(_cluster, new() { Prefix = KeyDatabase.Others.ToArray() }));
    }

    [Fact]
    public async Task An_interrupted_restore_leaves_the_keyspace_as_it_was_and_its_draft_out_of_backups()
    {
        for (int i = 0; i < 40; i++)
        {
            Put($"k{i}", new string('x', 100_000));
        }

        await BackUpAsync();
        IReadOnlyList<string> saved = _cluster.ContentOf(Space);
        _cluster.Run(SpaceAdminCalls.Remove(Space));
        Put("new", "1");
        IReadOnlyList<string> live = _cluster.ContentOf(Space);
        DateTimeOffset savedAt = _clock.GetUtcNow();
        int requests = 0;
        _cluster.WhenAsked = () => _ = ++requests < 3 ? 0 : throw new OperationCanceledException();
        await Assert.ThrowsAsync<OperationCanceledException>(() => RestoreAsync(_cluster, new() { Space = Space, Replaces = true }));
        _cluster.WhenAsked = null;
        Assert.Equal(live, _cluster.ContentOf(Space));

        // The incremental backup after the repeated restore has to read the new keyspace whole.
        await using var work = new BackupWork(_cluster, _store, _clock);
        await work.CopyAsync(progress: null, default);
        Assert.InRange(work.Copy!.Bytes, 1, 1_000);
        await RestoreAsync(_cluster, new() { Space = Space, Replaces = true, At = savedAt });
        Assert.Equal(saved, _cluster.ContentOf(Space));
        Put("later", "1");
        await work.StepAsync(default);
        using var other = new StoredCluster(2, id: "ab");
        await RestoreAsync(other, new() { Cluster = Id });
        Assert.Equal(_cluster.ContentOf(Space), other.ContentOf(Space));
    }

    private async Task<BackupManifest> BackUpAsync()
    {
        await using var work = new BackupWork(_cluster, _store, _clock);
        await work.CopyAsync(progress: null, default);
        return work.Copy!;
    }

    private Task<RestoreResult> RestoreAsync(StoredCluster cluster, RestoreOptions options) =>
        new Restorer(cluster, _store, _clock, new Progress<BackupProgress>()).RunAsync(options, default);

    private void Put(string key, string value, long lease = 0) =>
        Run(new SpacePut(Encoding.UTF8.GetBytes(key), Encoding.UTF8.GetBytes(value)) { Lease = lease });

    private void Run(SpaceOperation operation) => _cluster.Run(SpaceCalls.Txn(Space, SpaceTxn.Of(operation)));

    private void Write(SeededRandom random, int maxValueBytes)
    {
        string key = $"k{random.Next(30)}";
        IReadOnlyList<long> leases = _cluster.Run(SpaceCalls.Leases(Space)).Result;
        long lease = leases.Count > 0 && random.Next(2) == 0 ? leases[random.Next(leases.Count)] : 0;
        SpaceHeader header = _cluster.Run(SpaceCalls.Size(Space)).Header;
        Action write = random.Next(100) switch
        {
            0 => () => _cluster.Run(SpaceAdminCalls.Remove(Space)),
            1 => () => _cluster.Run(SpaceAdminCalls.Bump(Space)),
            < 5 => () => _cluster.FlushAtomically(),
            < 10 when header.Revision > header.Compacted => () => _cluster.Run(SpaceCalls.Compact(Space, header.Revision)),
            < 15 when lease != 0 => () => _cluster.Run(SpaceCalls.Revoke(Space, lease)),
            < 20 => () => _cluster.Run(SpaceCalls.Grant(Space, ++_lastLease, 3_600)),
            < 25 => () => Run(new SpaceDelete(new(Encoding.UTF8.GetBytes(key), Encoding.UTF8.GetBytes(key + "9")))),
            < 35 => () => _cluster.Put(key, "plain"),
            _ => () => Put(key, new string('v', random.Next(maxValueBytes)), lease),
        };
        write();
    }
}
