using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Consensus;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Backpressure;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Locks;
using Holdfast.Runtime.Data.LongWork;
using Holdfast.Runtime.Data.PubSub;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Data.Routing;

namespace Holdfast.Runtime.Data.Writes;

/// <summary>Turns writes into log entries.</summary>
internal sealed class WriteProposer(RequestPathSetup setup, WriteRoom room, CommitPublisher publisher, ConnectionQueues replies)
{
    /// <summary>More than a command's own header, stamp and origin take.</summary>
    private const int CommandSlackBytes = 512;

    private readonly PooledBuffer _command = new(leastBytes: 1024, keptBytes: 64 * 1024);
    private readonly CommandTranslator _translator = new(setup.Options.Bugs) { Absences = new(setup.WallClock) };
    private readonly int _maxEntryBytes = setup.Options.MaxEntryBytes;

    /// <summary>
    /// Whether a long write is a retry that needs only its stored result. If it were replicated or computed again, each copy could take
    /// so long that its sender sends the next one.
    /// </summary>
    public bool IsApplied(in LeaderRequest write) =>
        !write.Request.Row().IsStep && !HasPieces(write) && !write.Replica.LongWork.Early.Has(write.Session, write.Request)
        && write.Replica.Machine.IsRetry(write.Request);

    /// <summary>Queues a long write while the leader computes its result in slices (docs/adr/0052).</summary>
    public bool TryPrecompute(in LeaderRequest write)
    {
        PartitionReplica replica = write.Replica;
        if (NeedsPieces(write))
        {
            return false;
        }

        EarlyRuns runs = replica.LongWork.Early;
        runs.DropIfDeposed();
        bool waits = runs.Has(write.Session, write.Request) ? runs.IsRunning(write.RunKey) : TryAddRun(write);
        if (waits)
        {
            replica.Locks.Queue(write.Keep(), QueuesBehind.Writes);
        }

        return waits;
    }

    /// <summary>An upper bound for the size of a write's command in the log.</summary>
    public static int CommandBytesOf(in LeaderRequest write) => write.Encoded.Length + CommandSlackBytes;

    /// <summary>About the size of a write's entry. The last entry of a write in pieces is small.</summary>
    public int EntryBytesOf(in LeaderRequest write) => NeedsPieces(write) ? 0 : write.Encoded.Length;

    /// <summary>Whether a write is being proposed in pieces already.</summary>
    public bool HasPieces(in LeaderRequest write) => NeedsPieces(write) && write.Replica.LongWork.Large.Has(write.Key);

    /// <summary>Whether a write is too large for one log entry.</summary>
    public bool NeedsPieces(in LeaderRequest write) => write.Request.Value.Length > _maxEntryBytes;

    /// <summary>Queues a large write while its pieces are proposed, and its long calls run (docs/adr/0052).</summary>
    public bool TryQueueForPieces(in LeaderRequest write)
    {
        PartitionReplica replica = write.Replica;
        LargeWrites large = replica.LongWork.Large;
        if (!large.Has(write.Key))
        {
            large.Add(write.Key, write.RunKey, CommandBytesOf(write), setup.Options, write.Request.IsInOrder);
        }
        else if (large.BufferToFill(write.Key) is { } buffer)
        {
            // The last entry fills in the start, if the write turns out to need one.
            Translate(write, write.Request, NeedsStamp(replica, write.Request), default(CommandStart), buffer);
            large.Filled(write.Key);
        }

        bool waits = large.MustWait(write.Key);
        if (waits)
        {
            replica.Locks.Queue(write.Keep(), QueuesBehind.Writes);
        }

        return waits;
    }

    /// <summary>Proposes a write, or returns what it has to wait for. Its reply is sent when the entry is applied.</summary>
    /// <param name="write">The write.</param>
    /// <param name="nowMicros">The engine's time.</param>
    /// <param name="isApplied">Whether it <see cref="IsApplied"/>, so that a small entry can take its place.</param>
    public Resource Propose(in LeaderRequest write, long nowMicros, bool isApplied)
    {
        (EngineSession session, PartitionReplica replica) = (write.Session, write.Replica);
        ref readonly Request request = ref write.Request;
        bool isInPieces = NeedsPieces(write);
        if (!request.Messages.IsEmpty && publisher.IsClosed)
        {
            // The node is stopping, and the next leader will publish them.
            return session.IsForwarder ? Resource.Leader : Resource.Readiness;
        }

        Resource missing = room.FindMissing(write, isInPieces || isApplied ? 0 : request.Value.Length, out ReplyEstimate reply);
        if (missing != Resource.None)
        {
            return missing;
        }

        ProposeResult result = isApplied ? AppendStandIn(write, out EntryId id)
            : isInPieces ? replica.LongWork.Large.Complete(write.Key, StartOf(write), out id)
#if SHIPPING
            : Append(write, request, out id);
#else
            : AppendWithPlantedBugs(write, request, out id);
#endif
        if (result == ProposeResult.Accepted)
        {
            replica.Copying.Add(id.Index, replica.Machine.EstimateCopying(request));
            replica.ReplyEstimates.Add(id, reply);
            replica.Blocked.OnProposed(request, id.Index);
            replica.Forwarded.Add(id.Index, session.IsForwarder && !isApplied && !request.Row().IsStep ? EntryBytesOf(write) : 0);
            setup.Admission.Proposed(request);
            session.Proposed(write.Partition, id, setup.Table.Layout!.Partitions);
            replica.LongWork.Early.Proposed(session, request, id);
            replica.Locks.Drafts.OnProposed(request);
            bool isOnSpace = request.IsOnSpace();
            replica.Writes.Add(new PendingWrite(id, session, request.Id, request.Operation, request.Flags, write.DeadlineMicros, nowMicros)
            {
                Messages = request.Messages.IsEmpty ? null : KeepMessages(replica, id, request.Messages),
                IsOnSpace = isOnSpace,
                Retry = session.IsOfCluster ? null : write.Keep(),
            });
            if (isOnSpace && session.IsForwarder)
            {
                // The forwarding node needs the entry before the reply, for its SpaceReads.
                replica.Raft.SendToAll();
            }

            setup.Table.MarkDirty(replica);
            return Resource.None;
        }

        return result == ProposeResult.TooMuchUncommitted ? WriteRoom.LogOf(write) : Resource.Leader;
    }

    private bool TryAddRun(in LeaderRequest write)
    {
        // Most writes are short, which their request shows without being translated and planned.
        if (!write.Replica.Machine.MayTakeLong(write.Request))
        {
            return false;
        }

        Translate(write, write.Request, isStamped: CommandTranslator.SpeaksOfTime(write.Request), start: null, _command);
        bool isAdded = write.Replica.LongWork.Early.TryAdd(write.RunKey, _command.Written, write.DeadlineMicros);
        _command.Clear();
        return isAdded;
    }

    /// <summary>Proposes a small batch with a retry's session number or token. It is not executed, and returns the stored result.</summary>
    private ProposeResult AppendStandIn(in LeaderRequest retry, out EntryId id)
    {
        BatchBuilder batch = new();
        batch.Add(new Request { Operation = Operation.Measure, Key = "0"u8 });
        Request standIn = batch.ToRequest("0"u8);
        (standIn.Session, standIn.Fingerprint) = (retry.Request.Session, retry.Request.Fingerprint);
        standIn.Token = retry.Request.Token;
        return Append(retry, standIn, out id);
    }

    private byte[] KeepMessages(PartitionReplica replica, EntryId entry, ReadOnlySpan<byte> messages)
    {
        replica.Messages ??= new MessageBarrier(replica.Raft, publisher, replies, () => setup.Table.MarkDirty(replica));
        replica.Messages.OnProposed(entry);
        return messages.ToArray();
    }

    private ProposeResult Append(in LeaderRequest write, in Request request, out EntryId id)
    {
        PartitionReplica replica = write.Replica;
        Translate(write, request, NeedsStamp(replica, request), StartOf(write), _command);
        ProposeResult result = replica.Raft.Propose(_command.Written, out id);
        setup.Options.Bugs.FailurePoint?.Invoke();
        if (result == ProposeResult.Accepted && request.TimeMs == 0)
        {
            replica.LastStampMs = setup.WallClock.UnixMs;
        }

        if (request.Operation is Operation.Prepare or Operation.Decide or Operation.Finish or Operation.Flush
            or Operation.GiveSlots or Operation.TakeSlots && result == ProposeResult.Accepted)
        {
            replica.Locks.Logged.OnProposed(_command.Written);
        }

        _command.Clear();
        return result;
    }

    private static CommandStart? StartOf(in LeaderRequest write) =>
        write.Replica.LongWork.Early is { IsEmpty: false } runs ? runs.RequiredStart(write.RunKey, write.DeadlineMicros) : null;

    private bool NeedsStamp(PartitionReplica replica, in Request request) =>
        CommandTranslator.SpeaksOfTime(request) || setup.WallClock.IsStampDue(replica.LastStampMs) || replica.Expiry.MayBeOverdue;

    private ulong StampOf(in LeaderRequest write) =>
        write.Replica.Locks.Drafts.StoppedMs is { } stoppedMs && DraftLocks.IsHousekeeping(write) ? stoppedMs : setup.WallClock.UnixMs;

    /// <summary>Encodes a write's command, and checks that it decodes.</summary>
    /// <exception cref="WriteNotEncodedException">That failed, and nothing has changed.</exception>
    private void Translate(in LeaderRequest write, in Request request, bool isStamped, in CommandStart? start, PooledBuffer output)
    {
        PartitionReplica replica = write.Replica;
        _translator.AheadMs = replica.AheadMs;
        _translator.HasBriefCopies = !setup.Options.HasBackups && replica.Machine.State.FeatureLevel >= FeatureLevels.BriefCopies;
        _translator.MaxParcelBytes = setup.Admission.Buffers.MaxParcelBytes;
        _translator.ReplicaResultLimit = setup.Admission.Buffers.ResultLimitOf(replica);
        ulong stampMs = request.TimeMs != 0 ? request.TimeMs : isStamped ? StampOf(write) : 0;
        PlantedBugs bugs = setup.Options.Bugs;
        _translator.Absences!.Begin(replica);
        try
        {
            _translator.Translate(request, write.Slot, setup.Table.PartitionBy, stampMs, replica.Machine.State, output, start);
            bugs.FailurePoint?.Invoke();
            if (!bugs.KeepsFailedCommands)
            {
                CommandCodec.RequireValid(output.Written);
            }
        }
        catch (Exception failure) when (setup.Counts.Incidents.CanContain(failure))
        {
            // Translating changes nothing but the buffer.
            if (!bugs.KeepsFailedCommands)
            {
                output.Clear();
            }

            setup.Counts.Incidents.InternalError("a write", failure);
            throw new WriteNotEncodedException();
        }
        finally
        {
            _translator.Absences.End();
        }
    }

#if !SHIPPING
    private ProposeResult AppendWithPlantedBugs(in LeaderRequest write, in Request request, out EntryId id)
    {
        _translator.TokenSalt = setup.Options.Bugs.ForgetsTokensOfOthers ? write.Replica.Raft.Term.Value : 0;
        if (!setup.Options.Bugs.SplitsBatches || request.Operation != Operation.Batch || !request.Session.IsNone || !request.Token.IsEmpty)
        {
            return Append(write, request, out id);
        }

        return AppendInParts(write, request, out id);
    }

    private ProposeResult AppendInParts(in LeaderRequest write, in Request request, out EntryId id)
    {
        ProposeResult result = default;
        id = default;
        Request part = request;
        ReadOnlySpan<byte> rest = request.Value;
        while (Request.TryRead(rest, out Request operation, out int consumed) == System.Buffers.OperationStatus.Done)
        {
            // Reads stay together, or the reply would give the bug away.
            consumed = operation.Operation == Operation.Get ? rest.Length : consumed;
            part.Value = rest[..consumed];
            rest = rest[consumed..];
            result = Append(write, part, out id);
        }

        return result;
    }
#endif
}
