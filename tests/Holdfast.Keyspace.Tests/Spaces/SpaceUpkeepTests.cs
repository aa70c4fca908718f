using Holdfast.Api;
using static Holdfast.Keyspace.Tests.Spaces.SpaceKeyspace;

namespace Holdfast.Keyspace.Tests.Spaces;

public sealed class SpaceUpkeepTests : IDisposable
{
    private readonly SpaceKeyspace _space = new();

    public void Dispose() => _space.Dispose();

    [Theory]
    [InlineData(3, 3_000)]
    [InlineData(60, 10_000)]
    public void Without_a_lease_clock_an_overdue_lease_lasts_for_its_ttl_or_ten_seconds_after_a_break(long seconds, long graceMs)
    {
        _space.Run(SpaceCalls.Grant(Name, 1, seconds));
        _space.Run(Txn(Put("a", lease: 1)));
        long sinceMs = _space.NowMs += 100_000;
        foreach ((long afterMs, long keys) in ((long, long)[])[(0, 1), (graceMs - 1, 1), (graceMs, 0)])
        {
            _space.NowMs = sinceMs + afterMs;
            _space.Advance(sinceMs);
            Assert.Equal((keys, keys), (_space.Size.Keys, _space.Size.Leases));
        }
    }

    [Fact]
    public void Automatic_compaction_keeps_the_revision_that_was_current_at_the_start_of_the_history()
    {
        for (int i = 0; i < 10; i++, _space.NowMs += 10_000)
        {
            _space.Run(Txn(Put("a")));
        }

        Assert.Equal(0, _space.Advance(historyMs: 0));
        _space.Advance(historyMs: 35_000);
        Assert.Equal(new SpaceHeader(11, 8, 0), _space.Header);
        Assert.Equal(7, Assert.Single(_space.Range(new(SpaceKeys.All) { Revision = 8 }).Items).Version);
    }

    [Fact]
    public void A_large_lease_ends_in_slices_and_one_revision_and_is_swept_in_many_entries()
    {
        const int Keys = 20_000;
        _space.Run(SpaceCalls.Grant(Name, 1, 2));
        foreach (int[] part in Enumerable.Range(0, Keys).Chunk(1_000))
        {
            _space.Run(Txn([.. part.Select(static i => Put($"key{i}", lease: 1))]));
        }

        (long revision, int slices) = (_space.Header.Revision, _space.Slices);
        _space.NowMs += 2_000;
        Assert.Equal((1, revision + 1, 0), (_space.Advance(), _space.Header.Revision, _space.Size.Keys));
        Assert.True(_space.Slices > slices + 2);

        _space.Run(SpaceCalls.Compact(Name, _space.Run(Txn(Put("last"))).Header.Revision));
        _space.NowMs += 5_000;
        Assert.InRange(_space.Advance(), 2 * Keys / 1_024, 100);
        Assert.Equal(1, _space.Size.Versions);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_scrub_holds_compacted_values_only_while_memory_is_not_short(bool isMemoryShort)
    {
        string value = new('v', 2_000);
        _space.Run(Txn([.. Enumerable.Range(0, 1_000).Select(i => Put($"{i % 3}/{i}", value))]));
        long full = _space.State.UsedBytes;
        Assert.False(_space.State.Scrub(maxBytes: 4_000, isMemoryShort));

        long revision = _space.Run(Txn(new SpaceDelete(new(Bytes("0"), Bytes("1"))))).Header.Revision;
        _space.Run(SpaceCalls.Compact(Name, revision));
        _space.NowMs += 5_000;
        _space.Advance(isMemoryShort: true);
        _space.State.Scrub(maxBytes: 4_000, isMemoryShort);
        _space.State.Reclaim(1 << 30);
        Assert.Equal(isMemoryShort, _space.State.UsedBytes < full * 9 / 10);
    }

    [Fact]
    public void A_transaction_whose_reply_would_be_too_large_changes_nothing()
    {
        string value = new('v', 9 << 20);
        Array.ForEach(["a", "b", "c", "d"], key => _space.Run(Txn(Put(key, value))));
        Assert.Equal(SpaceError.ReplyTooLarge, _space.ErrorOf(Txn(Put("e"), new SpaceDelete(SpaceKeys.All) { ReturnsPrevious = true })));
        Assert.Equal((5, 4), (_space.Header.Revision, _space.Size.Keys));
    }
}
