using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Data.Scripting;
using Holdfast.Runtime.Data.Transactions;

namespace Holdfast.Runtime.Data.Routing;

/// <content>Batches over several partitions, and requests that wait for the names that such a transaction holds.</content>
internal sealed partial class Router
{
    /// <inheritdoc/>
    public void Run(EngineSession session, ulong id, IKeyProgram program, IReadOnlyList<byte[]> keys, uint timeoutMs)
    {
        _wasUsed = true;
        session.Asked(new Request { Id = id, Operation = Operation.Batch }, _nowMicros);
        if (_table.Ranges is null)
        {
            RefuseUnformed(session, id);
            return;
        }

        Scripts.SetTime(_nowMicros);
        long deadlineMicros = _nowMicros + ((timeoutMs == 0 ? Limits.DefaultTimeoutMs : timeoutMs) * 1000L);
        Scripts.Begin(new ScriptCall(session, id, program, keys, deadlineMicros));
    }

    /// <summary>Whether a transaction waits here that is to give way soon, so that the next tick matters.</summary>
    public bool HasImpatient { get; private set; }

    /// <summary>Each tick: those that have waited long enough for an older transaction give way.</summary>
    public void LetYoungerGiveWay()
    {
        if (!HasImpatient)
        {
            return;
        }

        HasImpatient = false;
        foreach (PartitionReplica replica in _table.LocalReplicas)
        {
            if (replica.Locks.HasImpatient)
            {
                LetWaitingGo(replica);
                HasImpatient |= replica.Locks.HasImpatient;
            }
        }
    }

    private void BeginTransaction(EngineSession session, PartitionReplica home, ReadOnlySpan<byte> encoded, in Request batch, long deadlineMicros)
    {
        if (LevelCheck.RefuseSpread(home.Machine.State.FeatureLevel) is { } fault)
        {
            session.Refuse(_options.Self, batch.Id, fault.Code, Outcome.NotApplied, fault.Detail);
            return;
        }

        SpreadBatch? parts = batch.Operation == Operation.Cut
            ? null
            : SpreadBatch.TrySplit(batch, home.Group.Partition, _table.Ranges!, _table.PartitionBy);
        session.BeginSteps(batch.Id, _nowMicros);

        // The runner counts scripts one by one.
        bool isOfScripts = session is { IsOfCluster: true, IsForwarder: false } || RequestCheck.IsOfScripts(batch);
        Counts.AddSpanning(batch.Operation == Operation.Cut || isOfScripts ? 0 : 1);
        Transactions.Begin(PendingRequest.Keep(session, encoded, batch, deadlineMicros), home, parts);
    }

    private bool WaitsBehindClient(
        EngineSession session, PartitionReplica replica, ReadOnlySpan<byte> encoded, in Request request, long deadlineMicros)
    {
        bool waits = replica.Locks.IsBehindWaiter(session, request) && !_options.Bugs.OvertakesLockWaiters;
        if (waits)
        {
            replica.Locks.WaitBehind(PendingRequest.Keep(session, encoded, request, deadlineMicros));
        }

        return waits;
    }

    /// <summary>Whether a request has to wait for others, or was refused for them.</summary>
    private bool WaitsForLocks(EngineSession session, PartitionReplica replica, ReadOnlySpan<byte> encoded, in Request request, long deadlineMicros)
    {
        switch (replica.Locks.Judge(request, _nowMicros))
        {
            case LockVerdict.Passes:
                return false;
            case LockVerdict.GivesWay:
                session.Refuse(_options.Self, request.Id, FaultCode.Overloaded, Outcome.NotApplied,
                    "a key is locked by an older transaction");
                return true;
            default:
                HasImpatient |= replica.Locks.HasImpatient;
                replica.Wait(PendingRequest.Keep(session, encoded, request, deadlineMicros));
                return true;
        }
    }
}
