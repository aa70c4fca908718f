using Holdfast.Api;
using Holdfast.Primitives;
using static Holdfast.Keyspace.Tests.Spaces.SpaceKeyspace;

namespace Holdfast.Keyspace.Tests.Spaces;

public sealed class LeaseClockTests : IDisposable
{
    private readonly SpaceKeyspace _space = new(level: OldLevels.SpaceNotes);

    public void Dispose() => _space.Dispose();

    [Theory]
    [InlineData(5, 0, 0)]
    [InlineData(5, 700, 300)]
    [InlineData(5, 3_600_000, 300)]
    [InlineData(30, 4_000, 1_200)]
    public void A_lease_lasts_for_its_ttl_of_time_between_breaks(int seconds, int breakMs, int errorMs)
    {
        _space.Run(SpaceCalls.Grant(Name, 1, seconds));
        long servedMs = 0;
        for (; _space.Size.Leases > 0 && servedMs < 60_000; servedMs += 10)
        {
            _space.NowMs += servedMs % 2_030 == 2_020 ? breakMs : 0;
            _space.Serve(10);
        }

        Assert.InRange(servedMs, (seconds * 1_000) - errorMs, (seconds * 1_000) + errorMs);
    }

    [Fact]
    public void A_break_does_not_extend_the_leases_that_are_renewed_or_granted_after_it()
    {
        _space.Run(SpaceCalls.Grant(Name, 1, 10));
        _space.Run(SpaceCalls.Grant(Name, 2, 10));
        _space.Serve(3_500);
        _space.NowMs += 60_000;
        Assert.Equal(6, RemainingSecondsOf(1));

        _space.Run(SpaceCalls.Renew(Name, [2]));
        _space.Run(SpaceCalls.Grant(Name, 3, 8));
        _space.Reload();
        Assert.Equal((6, 10, 8), (RemainingSecondsOf(1), RemainingSecondsOf(2), RemainingSecondsOf(3)));
        _space.Serve(10_000);
        Assert.Equal(0, _space.Size.Leases);
    }

    [Theory]
    [InlineData(13_000)]
    [InlineData(300_000)]
    public void A_lease_of_an_older_level_survives_the_break_of_the_upgrade(int breakMs)
    {
        using var upgraded = new SpaceKeyspace(level: FeatureLevels.Spaces);
        upgraded.Run(SpaceCalls.Grant(Name, 1, 15));
        upgraded.NowMs += breakMs;
        ApplyResult result = default;
        upgraded.State.Apply(Command.Level(OldLevels.SpaceNotes), ref result);

        upgraded.Serve(9_500);
        Assert.Equal(1, upgraded.Size.Leases);
        upgraded.Serve(3_000);
        Assert.Equal(0, upgraded.Size.Leases);
    }

    [Fact]
    public void The_clock_ticks_seldom_for_long_leases_and_never_without_leases()
    {
        _space.Run(SpaceCalls.Grant(Name, 1, 3_600));
        Assert.Equal(12, _space.Serve(60_000));
        _space.Run(SpaceCalls.Revoke(Name, 1));
        Assert.Equal(0, _space.Serve(60_000));
    }

    [Fact]
    public void Backups_omit_the_notes_and_a_restored_lease_has_its_whole_ttl()
    {
        _space.Run(SpaceCalls.Grant(Name, 1, 10));
        _space.Run(Txn(Put("a", lease: 1), Put("b")));
        _space.Run(Txn(new SpaceDelete(new(Bytes("b")))));
        _space.Run(Txn(Put("c")));
        _space.NowMs += 60_000;
        _space.Advance(historyMs: 1_000);
        _space.Serve(2_000);

        // Notes start with the bytes 00 80 to 00 82.
        string[] expected = [.. _space.Items.Where(static item => !item.StartsWith("008", StringComparison.Ordinal))];
        Assert.Equal(3, _space.Items.Count - expected.Length);
        foreach (List<byte[]> logs in new[] { _space.LogsAfter(default), _space.Describe(partBytes: 100) })
        {
            using var restored = new SpaceKeyspace(level: OldLevels.SpaceNotes) { NowMs = _space.NowMs };
            logs.ForEach(log => Assert.Equal(ApplyStatus.Applied, restored.Edit(log)));
            Assert.Equal(expected, restored.Items);
            restored.Run(SpaceAdminCalls.Publish(Draft, replaces: false));
            Assert.Equal(10, restored.Run(SpaceCalls.Lease(Name, 1, withKeys: false)).Result.RemainingSeconds);
        }

        _space.Run(SpaceAdminCalls.Bump(Name));
        Assert.Equal(10, RemainingSecondsOf(1));
    }

    private long RemainingSecondsOf(long id) => _space.Run(SpaceCalls.Lease(Name, id, withKeys: false)).Result.RemainingSeconds;
}
