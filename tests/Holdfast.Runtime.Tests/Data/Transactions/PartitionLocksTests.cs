using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Data.Transactions;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Data.Transactions;

public sealed class PartitionLocksTests : IDisposable
{
    private readonly TestCluster _cluster = TestCluster.Formed(nodes: 1, partitions: 1);
    private readonly EngineSession _session = new(new RecordingRouter(), new RecordingSink(), isForwarder: true);

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public void Only_the_latest_attempt_of_a_waiting_transaction_gets_its_keys_and_it_takes_the_place_of_the_first()
    {
        PartitionLocks locks = _cluster[0].Engine.Replicas.OfType<PartitionReplica>().Single().Locks;
        Assert.True(locks.IsIdle);
        locks.Wait(Prepare(attempt: 1, age: 5), unixMs: 0, LockClaim.Full);
        locks.Wait(Prepare(attempt: 2, age: 6), unixMs: 0, LockClaim.Full);
        locks.Wait(Prepare(attempt: 3, age: 5), unixMs: 0, LockClaim.Full);

        PendingRequest[] resumed = locks.TakeFreed();

        Assert.False(locks.IsIdle);
        Assert.Equal([3UL, 2UL, 1UL], resumed.Select(static prepare => prepare.Id));
        Assert.Equal(
            [LockVerdict.Passes, LockVerdict.Passes, LockVerdict.GivesWay],
            resumed.Select(prepare => locks.Judge(prepare.Decode(), isReserved: false, nowMicros: 0, out _)));
        Assert.True(locks.IsIdle);
    }

    private PendingRequest Prepare(ulong attempt, ulong age)
    {
        var step = new PooledBuffer(leastBytes: 256, keptBytes: 256);
        var body = new TransactionBody
        {
            Id = new TransactionId(1, attempt),
            EndMs = 1,
            Age = new TransactionAge(age, 0),
            Operations = Fakes.Requests.Put(1, "key", "value"),
        };
        StepRequest.Write(Operation.Prepare, default, attempt, timeoutMs: 1, body, default, step);
        _ = Request.TryRead(step.Written, out Request prepare, out _);
        return PendingRequest.Keep(_session, step.Written, prepare, deadlineMicros: long.MaxValue);
    }
}
