using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Redis;
using Holdfast.Resp.Listings;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Replies;

namespace Holdfast.Resp.Databases;

/// <summary>
/// A command that reads a whole database with several requests, and shows one moment of it (docs/adr/0057). It reads without locks, and
/// then probes each partition for changes. If there were any, it reads again from a snapshot, and without one it runs as a transaction.
/// The part of a request is its partition.
/// </summary>
internal abstract class DatabaseRead(ListingQuery query, SlotLayout layout) : PartitionedReply(layout)
{
    // A read that takes longer than the rest between two moves would never end. A snapshot stops them.
    private const int MaxRepeats = 2;

    // Full disks refuse snapshots and transactions, but they also stop the writers. So a refusal first leads to another plain read.
    private const int MaxRefusals = 3;

    // The revision of each partition when it was first read.
    private readonly SortedDictionary<int, Revision> _revisions = [];
    private Phase _phase;
    private int _replies;
    private int _refusals;
    private int _repeats;
    private ReadSnapshot _snapshot;
    private bool _mustReadAgain;
    private (long Number, HeldReply Names)? _listed;

    private enum Phase : byte
    {
        Reading,
        Probing,
        TakingSnapshot,
        ReadingSnapshot,

        /// <summary>It runs as a transaction, which makes writers wait until it has listed the keys.</summary>
        Locking,
    }

    /// <summary>The command.</summary>
    protected ListingQuery Query => query;

    /// <summary>The snapshot that requests read from; none for the current state.</summary>
    protected TransactionId Cut => _snapshot.Id;

    /// <summary>The probe for a change of the result.</summary>
    protected abstract Request Probe { get; }

    /// <summary>Whether the result needs no validation.</summary>
    protected virtual bool IsCertain => false;

    private Operation Operation => query.Kind == ListingKind.Count ? Operation.Count : Operation.List;

    /// <summary>Runs the session's current command.</summary>
    public void Start(RespSession session)
    {
        if (session.Router.CoverageOf(Operation, Layout).Owners is not { Count: > 0 } partitions)
        {
            Write(session.Writer);
            return;
        }

        session.Gather(this, exclusive: true);
        Read(session, partitions);
    }

    /// <inheritdoc/>
    public sealed override void Release(HeldReplies held)
    {
        if (_listed is { } listed)
        {
            held.Release(listed.Names);
        }
        else
        {
            ReleaseRead(held);
        }
    }

    /// <inheritdoc/>
    protected sealed override bool IsResult(FaultCode fault) => _phase is Phase.TakingSnapshot or Phase.ReadingSnapshot;

    /// <inheritdoc/>
    protected sealed override bool Take(RespSession session, int part, in Reply reply)
    {
        if (_phase == Phase.Probing)
        {
            _mustReadAgain |= HasChanged(part, reply);
        }
        else if (_phase == Phase.TakingSnapshot)
        {
            _snapshot = reply.Fault == FaultCode.None ? ReadSnapshot.Of(reply, session.Layout) : default;
        }
        else if (_phase == Phase.Locking)
        {
            ReadOnlySpan<byte> items = reply.Payload;
            Invariant.Require(BatchItem.TryRead(ref items, out BatchItem item), "a batch that was done has an item for each operation");
            session.Replies.ReleaseHeldBy(this);
            _listed = (item.Number, session.Hold(item.Payload));
        }
        else if (reply.Fault != FaultCode.None || _mustReadAgain || HasMoved)
        {
            _mustReadAgain = true;
        }
        else
        {
            _replies++;
            _revisions.TryAdd(part, reply.Revision);
            TakeRead(session, part, reply);
        }

        if (Failed)
        {
            EndSnapshot(session);
        }

        return false;
    }

    /// <inheritdoc/>
    protected sealed override void Continue(RespSession session)
    {
        if (Outstanding > 0 || HasMoved)
        {
            return;
        }

        switch (_phase)
        {
            case Phase.Reading when _replies > 1 && !IsCertain && NeedsValidation(session):
                SendProbes(session);
                break;
            case Phase.Probing when _mustReadAgain:
                TakeSnapshot(session);
                break;
            case Phase.TakingSnapshot when !Cut.IsNone:
                ReadAgain(session, Phase.ReadingSnapshot);
                break;
            case Phase.TakingSnapshot when ++_refusals < MaxRefusals:
                ReadAgain(session, Phase.Reading);
                break;
            case Phase.TakingSnapshot:
            case Phase.ReadingSnapshot when _mustReadAgain:
                EndSnapshot(session);
                SendTransaction(session);
                break;
            default:
                EndSnapshot(session);
                break;
        }
    }

    /// <inheritdoc/>
    protected sealed override void Repeat(RespSession session)
    {
        EndSnapshot(session);

        // A node's count on the cluster port must be that of the slots which it serves now.
        if (++_repeats > MaxRepeats && (NeedsValidation(session) || query.Kind == ListingKind.Keys))
        {
            TakeSnapshot(session);
        }
        else
        {
            ReadAgain(session, Phase.Reading);
        }
    }

    /// <inheritdoc/>
    protected sealed override void WriteResult(RespWriter writer)
    {
        if (_listed is { } listed)
        {
            new ListingReply(query.Kind).Write(writer, listed.Number, listed.Names.Bytes);
        }
        else
        {
            WriteRead(writer);
        }
    }

    /// <summary>Writes the result of the reads.</summary>
    protected abstract void WriteRead(RespWriter writer);

    /// <summary>Releases the bytes that the result of the reads holds.</summary>
    protected virtual void ReleaseRead(HeldReplies held)
    {
    }

    /// <summary>Whether the reply to a partition's <see cref="Probe"/> makes the result doubtful.</summary>
    protected virtual bool HasChanged(int partition, in Reply probe) => (probe.Flags & ReplyFlags.More) != ReplyFlags.None;

    /// <summary>Takes the reply to a read, and sends the reads that follow from it.</summary>
    protected abstract void TakeRead(RespSession session, int partition, in Reply reply);

    /// <summary>Forgets any result, whose held bytes are released already, and sends the first reads. There may be no partition.</summary>
    protected abstract void Read(RespSession session, IReadOnlyList<PartitionId> partitions);

    /// <summary>False in a script, which has its own view, and for cluster clients, which combine nodes.</summary>
    private static bool NeedsValidation(RespSession session) => !session.IsOfScript && !session.IsCluster;

    private void SendProbes(RespSession session)
    {
        _phase = Phase.Probing;
        foreach ((int partition, Revision revision) in _revisions)
        {
            SendTo(session, new PartitionId((uint)partition), Probe with { Revision = revision });
        }
    }

    private void TakeSnapshot(RespSession session)
    {
        (_phase, Outstanding) = (Phase.TakingSnapshot, 1);
        session.Send(DatabaseProbes.PacedSnapshot with { Id = RequestId.Of(Number, 0) });
    }

    private void ReadAgain(RespSession session, Phase phase)
    {
        (_phase, _mustReadAgain, _replies) = (phase, false, 0);
        _revisions.Clear();
        session.Replies.ReleaseHeldBy(this);
        UpdateLayout(session);
        Read(session, Cut.IsNone ? session.Router.CoverageOf(Operation, Layout).Owners : _snapshot.Covered(session, Operation));
        if (Outstanding == 0)
        {
            EndSnapshot(session);
        }
    }

    private void SendTransaction(RespSession session)
    {
        (_phase, Outstanding) = (Phase.Locking, 1);
        var batch = new BatchBuilder();
        batch.Add(query.ToRequest());
        session.Send(batch.ToRequest(default) with { Flags = RequestFlags.WithoutRevisions, Id = RequestId.Of(Number, 0) });
    }

    private void EndSnapshot(RespSession session)
    {
        _snapshot.End(session);
        _snapshot = default;
    }
}
