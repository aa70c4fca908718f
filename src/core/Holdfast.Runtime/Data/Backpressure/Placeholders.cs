using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Drafts;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Data.Routing;
using Holdfast.Runtime.Data.Transactions;
using Holdfast.Runtime.Data.Writes;

namespace Holdfast.Runtime.Data.Backpressure;

/// <summary>
/// Bounds the memory that a leader spends on the large writes of other nodes, because their own budgets don't bound the sum. A write that
/// doesn't fit is dropped, and its node sends it again when there is room. Until then a small placeholder keeps its place in the order.
/// Sending it back at once would stop all that node's writes, even the commits that free this memory (docs/adr/0072).
/// </summary>
internal sealed class Placeholders(
    RequestPathSetup setup, PartitionQueues queues, WriteProposer proposer, Coordinator transactions, ScriptRunner scripts)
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
    public Resource FindMissing(in LeaderRequest write, long nowMicros)
    {
        if (write.IsSpread || write.Request.Operation == Operation.Script)
        {
            return _forCoordination.Admits(write.Request.Session, nowMicros) ? Resource.None : Resource.CoordinationMemory;
        }

        bool isAdmitted = !proposer.NeedsPieces(write) || proposer.HasPieces(write) || _forPieces.Admits(write.Request.Session, nowMicros)
            || proposer.IsApplied(write);
        return isAdmitted ? Resource.None : Resource.PieceMemory;
    }

    /// <summary>Queues a placeholder for a write. False if the write was sent back instead.</summary>
    public bool TryAdd(in LeaderRequest write, Resource missing, long nowMicros)
    {
        _options.Budget.Requests.CountWait();
        if (IsNearDeadline(write.DeadlineMicros, write.Partition, nowMicros))
        {
            queues.SendBack(write.Session, write.Request, write.Partition);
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
        Enqueue(PendingRequest.Of(write.Session, header, write.DeadlineMicros) with { Awaits = missing }, header, write.Replica);
        return true;
    }

    /// <summary>Keeps a placeholder waiting, or makes its node send the write again, and all that follow it.</summary>
    public void Resume(in PendingRequest placeholder, long nowMicros)
    {
        Request header = placeholder.Decode();
        PartitionId partition = header.Partition;
        Room room = placeholder.Awaits == Resource.PieceMemory ? _forPieces : _forCoordination;
        bool isFirst = queues.FindAwaited(partition, placeholder.Awaits) == Resource.None;
        if (setup.Table.LocalReplica(partition) is { Serves: true, HasLeftovers: false } replica
            && placeholder.Session.OrderOf(partition, setup.Table.Layout!.Partitions).IsTurnOf(header, replica.Raft.Term)
            && !IsNearDeadline(placeholder.DeadlineMicros, partition, nowMicros)
            && !room.IsReserved(header.Session, nowMicros) && !(isFirst && room.TryReserve(header.Session, header.Argument, nowMicros)))
        {
            Enqueue(placeholder, header, replica);
            return;
        }

        queues.SendBack(placeholder.Session, header, partition);
        placeholder.Release();
    }

    private void Enqueue(in PendingRequest placeholder, in Request header, PartitionReplica replica)
    {
        if (!queues.HasClient(header.Partition, placeholder.Session, header) && replica.Locks.HasClient(placeholder.Session, header))
        {
            replica.Locks.QueueBehindClient(placeholder);
        }
        else
        {
            queues.Add(header.Partition, placeholder, placeholder.Awaits);
        }
    }

    private bool IsNearDeadline(long deadlineMicros, PartitionId partition, long nowMicros) =>
        setup.Table.Deadlines.Extend(deadlineMicros, partition) - nowMicros < ReturnBeforeDeadlineMicros;

    /// <summary>
    /// One limit. Room is reserved for the next write in the session of one that is sent back, or the writes of other nodes and partitions
    /// could starve it.
    /// </summary>
    private sealed class Room(Func<long> limitBytes, Func<long> countUsedBytes)
    {
        private readonly Dictionary<ulong, (long Bytes, long UntilMicros)> _reserved = [];

        public bool Admits(in SessionNumber write, long nowMicros) => _reserved.Remove(write.Session) || HasRoom(nowMicros);

        // A node retries only when none of the session's writes is in flight, so its other placeholders have to go back too.
        public bool IsReserved(in SessionNumber write, long nowMicros) =>
            _reserved.TryGetValue(write.Session, out (long Bytes, long UntilMicros) room) && room.UntilMicros > nowMicros;

        public bool TryReserve(in SessionNumber write, long bytes, long nowMicros)
        {
            bool hasRoom = HasRoom(nowMicros);
            if (hasRoom)
            {
                _reserved[write.Session] = (bytes, nowMicros + ReservationMicros);
            }

            return hasRoom;
        }

        private bool HasRoom(long nowMicros)
        {
            long usedBytes = countUsedBytes();
            foreach ((ulong session, (long bytes, long untilMicros)) in _reserved)
            {
                if (untilMicros <= nowMicros)
                {
                    _reserved.Remove(session);
                }
                else
                {
                    usedBytes += bytes;
                }
            }

            return usedBytes < limitBytes();
        }
    }
}
