using System.Buffers;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Keyspace;
using Holdfast.Placement;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Data.Transactions;

namespace Holdfast.Runtime.Data.Groups;

/// <summary>Makes the log's commands of requests, which were checked before. One thread.</summary>
internal sealed class CommandTranslator(PlantedBugs bugs)
{
    /// <summary>How many keys a clear's step looks at when the request sets no limit.</summary>
    private const uint DefaultClearLimit = 1000;

    private readonly StoredBatch _batch = new(BatchMode.Atomic);
    private readonly KeySlots _slots = new();
    private ArrayBufferWriter<byte> _operations = new();
    private ArrayBufferWriter<byte> _step = new();
    private ArrayBufferWriter<byte> _effectOperations = new();
    private ArrayBufferWriter<byte> _effects = new();

    /// <summary>For <see cref="PlantedBugs.ForgetsTokensOfOthers"/>: a token counts together with this, unless it is zero.</summary>
    public ulong TokenSalt { get; set; }

    /// <summary>How much later the steps of transactions end here than the cluster's time says (<see cref="PartitionReplica.AheadMs"/>).</summary>
    public ulong AheadMs { get; set; }

    /// <summary>The result limit of the partition's smallest replica; zero for that of this node.</summary>
    public int ReplicaResultLimit { get; set; }

    /// <summary>Encodes the command that a write asks for.</summary>
    /// <param name="request">The write.</param>
    /// <param name="slot">Its key's slot.</param>
    /// <param name="partitionBy">What decides a key's slot.</param>
    /// <param name="stampMs">The leader's time, from which the command's times are counted; zero for none.</param>
    /// <param name="state">The keyspace that the command is for.</param>
    /// <param name="output">Where it is written.</param>
    public void Translate(
        in Request request, Slot slot, PartitionBy partitionBy, ulong stampMs, KeyspaceState state, IBufferWriter<byte> output)
    {
        // CommandOf clears the locals of all its cases, which costs more than a put itself.
        Command command = request.Operation == Operation.Put ? PutOf(request, slot)
            : request.Operation == Operation.Batch ? Gather(request, partitionBy)
            : request.Operation.Row().IsStep ? StepOf(request, partitionBy)
            : CommandOf(request, slot, partitionBy);
        command.StampMs = stampMs;
        command.Origin = OriginOf(request);
        command.ResultLimit = !command.TakesResultLimit ? 0
            : state.FeatureLevel < FeatureLevels.ResultLimits ? 0
            : ResultLimitOf(request, (command.Flags & CommandFlags.ReturnOldValue) != CommandFlags.None, state);
        CommandCodec.Encode(command, output);
        if (command.Value.Length > Scratch.KeptBytes / 2)
        {
            Scratch.ReleaseIfLarge(ref _operations);
            Scratch.ReleaseIfLarge(ref _step);
            Scratch.ReleaseIfLarge(ref _effectOperations);
            Scratch.ReleaseIfLarge(ref _effects);
        }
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

    /// <summary>The stored form of a batch, valid until the next call.</summary>
    public Command Gather(in Request request, PartitionBy partitionBy)
    {
        _batch.Reset((request.Flags & RequestFlags.Sequential) != RequestFlags.None ? BatchMode.Sequential : BatchMode.Atomic);
        ReadOnlySpan<byte> rest = request.Value;
        while (Request.TryRead(rest, out Request operation, out int consumed) == OperationStatus.Done)
        {
            Slot slot = SlotHash.Of(operation.Key, partitionBy);
            _batch.Add(CommandOf(operation, slot, partitionBy));
            rest = rest[consumed..];
        }

        Command batch = _batch.ToCommand();
        _batch.ReleaseScratch(Scratch.KeptBytes);
        return batch;
    }

    private Command StepOf(in Request request, PartitionBy partitionBy)
    {
        TransactionBody body = StepRequest.BodyOf(request);
        _operations.ResetWrittenCount();
        _step.ResetWrittenCount();
        if (!body.Operations.IsEmpty)
        {
            CommandCodec.Encode(Gather(StepRequest.BatchOf(request), partitionBy), _operations);
            body.Operations = _operations.WrittenSpan;
        }

        body.EndMs += AheadMs;
        body.Write(_step);
        return Command.Step(
            request.Operation switch
            {
                Operation.Prepare => CommandKind.Prepare,
                Operation.Decide => CommandKind.Decide,
                Operation.Finish => CommandKind.Finish,
                _ => CommandKind.Resolve,
            },
            _step.WrittenSpan);
    }

    private Command CommandOf(in Request request, Slot slot, PartitionBy partitionBy) => request.Operation switch
    {
        Operation.Put => PutOf(request, slot),
        Operation.Append => Command.Append(slot, request.Key, request.Value),
        Operation.Delete => Command.Delete(slot, request.Key, ConditionOf(request), FlagsOf(request)),
        Operation.Increment => Command.Increment(slot, request.Key, request.Argument),
        Operation.Expire => Command.Expire(slot, request.Key, ExpiryOf(request), DeadlineConditionOf(request), FlagsOf(request)),
        Operation.Clear => Command.Clear(request.Key, request.Value, ClearLimitOf(request), request.Revision),
        Operation.Flush => request.Argument > 0 ? Command.Flush((int)request.Argument - 1) : Command.Flush(),
        Operation.RaiseRevision => Command.Skip(request.Revision),
        Operation.Get => Command.Get(slot, request.Key),
        Operation.Measure or Operation.Deadline => Command.Measure(slot, request.Key),
        Operation.MarkAbsent => Command.MarkAbsent(slot, request.Key),
        Operation.Check when AbsenceMark.IsCheck(request) => Command.Check(slot, request.Key, Condition.StillAbsent(request.Revision)),
        Operation.Check => Command.Check(slot, request.Key, ConditionOf(request)),
        Operation.Copy or Operation.Rename => CopyOf(request, slot, SlotHash.Of(request.Value, partitionBy)),
        Operation.Call or Operation.Query => Command.Call(request.Value, _slots.Of(request.Value, partitionBy)),
        Operation.Effects => EffectsOf(request, partitionBy),
        _ => throw Invariant.Unreachable("only writes, and what a batch holds, become commands"),
    };

    private Command EffectsOf(in Request request, PartitionBy partitionBy)
    {
        ScriptEffects effects = ScriptEffects.Read(request.Value);
        _effectOperations.ResetWrittenCount();
        _effects.ResetWrittenCount();
        ReadOnlySpan<byte> rest = effects.Operations;
        for (; Request.TryRead(rest, out Request operation, out int consumed) == OperationStatus.Done; rest = rest[consumed..])
        {
            StoredBatch.Write(CommandOf(operation, SlotHash.Of(operation.Key, partitionBy), partitionBy), _effectOperations);
        }

        effects.Operations = _effectOperations.WrittenSpan;
        effects.Write(_effects);
        return Command.Effects(_effects.WrittenSpan);
    }

    private static Command PutOf(in Request request, Slot slot) =>
        Command.Put(slot, request.Key, request.Value, ConditionOf(request), ExpiryOf(request), FlagsOf(request));

    private static Command CopyOf(in Request request, Slot slot, Slot destination)
    {
        CommandFlags flags = (request.Flags & RequestFlags.IfDestinationAbsent) != RequestFlags.None
            ? CommandFlags.IfDestinationAbsent : CommandFlags.None;
        return request.Operation == Operation.Copy
            ? Command.Copy(slot, request.Key, destination, request.Value, flags)
            : Command.Rename(slot, request.Key, destination, request.Value, flags);
    }

    // The leader has compared an old value with the replicas' budgets, which allow more for a single string.
    private int ResultLimitOf(in Request request, bool returnsOld, KeyspaceState state) => returnsOld
        ? request.ReplyLimit
        : ReplyLimits.Lower(request.ReplyLimit, ReplicaResultLimit > 0 ? ReplicaResultLimit : state.WriteResultLimit);

    private CommandOrigin OriginOf(in Request request) =>
        !request.Session.IsNone && !bugs.ForgetsSessions ? CommandOrigin.OfSession(request.Session.Session, request.Session.Sequence, request.Session.LowestOpen)
        : !request.Token.IsEmpty ? CommandOrigin.OfToken(
            TokenSalt == 0 ? request.Token : (byte[])[.. request.Token, .. BitConverter.GetBytes(TokenSalt)], request.Fingerprint)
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
        request.Argument is > 0 and <= DefaultClearLimit ? (uint)request.Argument : DefaultClearLimit;
}
