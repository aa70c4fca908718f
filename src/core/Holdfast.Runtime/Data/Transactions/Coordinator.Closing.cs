using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Runtime.Data.Transactions;

/// <content>The steps after a commit: the other partitions apply the transaction, and then the home partition drops its record.</content>
internal sealed partial class Coordinator
{
    private const long GatherMicros = 10_000;

    private readonly List<(PartitionId Home, TransactionId Id, ulong EndMs)> _carriedOut = [];
    private long _closeMicros;

    /// <summary>Sends the finishes for the first time. After the last of them, the clients' next requests find the keys unlocked.</summary>
    private void SendFinishes(Transaction transaction, IEnumerable<SpreadBatch.Part> parts)
    {
        if (transaction.Pacer is not { HasUnsent: true })
        {
            foreach (Transaction client in transaction.Clients)
            {
                _queue.Leave(client);
                if (client.IsAnsweredAtCommit)
                {
                    _replies.SendDone(client);
                }
            }

            _queue.BeginGathering(transaction, _nowMicros);
        }

        Finish(transaction, parts);
    }

    private void Finish(Transaction transaction, IEnumerable<SpreadBatch.Part> parts)
    {
        transaction.NextMicros = _nowMicros + _raftClock.Timing.Extend(AskAgainMicros, roundTrips: 2);
        foreach (SpreadBatch.Part part in parts)
        {
            if (!part.IsDone)
            {
                Ask(Operation.Finish, transaction, part, part.Partition, transaction.Describe(TransactionFlags.Commits), StepTimeoutMs);
            }
        }
    }

    private void Finished(Transaction transaction, SpreadBatch.Part? part, in Reply reply)
    {
        if (part is null || reply.Fault != FaultCode.None)
        {
            return;
        }

        part.IsDone = true;
        transaction.Removed += Math.Max(0, reply.Number);
        if (!reply.Payload.IsEmpty)
        {
            part.KeepItems(reply.Payload);
            transaction.Round?.Distribute(part, part.Items);
        }

        foreach (Transaction member in transaction.Round?.Finished(part) ?? [])
        {
            _replies.SendDone(member);
        }

        EndIfCarriedOut(transaction);
    }

    private void EndIfCarriedOut(Transaction transaction)
    {
        if (transaction.Others.All(other => other.IsDone))
        {
            _replies.SendDone(transaction);
            _queue.EndGathering(transaction);
            CloseSoon(transaction);
            End(transaction);
        }
    }

    /// <summary>No client waits for this last entry, so several of them share one disk sync.</summary>
    private void CloseSoon(Transaction transaction)
    {
        if (_carriedOut.Count == 0)
        {
            _closeMicros = _nowMicros + GatherMicros;
        }

        _carriedOut.Add((transaction.Home.Group.Partition, transaction.Id, transaction.EndMs));
    }

    private void CloseCarriedOut()
    {
        if (_nowMicros < _closeMicros)
        {
            return;
        }

        foreach ((PartitionId home, TransactionId id, ulong endMs) in _carriedOut)
        {
            Ask(Operation.Finish, null, null, home, new TransactionBody { Id = id, EndMs = endMs, Flags = TransactionFlags.Commits }, StepTimeoutMs);
        }

        _carriedOut.Clear();
    }
}
