using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Data.Routing;
using Holdfast.Runtime.Data.Routing.Leader;
using Holdfast.Runtime.Data.Scripting;
using Holdfast.Runtime.Data.Transactions;

namespace Holdfast.Runtime.Data.Backpressure;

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

    /// <summary>How long room is reserved for a write that was sent back. Its node may have failed, or given up.</summary>
    private const long ReservationMicros = 3_000_000;

    private readonly EngineOptions _options = setup.Options;
    private readonly Room _forPieces = new(
        () => setup.Options.Budget.Requests.LimitBytes / setup.Options.PartitionEngines,

        // Writes that never wait for this room don't count, or a stream of them would starve the others.
        () => setup.Table.LocalReplicas.Sum(static replica => replica.LongWork.Large.ForwardedBytes));

    // A leader copies a transaction or script several times before it reaches the log.
    private readonly Room _forCoordination = new(
        () => setup.Options.Budget.Requests.LimitBytes / 2, () => transactions.ForwardedBytes + scripts.CountForwardedBytes());

    /// <summary>Whether a write is so large that it may have to wait.</summary>
    public bool Counts(in Request write) => write.IsInOrder && write.Value.Length > _options.Budget.Requests.UncountedBytes;

    /// <summary>The memory that a write needs and can't get now.</summary>
    public AwaitedMemory FindMissing(in LeaderRequest write, long nowMicros)
    {
        if (write.IsSpread || write.Request.Operation == Operation.Script)
        {
            return _forCoordination.Admits(write.Request.Session, nowMicros) ? AwaitedMemory.None : AwaitedMemory.Coordination;
        }

        bool isAdmitted = !proposer.NeedsPieces(write) || proposer.HasPieces(write) || _forPieces.Admits(write.Request.Session, nowMicros)
            || proposer.IsApplied(write);
        return isAdmitted ? AwaitedMemory.None : AwaitedMemory.Pieces;
    }

    /// <summary>Queues a placeholder. False if the write has to be sent back at once.</summary>
    public bool TryQueuePlaceholder(in LeaderRequest write, AwaitedMemory missing, long nowMicros)
    {
        if (!write.KeepsOrderAtReplica || IsNearDeadline(write.DeadlineMicros, write.Partition, nowMicros))
        {
            return false;
        }

        ref readonly Request request = ref write.Request;
        Request header = new()
        {
            Id = request.Id,
            Operation = request.Operation,
            Partition = write.Partition,
            Session = request.Session,
            IsInOrder = true,
            Follows = request.Follows,
            Argument = WriteProposer.CommandBytesOf(write),
        };
        PendingRequest placeholder = PendingRequest.Of(write.Session, header, write.DeadlineMicros) with { Awaits = missing };
        write.Replica.Locks.WaitForRoom(placeholder, ClientKey.Of(write.Session, request));
        return true;
    }

    /// <summary>Keeps a placeholder waiting, or makes its node send the write again, and all that follow it.</summary>
    public void Resume(in PendingRequest placeholder, long nowMicros)
    {
        Request header = placeholder.Decode();
        Room room = placeholder.Awaits == AwaitedMemory.Pieces ? _forPieces : _forCoordination;
        ref ForwarderOrder order = ref placeholder.Session.OrderOf(header.Partition, setup.Table.Layout!.Partitions);
        if (setup.Table.LocalReplica(header.Partition) is { Serves: true, HasLeftovers: false } replica
            && order.IsTurnOf(header, replica.Raft.Term) && !IsNearDeadline(placeholder.DeadlineMicros, header.Partition, nowMicros)
            && !room.TryReserve(header.Session, header.Argument, nowMicros))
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

    /// <summary>One limit. Room is reserved for a write that is sent back, or writes that arrive meanwhile could starve it.</summary>
    private sealed class Room(Func<long> limitBytes, Func<long> countUsedBytes)
    {
        private readonly Dictionary<(ulong Session, ulong Sequence), (long Bytes, long UntilMicros)> _reserved = [];
        private (long Micros, long Bytes) _lastCount = (long.MinValue, 0);

        public bool Admits(in SessionNumber write, long nowMicros) =>
            _reserved.Remove((write.Session, write.Sequence)) || Count(nowMicros) < limitBytes();

        public bool TryReserve(in SessionNumber write, long bytes, long nowMicros)
        {
            // A node reacts only to the reply for its latest copy of a write, so all copies share one reservation.
            if (_reserved.TryGetValue((write.Session, write.Sequence), out var shared) && shared.UntilMicros > nowMicros)
            {
                return true;
            }

            // Thousands of placeholders can wait, and each count visits all open transactions.
            if ((_lastCount.Micros == nowMicros ? _lastCount.Bytes : Count(nowMicros)) >= limitBytes())
            {
                return false;
            }

            _reserved[(write.Session, write.Sequence)] = (bytes, nowMicros + ReservationMicros);
            _lastCount.Bytes += bytes;
            return true;
        }

        private long Count(long nowMicros)
        {
            _lastCount = (nowMicros, countUsedBytes());
            foreach (((ulong, ulong) write, (long bytes, long untilMicros)) in _reserved)
            {
                if (untilMicros <= nowMicros)
                {
                    _reserved.Remove(write);
                }
                else
                {
                    _lastCount.Bytes += bytes;
                }
            }

            return _lastCount.Bytes;
        }
    }
}
