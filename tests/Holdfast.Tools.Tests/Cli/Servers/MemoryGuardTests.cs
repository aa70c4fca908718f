using Holdfast.Runtime;
using Holdfast.Server.Hosting;

namespace Holdfast.Cli.Tests.Servers;

public sealed class MemoryGuardTests
{
    private readonly MemoryGuard _guard;
    private long _nativeMiB;
    private long _otherMiB;
    private long _garbageMiB;
    private int _releases;

    public MemoryGuardTests() => _guard = new MemoryGuard(
        256 << 20,
        () => ((_nativeMiB + _otherMiB + _garbageMiB) << 20, _nativeMiB << 20),
        () => (_garbageMiB, _releases) = (0, _releases + 1),
        static failure => throw failure);

    [Fact]
    public void Garbage_is_released_near_the_limit_and_does_not_stop_the_node()
    {
        (_nativeMiB, _otherMiB, _garbageMiB) = (140, 60, 20);
        _guard.Check(58 << 20, comingBytes: 0);
        Assert.Equal(0, _releases);

        _garbageMiB = 40;
        _guard.Check(58 << 20, comingBytes: 0);
        Assert.Equal(1, _releases);
    }

    [Theory]
    [InlineData(58, 170)]
    [InlineData(0, 210)]
    public void Data_that_does_not_fit_stops_the_node_with_the_cause_and_the_remedy(long keysMiB, long nativeMiB)
    {
        (_nativeMiB, _otherMiB) = (nativeMiB, 65);
        string message = Assert.Throws<NodeStoppedException>(() => _guard.Check(keysMiB << 20, comingBytes: 0)).Message;
        Assert.Contains("does not fit into the 256 MiB", message, StringComparison.Ordinal);
        Assert.Contains("start the node with more memory", message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_large_allocation_gets_the_room_of_garbage_or_stops_the_node_before_it_is_made()
    {
        (_nativeMiB, _otherMiB, _garbageMiB) = (90, 60, 50);
        _guard.Check(58 << 20, comingBytes: 64 << 20);
        Assert.Equal(0, _garbageMiB);

        _nativeMiB += 64;
        Assert.Throws<NodeStoppedException>(() => _guard.Check(58 << 20, comingBytes: 64 << 20));
    }

    [Theory]
    [InlineData(128, 175)]
    [InlineData(4096, 205)]
    public void Keys_within_their_limit_neither_stop_the_node_nor_make_it_collect_all_the_time(long keysMiB, long nativeMiB)
    {
        (_nativeMiB, _otherMiB) = (nativeMiB, 70);
        _guard.Check(keysMiB << 20, comingBytes: 0);
        _guard.Check(keysMiB << 20, comingBytes: 8 << 20);
        Assert.Equal(1, _releases);
    }
}
