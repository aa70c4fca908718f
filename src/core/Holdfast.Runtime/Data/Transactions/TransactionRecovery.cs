using System.Buffers;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.Time;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Data.Routing;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Data.Transactions;

/// <summary>Finishes the transactions that are open in partitions led here, and whose coordinator has died or can't be heard.</summary>
internal sealed class TransactionRecovery : IReplySink
{
    /// <summary>A transaction that is older, in ms, is taken to have no coordinator.</summary>
    private const ulong LeftBehindMs = 2_000;

    /// <summary>A transaction that is older, in ms, is reported as a problem.</summary>
    private const ulong ProblemMs = 5_000;

    private const uint StepTimeoutMs = 1_000;

    private readonly Dictionary<ulong, Step> _inFlight = [];
    private readonly PooledBuffer _steps = new(leastBytes: 256, keptBytes: 64 << 10);
    private readonly PlantedBugs _bugs;
    private readonly RoutingTable _table;
    private readonly ClusterClock _clock;
    private readonly Predicate<TransactionId> _isCoordinatedHere;
    private ulong _lastNumber;

    public TransactionRecovery(
        PlantedBugs bugs, RoutingTable table, ClusterClock clock, IRequestRouter router, Predicate<TransactionId> isCoordinatedHere)
    {
        (_bugs, _table, _clock, _isCoordinatedHere) = (bugs, table, clock, isCoordinatedHere);
        Session = new EngineSession(router, this, isForwarder: false) { IsCounted = false, IsOfTransactions = true };
    }

    private EngineSession Session { get; }

    /// <summary>Sends the next step for each transaction that was left behind. Called about once a second.</summary>
    public void FinishLeftBehind()
    {
        foreach (PartitionReplica replica in _table.LocalReplicas)
        {
            if (replica.Leads && replica.Machine.State.OpenTransactions.Count > 0)
            {
                FinishLeftBehind(replica);
            }
        }

        Submit();
    }

    /// <summary>Reports keys that stay locked because the partition that must decide doesn't answer.</summary>
    public IEnumerable<NodeProblem> FindUndecided()
    {
        foreach (PartitionReplica replica in _table.LocalReplicas.Where(replica => replica.Leads))
        {
            PartitionId[] homes = [.. replica.Machine.State.OpenTransactions.Select(id => FindLateHome(replica, id)).OfType<PartitionId>()];
            foreach (IGrouping<PartitionId, PartitionId> home in homes.GroupBy(home => home))
            {
                yield return new NodeProblem
                {
                    Code = "keys-locked",
                    What = $"{replica.Locks.Waiting} requests are waiting in partition {replica.Group.Partition}, "
                        + $"where {home.Count()} transactions have locked keys; "
                        + $"partition {home.Key} coordinates these transactions and has not committed or aborted them yet",
                    Remedy = $"start any nodes of partition {home.Key} that are down; if all are up, wait for the transactions to finish",
                };
            }
        }
    }

    /// <inheritdoc/>
    public void OnReplies(ReadOnlySpan<byte> replies)
    {
        for (; Reply.TryRead(replies, out Reply reply, out int consumed) == OperationStatus.Done; replies = replies[consumed..])
        {
            // A step that fails is sent again with the next call of FinishLeftBehind.
            if (_inFlight.Remove(reply.Id, out Step step) && reply.Fault == FaultCode.None
                && (step.Confirmations is null || --step.Confirmations.Left == 0))
            {
                bool isCommitted = step.Confirmations is not null || (reply.Flags & ReplyFlags.Found) != ReplyFlags.None;
                TransactionFlags flags = isCommitted ? TransactionFlags.Commits : TransactionFlags.None;
                Send(Operation.Finish, step.For, new TransactionBody { Id = step.Id, EndMs = step.EndMs, Flags = flags });
            }
        }

        Submit();
    }

    private PartitionId? FindLateHome(PartitionReplica replica, TransactionId id) =>
        replica.Machine.State.TryFind(id, out TransactionNote note) && note.Kind == TransactionNoteKind.Intent
        && note.TimeMs + ProblemMs < _clock.UnixMs
            ? note.Body.Home
            : null;

    // A note from the far future was written while most clocks were wrong, perhaps by days.
    private bool IsFresh(in TransactionNote note) => Math.Abs((long)(_clock.UnixMs - note.TimeMs)) < (long)LeftBehindMs;

    private void FinishLeftBehind(PartitionReplica replica)
    {
        PartitionId own = replica.Group.Partition;
        foreach (TransactionId id in replica.Machine.State.OpenTransactions.ToArray())
        {
            // Only this leader can decide what its own partition has prepared as the home, so there is no coordinator to wait for.
            bool isKnown = replica.Machine.State.TryFind(id, out TransactionNote note);
            bool isPreparedHome = note.Kind == TransactionNoteKind.Intent && note.Body.Home == own;
            if (!isKnown || (IsFresh(note) && !isPreparedHome) || _isCoordinatedHere(id))
            {
                continue;
            }

            TransactionBody noted = note.Body;
            ulong endMs = noted.EndMs - Math.Min(replica.AheadMs, noted.EndMs - 1);
            var body = new TransactionBody { Id = id, EndMs = endMs, Home = noted.Home, Age = noted.Age };
            if (note.Kind == TransactionNoteKind.Intent && !_bugs.TakesOpenForCommitted && !_bugs.TakesOpenForAborted)
            {
                // At home the resolve itself ends the transaction. A finish there would close a commit that others have not applied.
                Send(Operation.Resolve, noted.Home, body, isPreparedHome ? null : new Step(own, id, endMs, null));
                continue;
            }

            bool commits = note.Kind == TransactionNoteKind.Committed || _bugs.TakesOpenForCommitted;
            body.Flags = commits ? TransactionFlags.Commits : TransactionFlags.None;
            if (noted.ParticipantCount == 0)
            {
                Send(Operation.Finish, own, body);
            }

            var step = new Step(own, id, endMs, new Confirmations { Left = noted.ParticipantCount });
            for (int i = 0; i < noted.ParticipantCount; i++)
            {
                Send(Operation.Finish, noted.Participant(i), body, step);
            }
        }
    }

    private void Send(Operation operation, PartitionId partition, in TransactionBody body, Step? step = null)
    {
        StepRequest.Write(operation, partition, ++_lastNumber, StepTimeoutMs, body, options: default, _steps);
        if (step is { } awaited)
        {
            _inFlight.Add(_lastNumber, awaited);
        }
    }

    private void Submit()
    {
        Session.Submit(_steps.Written);
        _steps.Clear();
    }

    /// <summary>A resolve, or one of the finishes of a commit. When it is answered, a finish follows in the partition it is for.</summary>
    private readonly record struct Step(PartitionId For, TransactionId Id, ulong EndMs, Confirmations? Confirmations);

    /// <summary>Counts the participants that have not confirmed a commit yet.</summary>
    private sealed class Confirmations
    {
        public int Left { get; set; }
    }
}
