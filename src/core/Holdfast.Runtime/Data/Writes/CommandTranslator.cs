using System.Buffers;
using System.Buffers.Binary;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Keyspace;
using Holdfast.Placement;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Data.Transactions;

namespace Holdfast.Runtime.Data.Writes;

/// <summary>Makes the log's commands of requests, which were checked before. One thread.</summary>
internal sealed class CommandTranslator(PlantedBugs bugs)
{
    /// <summary>How many keys a clear's step looks at when the request sets no limit.</summary>
    private const uint DefaultClearLimit = 1000;

    private readonly StoredBatch _batch = new(BatchMode.Atomic);
    private readonly KeySlots _slots = new();

    /// <summary>For <see cref="PlantedBugs.ForgetsTokensOfOthers"/>: a token counts together with this, unless it is zero.</summary>
    public ulong TokenSalt { get; set; }

    /// <summary>How much later the steps of transactions end here than the cluster's time says (<see cref="PartitionReplica.AheadMs"/>).</summary>
    public ulong AheadMs { get; set; }

    /// <summary>The result limit of the partition's smallest replica; zero for that of this node.</summary>
    public int ReplicaResultLimit { get; set; }

    /// <summary>Limits the size of the slots that a source gives, since the target can't refuse them.</summary>
    public long MaxParcelBytes { get; set; } = long.MaxValue;

    /// <summary>Whether copies and renames get <see cref="CommandFlags.Brief"/>.</summary>
    public bool HasBriefCopies { get; set; }

    /// <summary>Set by a leader. Without it, an <see cref="AbsentSince"/> requires only that its key is absent.</summary>
    public AbsentSince? Absences { get; init; }

    /// <summary>Encodes the command that a write asks for.</summary>
    /// <param name="request">The write.</param>
    /// <param name="slot">Its key's slot.</param>
    /// <param name="partitionBy">What decides a key's slot.</param>
    /// <param name="stampMs">The leader's time, from which the command's times are counted; zero for none.</param>
    /// <param name="state">The keyspace that the command is for.</param>
    /// <param name="output">Where it is written.</param>
    /// <param name="start">The <see cref="Command.Start"/>, if the command can have one.</param>
    public void Translate(
        in Request request,
        Slot slot,
        PartitionBy partitionBy,
        ulong stampMs,
        KeyspaceState state,
        PooledBuffer output,
        in CommandStart? start = null)
    {
        // CommandOf clears the locals of all its cases, which costs more than a put itself.
        Command command = request.Operation == Operation.Put ? PutOf(request, slot)
            : request.Operation == Operation.Batch ? BatchOf(request)
            : request.Operation.Row().IsStep ? StepOf(request)
            : CommandOf(request, slot, partitionBy);
        if (start is not null && command.RunsCalls)
        {
            command.Start = start;
        }

        if (request.Writer != 0 && command.RunsCalls)
        {
            command.Writer = request.Writer;
        }

        command.StampMs = stampMs;
        command.Origin = OriginOf(request, request.Token.IsEmpty ? default : TokenSlotOf(request, partitionBy, state.FeatureLevel));
        command.ResultLimit = !command.TakesResultLimit
            ? 0
            : ResultLimitOf(request, (command.Flags & CommandFlags.ReturnOldValue) != CommandFlags.None, state);
        if (command.Kind is not (CommandKind.Batch or (>= CommandKind.Prepare and <= CommandKind.Resolve)))
        {
            CommandCodec.Encode(command, output);
            return;
        }

        // A stored operation is shorter than its request, unless it is a call on many short keys.
        output.GetSpan(CommandCodec.SizeOf(command) + request.Value.Length);
        WriteNesting(command, request, partitionBy, output);
    }

    /// <summary>
    /// Whether a write's command must be stamped with the leader's time. A batch's is, whatever is in it; what may be sent again is, since sessions and
    /// tokens live by that time.
    /// </summary>
    public static bool SpeaksOfTime(in Request request) =>
        request.Expiry.Kind is ExpiryKind.After or ExpiryKind.At
        || request.Row().NeedsTime
        || !request.Session.IsNone
        || !request.Token.IsEmpty;

    /// <summary>The slot that a request's idempotency key moves with; slot 0 if it has no key, or the level has no hand-overs.</summary>
    public static Slot TokenSlotOf(in Request request, PartitionBy partitionBy, uint level) =>
        level >= FeatureLevels.Resizing && (request.Operation.HasKey() || (request.Operation == Operation.Decide && !request.Key.IsEmpty))
            ? SlotHash.Of(request.Key, partitionBy)
            : default;

    /// <summary>The stored form of a batch that only reads, valid until the next call.</summary>
    public Command Gather(in Request request, PartitionBy partitionBy)
    {
        _batch.Reset(ModeOf(request));
        ReadOnlySpan<byte> rest = request.Value;
        while (Request.TryRead(rest, out Request operation, out int consumed) == OperationStatus.Done)
        {
            _batch.Add(CommandOf(operation, SlotOf(operation, partitionBy), partitionBy));
            rest = rest[consumed..];
        }

        Command batch = _batch.ToCommand();
        _batch.ReleaseScratch(Scratch.KeptBytes);
        return batch;
    }

    /// <summary>A batch without its operations.</summary>
    private static Command BatchOf(in Request request)
    {
        int count = 0;
        for (ReadOnlySpan<byte> rest = request.Value; !rest.IsEmpty; count++)
        {
            rest = rest[(sizeof(int) + BinaryPrimitives.ReadInt32LittleEndian(rest))..];
        }

        return Command.Batch(ModeOf(request), count);
    }

    private static BatchMode ModeOf(in Request batch) =>
        (batch.Flags & RequestFlags.Sequential) != RequestFlags.None ? BatchMode.Sequential : BatchMode.Atomic;

    /// <summary>A step without its body.</summary>
    private static Command StepOf(in Request request) => Command.Step(
        request.Operation switch
        {
            Operation.Prepare => CommandKind.Prepare,
            Operation.Decide => CommandKind.Decide,
            Operation.Finish => CommandKind.Finish,
            _ => CommandKind.Resolve,
        },
        default);

    /// <summary>Encodes a batch, a step or a script's effects around its contents, so that values are copied only once.</summary>
    private void WriteNesting(Command command, in Request request, PartitionBy partitionBy, PooledBuffer output, bool hasLength = false)
    {
        Range header = output.SkipHeader((hasLength ? sizeof(uint) : 0) + CommandCodec.SizeOf(command));
        if (command.Kind == CommandKind.Batch)
        {
            WriteOperations(command, request.Value, partitionBy, output);
        }
        else if (command.Kind == CommandKind.Effects)
        {
            WriteEffects(ScriptEffects.Read(request.Value), partitionBy, output);
        }
        else
        {
            WriteStep(request, partitionBy, output);
        }

        command = command.WithContents(output.Reopen(header));
        if (hasLength)
        {
            StoredBatch.Write(command, output);
        }
        else
        {
            CommandCodec.Encode(command, output);
        }

        output.RequireInPlace(command.Value);
    }

    private void WriteOperations(in Command batch, ReadOnlySpan<byte> rest, PartitionBy partitionBy, PooledBuffer output)
    {
        _batch.Reset(batch.Mode);
        for (; Request.TryRead(rest, out Request operation, out int consumed) == OperationStatus.Done; rest = rest[consumed..])
        {
            Absences?.Resolve(ref operation);
            Command command = operation.Operation == Operation.Effects
                ? Command.Effects(default)
                : CommandOf(operation, SlotOf(operation, partitionBy), partitionBy);
            _batch.Admit(command);
            bugs.FailurePoint?.Invoke();
            if (command.Kind == CommandKind.Effects)
            {
                WriteNesting(command, operation, partitionBy, output, hasLength: true);
            }
            else
            {
                StoredBatch.Write(command, output);
            }
        }

        Invariant.Require(_batch.Count == batch.Limit, "the operations of a batch were checked before");
    }

    private void WriteStep(in Request request, PartitionBy partitionBy, PooledBuffer output)
    {
        TransactionBody body = StepRequest.BodyOf(request);
        body.EndMs += AheadMs;
        Range header = output.SkipHeader(body.EncodedBytes - body.Operations.Length);
        if (!body.Operations.IsEmpty)
        {
            Request batch = StepRequest.BatchOf(request);
            WriteNesting(BatchOf(batch), batch, partitionBy, output);
        }

        body.Operations = output.Reopen(header);
        body.Write(output);
        output.RequireInPlace(body.Operations);
    }

    private void WriteEffects(ScriptEffects effects, PartitionBy partitionBy, PooledBuffer output)
    {
        effects.Listings = Absences is null ? effects.Listings : SearchedRanges.Resolve(Absences.Leader, effects.Listings);
        Range header = output.SkipHeader(ScriptEffects.HeaderBytes + effects.Receipts.Length + effects.Listings.Length);
        ReadOnlySpan<byte> rest = effects.Operations;
        for (; Request.TryRead(rest, out Request operation, out int consumed) == OperationStatus.Done; rest = rest[consumed..])
        {
            Absences?.Resolve(ref operation);
            StoredBatch.Write(CommandOf(operation, SlotOf(operation, partitionBy), partitionBy), output);
        }

        effects.Operations = output.Reopen(header);
        effects.Write(output);
        output.RequireInPlace(effects.Operations);
    }

    private Command CommandOf(in Request request, Slot slot, PartitionBy partitionBy) => request.Operation switch
    {
        Operation.Put => PutOf(request, slot),
        Operation.Append => Command.Append(slot, request.Key, request.Value),
        Operation.Delete => Command.Delete(slot, request.Key, ConditionOf(request), FlagsOf(request)),
        Operation.Increment => Command.Increment(slot, request.Key, request.Argument),
        Operation.Expire => Command.Expire(slot, request.Key, ExpiryOf(request), DeadlineConditionOf(request), FlagsOf(request)),
        Operation.Clear => Command.Clear(
            request.Key, request.Value, ClearLimitOf(request), request.Revision, ClearStep.SlotsOf(request)),
        Operation.Flush => request.Argument > 0 ? Command.Flush((int)request.Argument - 1) : Command.Flush(),
        Operation.RaiseRevision => Command.Skip(request.Revision),
        Operation.ReleaseResults => Command.ReleaseResults(request.Value),
        Operation.GiveSlots => Command.GiveSlots(
            request.Value, Math.Min((long)request.Revision.Value, MaxParcelBytes), Math.Min(request.Argument, MaxParcelBytes)),
        Operation.TakeSlots => Command.TakeSlots(request.Value),
        Operation.DropParcel => Command.DropParcel((uint)request.Argument),
        Operation.Listing => Command.Listing(request.Value),
        Operation.Get => Command.Get(slot, request.Key),
        Operation.Measure when request.Argument == (long)UseMeasure.Touch => Command.Measure(slot, request.Key, CommandFlags.Use),
        Operation.Measure or Operation.Deadline => Command.Measure(slot, request.Key),
        Operation.MarkAbsent => Command.MarkAbsent(slot, request.Key),
        Operation.Check when AbsenceMark.IsCheck(request) => Command.Check(slot, request.Key, Condition.StillAbsent(request.Revision)),
        Operation.Check => Command.Check(
            slot, request.Key, ConditionOf(request), UseMeasures.IsNoUse(request) ? CommandFlags.NoUse : CommandFlags.None),
        Operation.Copy or Operation.Rename => CopyOf(request, slot, SlotHash.Of(request.Value, partitionBy)),
        Operation.Call or Operation.Query => Command.Call(request.Value, _slots.Of(request.Value, partitionBy)),
        _ => throw Invariant.Unreachable("only writes, and what a batch holds, become commands"),
    };

    // The command of a call gets the slots of all its keys from its body.
    private static Slot SlotOf(in Request operation, PartitionBy partitionBy) =>
        operation.Operation is Operation.Call or Operation.Query ? default : SlotHash.Of(operation.Key, partitionBy);

    private static Command PutOf(in Request request, Slot slot) =>
        Command.Put(slot, request.Key, request.Value, ConditionOf(request), ExpiryOf(request), FlagsOf(request));

    private Command CopyOf(in Request request, Slot slot, Slot destination)
    {
        CommandFlags flags = (request.Flags & RequestFlags.IfDestinationAbsent) != RequestFlags.None
            ? CommandFlags.IfDestinationAbsent : CommandFlags.None;
        flags |= HasBriefCopies ? CommandFlags.Brief : CommandFlags.None;
        return request.Operation == Operation.Copy
            ? Command.Copy(slot, request.Key, destination, request.Value, flags)
            : Command.Rename(slot, request.Key, destination, request.Value, flags);
    }

    // The leader has compared an old value with the replicas' budgets, which allow more for a single string.
    private int ResultLimitOf(in Request request, bool returnsOld, KeyspaceState state) => returnsOld
        ? request.ReplyLimit
        : ReplyLimits.Lower(request.ReplyLimit, ReplicaResultLimit > 0 ? ReplicaResultLimit : state.WriteResultLimit);

    private CommandOrigin OriginOf(in Request request, Slot tokenSlot) =>
        !request.Session.IsNone && !bugs.ForgetsSessions ? CommandOrigin.OfSession(request.Session.Session, request.Session.Sequence, request.Session.LowestOpen)
        : !request.Token.IsEmpty ? CommandOrigin.OfToken(
            TokenSalt == 0 ? request.Token : (byte[])[.. request.Token, .. BitConverter.GetBytes(TokenSalt)],
            request.Fingerprint,
            tokenSlot)
        : CommandOrigin.None;

    private static CommandFlags FlagsOf(in Request request) =>
        ((request.Flags & RequestFlags.ReturnOld) != RequestFlags.None ? CommandFlags.ReturnOldValue : CommandFlags.None)
        | (AbsenceMark.IsTransient(request) ? CommandFlags.Transient : CommandFlags.None);

    private static Lifetime ExpiryOf(in Request request) => request.Expiry.Kind switch
    {
        ExpiryKind.Never => Lifetime.None,
        ExpiryKind.After => Lifetime.After((ulong)request.Expiry.Milliseconds),
        ExpiryKind.At => Lifetime.At((ulong)request.Expiry.Milliseconds),
        ExpiryKind.Keep => Lifetime.Keep,
        _ => throw Invariant.Unreachable("a request's expiry was checked when it was read"),
    };

    private static DeadlineCondition DeadlineConditionOf(in Request request) =>
        Of(request, RequestFlags.IfLasting, DeadlineCondition.IfUnset)
        | Of(request, RequestFlags.IfExpiring, DeadlineCondition.IfSet)
        | Of(request, RequestFlags.IfLater, DeadlineCondition.IfLater)
        | Of(request, RequestFlags.IfEarlier, DeadlineCondition.IfEarlier);

    private static DeadlineCondition Of(in Request request, RequestFlags flag, DeadlineCondition condition) =>
        (request.Flags & flag) != RequestFlags.None ? condition : DeadlineCondition.None;

    private static Condition ConditionOf(in Request request) => request.Flags switch
    {
        var flags when (flags & RequestFlags.IfRevision) != RequestFlags.None => Condition.RevisionIs(request.Revision),
        var flags when (flags & RequestFlags.IfAbsent) != RequestFlags.None => Condition.Absent,
        var flags when (flags & RequestFlags.IfPresent) != RequestFlags.None => Condition.Present,
        _ => Condition.None,
    };

    private static uint ClearLimitOf(in Request request) =>
        (uint)request.Argument is > 0 and <= DefaultClearLimit ? (uint)request.Argument : DefaultClearLimit;
}
