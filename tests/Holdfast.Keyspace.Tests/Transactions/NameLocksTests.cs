using Holdfast.Api;

namespace Holdfast.Keyspace.Tests.Transactions;

public sealed class NameLocksTests
{
    private readonly NameLocks _locks = new();

    [Fact]
    public void A_range_conflicts_only_with_the_claims_of_older_holders()
    {
        _locks.Hold(new TransactionId(1, 0), Age(10), "b"u8, isWritten: false);
        _locks.Hold(new TransactionId(2, 0), Age(20), "d"u8, isWritten: true);
        _locks.Hold(new TransactionId(3, 0), Age(30), "b"u8, isWritten: true);
        _locks.HoldRange(new TransactionId(4, 0), Age(40), "x"u8, "y"u8, isWritten: true);

        Assert.Equal((false, true), (_locks.HasOlderHolder(Age(10)), _locks.HasOlderHolder(Age(11))));
        Assert.Equal((10, 30), (YoungestThatPasses("a"u8, "c"u8, writes: true), YoungestThatPasses("a"u8, "c"u8, writes: false)));
        Assert.Equal(20, YoungestThatPasses("c"u8, default, writes: false));
        Assert.Equal(40, YoungestThatPasses("c"u8, "d"u8, writes: false));
    }

    [Fact]
    public void A_holder_is_alone_until_another_holds_one_of_its_names_or_a_range()
    {
        TransactionId[] ids = [new(1, 0), new(2, 0), new(3, 0), new(4, 0)];
        _locks.Hold(ids[0], Age(10), "a"u8, isWritten: false);
        _locks.Hold(ids[0], Age(10), "a"u8, isWritten: true);
        _locks.Hold(ids[1], Age(20), "b"u8, isWritten: true);
        Assert.Equal([true, true, false, false], ids.Select(_locks.IsAlone));

        _locks.Hold(ids[2], Age(5), "a"u8, isWritten: true);
        Assert.Equal([false, true, false, false], ids.Select(_locks.IsAlone));

        _locks.HoldRange(ids[3], Age(1), "b"u8, "c"u8, isWritten: true);
        Assert.DoesNotContain(ids, _locks.IsAlone);
    }

    private static TransactionAge Age(int ms) => new((ulong)ms, 0);

    private int YoungestThatPasses(ReadOnlySpan<byte> start, ReadOnlySpan<byte> end, bool writes)
    {
        int ms = 0;
        while (ms < 100 && !_locks.HasOlderConflict(start, end, writes, Age(ms + 1)))
        {
            ms++;
        }

        return ms;
    }
}
