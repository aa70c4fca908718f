using Holdfast.Api;
using Holdfast.Primitives;
using static Holdfast.Keyspace.Tests.Spaces.SpaceKeyspace;

namespace Holdfast.Keyspace.Tests.Spaces;

public sealed class SpaceAdminTests : IDisposable
{
    private const long Bump = SpaceAdminCalls.RevisionBump;
    private const long Floor = 2 * (long)Revision.MaxLost;

    private readonly SpaceKeyspace _space = new();

    public void Dispose() => _space.Dispose();

    [Fact]
    public void An_import_keeps_revisions_versions_and_leases_and_is_hidden_until_it_is_published()
    {
        _space.Run(SpaceAdminCalls.Import(Draft, isFirst: true, [new(7, 30)], [Item("b", 5, 9, 3, lease: 7), Item("a", 9, 9, 1)]));
        _space.Run(SpaceAdminCalls.Import(Draft, isFirst: false, [], [Item("c", 2, 2, 1, lease: 7), Item("a", 9, 9, 1)]));
        _space.NowMs += 60_000;
        Assert.Equal(0, _space.Advance());
        _space.Reload();
        Assert.Equal((false, 0, 0), (_space.Size.Exists, _space.State.Count, _space.State.TallySpaces().Count));

        Assert.Equal(new SpaceHeader(21, 21, 1), _space.Run(SpaceAdminCalls.Publish(Draft, replaces: false, sourceRevision: 20)).Header);
        _space.Reload();
        Assert.Equal(["a 9 9 1 0", "b 5 9 3 7", "c 2 2 1 7"], Keys());
        Assert.Equal(30, _space.Run(SpaceCalls.Lease(Name, 7, withKeys: false)).Result.RemainingSeconds);
        Assert.Equal(new SpaceTally("default", 21, 21, _space.Size), Assert.Single(_space.State.TallySpaces()));
        Assert.Equal(1, _space.State.Table.Count);

        _space.NowMs += 30_000;
        _space.Advance();
        Assert.Equal(["a 9 9 1 0"], Keys());
        Assert.Equal(22, _space.Header.Revision);
    }

    [Theory]
    [InlineData(FeatureLevels.Spaces, SpaceError.Malformed, 2)]
    [InlineData(OldLevels.DiscardedDrafts, SpaceError.None, 1)]
    public void Discarding_frees_only_the_draft_and_can_be_repeated(uint level, SpaceError error, int records)
    {
        using var space = new SpaceKeyspace(level: level);
        space.Run(Txn(Put("kept")));
        space.Run(SpaceAdminCalls.Import(Draft, isFirst: true, [], [Item("a", 9, 9, 1)]));

        Assert.Equal(error, space.ErrorOf(SpaceAdminCalls.Discard(Draft)));
        Assert.Equal(error, space.ErrorOf(SpaceAdminCalls.Discard(Draft)));
        space.Reload();

        Assert.Equal(records, space.State.Table.Count);
        Assert.Equal((1, 2), (space.Size.Keys, space.Header.Revision));
    }

    [Fact]
    public void An_import_refuses_invalid_keys_and_unknown_leases()
    {
        Assert.All(
            [Item("", 1, 1, 1), Item("a", 0, 1, 1), Item("a", 3, 2, 1), Item("a", 1, 1, 0), Item("a", 1, long.MaxValue, 1)],
            item => Assert.Equal(SpaceError.Malformed, _space.ErrorOf(SpaceAdminCalls.Import(Draft, isFirst: true, [], [item]))));
        Assert.Equal(SpaceError.LeaseNotFound, _space.ErrorOf(SpaceAdminCalls.Import(Draft, isFirst: true, [], [Item("a", 1, 1, 1, 7)])));
        Assert.Equal(0, _space.State.Table.Count);
    }

    [Fact]
    public void A_space_in_use_is_replaced_only_on_request_and_then_rises_above_both_revisions()
    {
        _space.Run(Txn(Put("old")));
        _space.Run(SpaceAdminCalls.Import(Draft, isFirst: true, [], [Item("new", 50, 50, 1)]));
        Assert.Equal(ApplyStatus.ConditionFailed, _space.StatusOf(SpaceAdminCalls.Publish(Draft, replaces: false)));
        Assert.Equal(["old 2 2 1 0"], Keys());

        Assert.Equal(new SpaceHeader(50 + Bump, 50 + Bump, 1), _space.Run(SpaceAdminCalls.Publish(Draft, replaces: true)).Header);
        Assert.Equal(["new 50 50 1 0"], Keys());
        Assert.Equal(SpaceError.Compacted, _space.ErrorOf(Txn(new SpaceRange(SpaceKeys.All) { Revision = 50 })));

        _space.Run(SpaceAdminCalls.Import(Draft, isFirst: true, [], []));
        Assert.Equal(50 + (2 * Bump), _space.Run(SpaceAdminCalls.Publish(Draft, replaces: true, sourceRevision: 9)).Header.Revision);
    }

    [Fact]
    public void An_abandoned_draft_expires_and_can_be_neither_continued_nor_published()
    {
        _space.Run(SpaceAdminCalls.Import(Draft, isFirst: true, [], [Item("a", 1, 1, 1)]));
        _space.NowMs += SpaceDraft.LifetimeMs;
        Assert.Equal(ApplyStatus.InvalidArgument, _space.StatusOf(SpaceAdminCalls.Import(Draft, isFirst: false, [], [])));
        Assert.Equal(ApplyStatus.InvalidArgument, _space.StatusOf(SpaceAdminCalls.Publish(Draft, replaces: true)));
        ApplyResult result = default;
        _space.State.Apply(Command.Advance((ulong)_space.NowMs, 10), ref result);
        Assert.Equal(0, _space.State.Table.Count);
    }

    [Fact]
    public void A_bump_keeps_the_keys_and_restarts_any_number_of_leases()
    {
        SpaceLease[] leases = [.. Enumerable.Range(1, 5000).Select(static id => new SpaceLease(id, 60))];
        _space.Run(SpaceAdminCalls.Import(Draft, isFirst: true, leases, [Item("a", 2, 2, 1, lease: 5000)]));
        _space.Run(SpaceAdminCalls.Publish(Draft, replaces: false, sourceRevision: 2));
        _space.NowMs += 50_000;

        Assert.Equal(new SpaceHeader(3 + Bump, 3 + Bump, 2), _space.Run(SpaceAdminCalls.Bump(Name)).Header);
        Assert.Equal(["a 2 2 1 5000"], Keys());
        Assert.Equal(60, _space.Run(SpaceCalls.Lease(Name, 5000, withKeys: false)).Result.RemainingSeconds);
        Assert.True(_space.Slices > 0);
    }

    [Fact]
    public void A_removed_space_is_not_listed_and_never_reuses_a_revision()
    {
        _space.Run(SpaceCalls.Grant(Name, 7, 30));
        _space.Run(Txn(Put("a", lease: 7)));
        _space.Run(SpaceAdminCalls.Remove(Name));
        _space.Reload();

        Assert.Equal((0, 0, 0), (_space.Size.Keys, _space.Size.Versions, _space.Size.Leases));
        Assert.Empty(_space.State.TallySpaces());
        Assert.Equal(new SpaceHeader(3 + Bump, 2 + Bump, 1), _space.Run(Txn(Put("a"))).Header);
    }

    [Theory]
    [InlineData(FeatureLevels.SpaceFloor - 1, Floor + 5, 1, 0)]
    [InlineData(FeatureLevels.SpaceFloor, (long)Revision.MaxLost - 5, 1, 0)]
    [InlineData(FeatureLevels.SpaceFloor, Floor + 5, Floor, Floor)]
    public void A_new_space_starts_at_the_whole_trillions_of_its_partition(uint level, long raised, long first, long compacted)
    {
        using SpaceKeyspace space = RaisedTo(raised, level);
        Assert.Equal((new SpaceHeader(first, compacted, 0), false), (space.Header, space.Size.Exists));
        Assert.Equal(space.Header, space.State.SpaceHeaderOf(default, Name.Key.Span));

        space.Run(Txn(Put("a"), new SpaceRange(SpaceKeys.All)));
        space.Reload();

        Assert.Equal(new SpaceHeader(first + 1, compacted, 0), space.Header);
        Assert.Equal(first + 1, Assert.Single(space.Range(new SpaceRange(SpaceKeys.All)).Items).CreateRevision);
    }

    [Theory]
    [InlineData(20, Floor + Bump)]
    [InlineData(Floor + 20, Floor + 21)]
    public void An_import_into_a_new_space_skips_revisions_only_if_its_source_is_below_the_floor(long source, long expected)
    {
        using SpaceKeyspace space = RaisedTo(Floor + 5, FeatureLevels.SpaceFloor);
        space.Run(SpaceAdminCalls.Import(Draft, isFirst: true, [], [Item("a", 9, 9, 1)]));

        Assert.Equal(expected, space.Run(SpaceAdminCalls.Publish(Draft, replaces: false, source)).Header.Revision);
    }

    private static SpaceKeyspace RaisedTo(long revision, uint level)
    {
        var space = new SpaceKeyspace(level: level);
        ApplyResult result = default;
        space.State.Apply(Command.Skip(new Revision((ulong)revision)), ref result);
        return space;
    }

    private static SpaceKeyValue Item(string key, long created, long modified, long version, long lease = 0) =>
        new(Bytes(key), Bytes("v"), created, modified, version, lease);

    private string[] Keys() =>
    [
        .. _space.Range(new SpaceRange(SpaceKeys.All)).Items.Select(static item =>
            $"{System.Text.Encoding.Latin1.GetString(item.Key.Span)} {item.CreateRevision} {item.ModRevision} {item.Version} {item.Lease}"),
    ];
}
