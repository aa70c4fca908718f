using Holdfast.Api;
using Holdfast.Keyspace.Tests.Support;
using Holdfast.Primitives;
using static Holdfast.Keyspace.Tests.LongCalls.BulkScript;

namespace Holdfast.Keyspace.Tests.LongCalls;

/// <summary>The memory for a huge element is touched in slices before the element is copied.</summary>
public sealed class HugeElementTests : IDisposable
{
    private const int ValueBytes = 16 << 20;

    private readonly KeyspaceArena _arena = new();
    private readonly KeyspaceState _keyspace;

    public HugeElementTests()
    {
        _keyspace = new KeyspaceState(_arena, Collect.Options with { SliceSteps = 8_000 });
        Support.Outcome.Apply(_keyspace, Stored(Command.Level(FeatureLevels.Newest)));
    }

    public void Dispose()
    {
        _keyspace.Dispose();
        _arena.Dispose();
    }

    [Theory]
    [InlineData(Function.HSet)]
    [InlineData(Function.RPush)]
    public void A_write_of_a_huge_element_takes_many_slices_and_can_be_dropped_after_each(Function function)
    {
        object[] words = function == Function.HSet ? ["key", "field", new byte[ValueBytes]] : ["key", new byte[ValueBytes]];
        byte[] command = Stored(Call(function, 1, words));
        long emptyBytes = _arena.AllocatedBytes;
        int slices = 0;
        for (bool isDone = false; !isDone; slices += 3)
        {
            CommandLookahead early = _keyspace.NewLookahead();
            Assert.True(early.BeginInPlace(command));
            for (int slice = 0; slice < slices && !isDone; slice++)
            {
                isDone = early.Step();
            }

            early.Clear();
            _keyspace.Reclaim(long.MaxValue);
            Assert.InRange(_arena.AllocatedBytes - emptyBytes, 0, ValueBytes / 2);
        }

        Assert.InRange(slices, 20, 100);
    }
}
