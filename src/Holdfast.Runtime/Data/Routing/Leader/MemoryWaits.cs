using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Data.Scripting;
using Holdfast.Runtime.Data.Transactions;

namespace Holdfast.Runtime.Data.Routing.Leader;

/// <summary>
/// Bounds the memory that a leader spends on the large writes of other nodes, because their own budgets don't bound the sum. A write that
/// doesn't fit is dropped, and its node sends it again when there is room. Until then a small placeholder keeps its place in the order.
/// Refusing it at once would stop that node's later writes for all clients (docs/adr/0072).
/// </summary>
internal sealed class MemoryWaits(
    RequestPathSetup setup, Deferrals deferrals, WriteProposer proposer, Coordinator transactions, ScriptRunner scripts)
{
    // A write that times out at its own node is known not to be applied. One that times out in flight is not.
    private const long ReturnBeforeDeadlineMicros = 500_000;

    private readonly EngineOptions _options = setup.Options;
    private (long AtMicros, bool ForPieces, bool ForCoordination) _lastRoom = (long.MinValue, false, false);

    // Writes that never wait for this room don't count, or a stream of them would starve the others.
    private bool HasRoomForPieces => setup.Table.LocalReplicas.Sum(static replica => replica.LongWork.Large.ForwardedBytes)
        < _options.Budget.Requests.LimitBytes / _options.Engines;

    // A leader copies a transaction or script several times before it reaches the log.
    private bool HasRoomForCoordination =>
        transactions.ForwardedBytes + scripts.CountForwardedBytes() < _options.Budget.Requests.LimitBytes / 2;

    /// <summary>Whether a write is so large that it may have to wait.</summary>
    public bool Counts(in Request write) => write.IsInOrder && write.Value.Length > _options.Budget.Requests.UncountedBytes;

    /// <summary>The memory that a write needs and can't get now.</summary>
    public AwaitedMemory FindMissing(in LeaderRequest write) => write.IsSpread || write.Request.Operation == Operation.Script
        ? HasRoomForCoordination ? AwaitedMemory.None : AwaitedMemory.Coordination
        : !proposer.NeedsPieces(write) || proposer.HasPieces(write) || HasRoomForPieces || proposer.IsApplied(write) ? AwaitedMemory.None
        : AwaitedMemory.Pieces;

    /// <summary>Queues a placeholder. False if the write has to be sent back at once.</summary>
    public bool TryQueuePlaceholder(in LeaderRequest write, AwaitedMemory missing, long nowMicros)
    {
        ref readonly Request request = ref write.Request;
        ClientKey? client = ClientKey.Of(write.Session, request);

        // Later writes of an unknown client could overtake the placeholder. Transactions, scripts and commits are ordered by their node.
        bool keepsOrder = client is not null || missing == AwaitedMemory.Coordination || RequestAges.Of(request) is not null;
        if (!keepsOrder || IsNearDeadline(write.DeadlineMicros, write.Partition, nowMicros))
        {
            return false;
        }

        Request header = new()
        {
            Id = request.Id,
            Operation = request.Operation,
            Partition = write.Partition,
            Session = request.Session,
            IsInOrder = true,
            Follows = request.Follows,
        };
        write.Replica.Locks.WaitForRoom(PendingRequest.Of(write.Session, header, write.DeadlineMicros) with { Awaits = missing }, client);
        return true;
    }

    /// <summary>Keeps a placeholder waiting, or makes its node send the write again, and all that follow it.</summary>
    public void Resume(in PendingRequest placeholder, long nowMicros)
    {
        Request header = placeholder.Decode();
        ref ForwarderOrder order = ref placeholder.Session.OrderOf(header.Partition, setup.Table.Ranges!.Partitions);
        if (setup.Table.LocalReplica(header.Partition) is { Serves: true, HasLeftovers: false } replica
            && order.IsTurnOf(header, replica.Raft.Term) && !HasRoomFor(placeholder.Awaits, nowMicros)
            && !IsNearDeadline(placeholder.DeadlineMicros, header.Partition, nowMicros))
        {
            replica.Locks.WaitForRoom(placeholder, ClientKey.Of(placeholder.Session, header));
            return;
        }

        order.RewindTo(header.Session);
        deferrals.RefuseNotLeader(placeholder.Session, placeholder.Id, header.Partition);
        placeholder.Release();
    }

    private bool IsNearDeadline(long deadlineMicros, PartitionId partition, long nowMicros) =>
        setup.Table.Deadlines.Extend(deadlineMicros, partition) - nowMicros < ReturnBeforeDeadlineMicros;

    // Thousands of placeholders can wait, and each sum visits all open transactions.
    private bool HasRoomFor(AwaitedMemory memory, long nowMicros)
    {
        if (_lastRoom.AtMicros != nowMicros)
        {
            _lastRoom = (nowMicros, HasRoomForPieces, HasRoomForCoordination);
        }

        return memory == AwaitedMemory.Pieces ? _lastRoom.ForPieces : _lastRoom.ForCoordination;
    }
}
