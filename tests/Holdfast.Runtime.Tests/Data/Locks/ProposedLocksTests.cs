using System.Buffers;
using System.Text;
using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Runtime.Data.Locks;

namespace Holdfast.Runtime.Tests.Data.Locks;

public sealed class ProposedLocksTests
{
    private static readonly TransactionId Id = new(1, 1);
    private static readonly TransactionAge Age = new(5, 0);

    private readonly ProposedLocks _locks = new();

    [Theory]
    [InlineData(10, 1)]
    [InlineData(10, 2)]
    [InlineData(10_000, 1)]
    public void A_step_holds_its_keys_until_it_is_released(int keys, int proposals)
    {
        for (int i = 0; i < proposals; i++)
        {
            // The proposer reuses its buffer.
            byte[] step = Prepare(keys);
            Hold(step);
            Array.Clear(step);
        }

        Assert.Equal(Age, _locks.Names.OldestInTheWay("key 7"u8, writes: false));
        Assert.Null(_locks.Names.OldestInTheWay("other"u8, writes: true));

        _locks.Release(Id);
        Assert.Null(_locks.Names.OldestInTheWay("key 7"u8, writes: true));
    }

    [Fact]
    public void Keys_that_nobody_asks_for_cost_no_allocations()
    {
        byte[] step = Prepare(keys: 1_000);
        Hold(step);
        _locks.Release(Id);

        var managed = ManagedBytes.Begin();
        Hold(step);
        _locks.Release(Id);

        Assert.InRange(managed.Allocated, 0, 1_000);
    }

    private static byte[] Prepare(int keys)
    {
        var batch = new StoredBatch(BatchMode.Atomic);
        for (int i = 0; i < keys; i++)
        {
            batch.Add(Command.Put(default, Encoding.ASCII.GetBytes($"key {i}"), "value"u8));
        }

        ArrayBufferWriter<byte> operations = new(), body = new(), step = new();
        CommandCodec.Encode(batch.ToCommand(), operations);
        new TransactionBody { Id = Id, EndMs = 1, Age = Age, Operations = operations.WrittenSpan }.Write(body);
        CommandCodec.Encode(Command.Step(CommandKind.Prepare, body.WrittenSpan) with { StampMs = 1 }, step);
        return step.WrittenSpan.ToArray();
    }

    private void Hold(byte[] step)
    {
        Assert.True(StoredNames.TryFindStep(step, out _, out TransactionBody body));
        _locks.Hold(step, body);
    }
}
