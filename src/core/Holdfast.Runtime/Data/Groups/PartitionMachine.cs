using System.Buffers;
using System.Buffers.Binary;
using System.Text;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Keyspace;
using Holdfast.Placement;
using Holdfast.Primitives;
using Holdfast.Redis;
using Holdfast.Runtime.Control.Time;
using Holdfast.Runtime.Data.LongWork;
using Holdfast.Runtime.Data.Reads;
using Holdfast.Runtime.Data.Transactions;
using Holdfast.Runtime.Data.Writes;

namespace Holdfast.Runtime.Data.Groups;

/// <summary>One replica's state of a partition, and how requests are answered from it.</summary>
internal sealed partial class PartitionMachine(
    KeyspaceState state, PartitionId partition, SlotSet firstSlots, NodeId self, ClusterClock clock)
{
    private ArrayBufferWriter<byte> _page = new();
    private ArrayBufferWriter<byte> _results = new();
    private readonly ResultBuffer _batchResults = new();
    private readonly ResultBuffer _batchItems = new();
    private readonly KeySlots _slots = new();
    private readonly byte[] _times = new byte[3 * sizeof(ulong)];
    private PartitionBatchReader? _batchReader;

    /// <summary>The keys and values.</summary>
    public KeyspaceState State { get; private set; } = state;

    /// <summary>Which partition it is.</summary>
    public PartitionId Partition => partition;

    /// <summary>The slots that this state owns. They can be ahead of the map or behind it.</summary>
    public SlotSet Slots => State.Slots ?? firstSlots;

    /// <summary>Whether <see cref="Slots"/> may differ from the node's map. If not, the router has checked all keys of a request.</summary>
    public bool MayHaveOtherSlots { get => field || State.Slots is not null; set; }

    /// <summary>The node of this replica.</summary>
    public NodeId Self => self;

    /// <summary>What decides a key's slot.</summary>
    public PartitionBy PartitionBy { get; set; }

    /// <summary>The longest value that a read returns. The copies of a longer one would not fit into the heap.</summary>
    public long MaxReadBytes { get; set; } = long.MaxValue;

    /// <summary>Mistakes for the simulator to find.</summary>
    public PlantedBugs Bugs { get; set; } = PlantedBugs.None;

    /// <summary>While a draft reads: its time, which replaces the clock's. Otherwise zero.</summary>
    public ulong DraftMs { get; set; }

    private static ReadOnlySpan<byte> BatchWorkExceeded => "the values that the transaction reads and copies exceed the limit"u8;

    /// <summary>Group time stands still while nobody writes, so the clock counts too.</summary>
    private ulong NowMs => Math.Max(State.TimeMs, ReadMs);

    private ulong ReadMs => DraftMs != 0 ? DraftMs : clock.UnixMs;

    /// <summary>Replaces the state. Returns the former one, closed; its memory is the caller's to free.</summary>
    public KeyspaceState Replace(KeyspaceState state)
    {
        _skipped = Bugs.SkipsChangesOfSnapshots ? state.Revision : _skipped;
        _begunWith = Bugs.LosesEditsOfSnapshots ? state.Revision : _begunWith;
        state.Indexes.Resources = State.Indexes.Resources;
        KeyspaceState former = State;
        former.Close();
        State = state;
        return former;
    }

    /// <summary>Whether the last command had been applied before, so that its kept result was returned.</summary>
    public bool WasRepeated { get; private set; }

    /// <summary>
    /// Whether a request with this session number or token was applied already, and is remembered for longer than any entry or
    /// transaction that starts now can take. A further entry for it then only returns the stored result.
    /// </summary>
    public bool IsRetry(in Request request)
    {
        const ulong MarginMs = 300_000;
        SessionNumber number = request.Session;
        return !(number.IsNone && request.Token.IsEmpty) && State.IsRetry(
            number.IsNone
                ? CommandOrigin.OfToken(request.Token, request.Fingerprint)
                : CommandOrigin.OfSession(number.Session, number.Sequence, number.LowestOpen),
            untilMs: NowMs + MarginMs);
    }

    /// <inheritdoc cref="CommandTranslator.TokenSlotOf"/>
    public Slot TokenSlotOf(in Request request) => CommandTranslator.TokenSlotOf(request, PartitionBy, State.FeatureLevel);

    /// <summary>Applies a command whose reply nobody here waits for.</summary>
    public void Apply(ReadOnlySpan<byte> command)
    {
        var result = default(ApplyResult);
        State.Apply(command, ref result);
        State.ReleaseScratch(Scratch.KeptBytes);
    }

    /// <summary>Applies a command; gives the reply for the kind of request that it came from.</summary>
    public Reply Apply(ReadOnlySpan<byte> command, Operation operation, RequestFlags flags)
    {
        var result = default(ApplyResult);
        if (operation is Operation.Batch || operation.Row().IsStep)
        {
            bool omitsResults = operation == Operation.Finish && (flags & RequestFlags.WithoutRevisions) != RequestFlags.None;
            _batchResults.ResetWrittenCount();
            State.Apply(command, ref result, omitsResults ? null : _batchResults);
            WasRepeated = result.Repeated;
            return operation == Operation.Decide ? ReplyOfDecision(result)
                : result is { Repeated: true, Payload.IsEmpty: false } ? KeptAnswer.Complete(ReplyOfBatch(result), result.Payload.ToArray())
                : ReplyOfBatch(result);
        }

        State.Apply(command, ref result);
        ReleaseScratchOf(result.Payload);
        WasRepeated = result.Repeated;
        FaultCode fault = FaultOf(result.Status);
        return new Reply
        {
            Fault = fault,
            Outcome = fault == FaultCode.None ? Outcome.Done : Outcome.NotApplied,
            Revision = operation == Operation.Clear ? result.Bound : result.Revision,
            Number = operation switch
            {
                Operation.Increment or Operation.GiveSlots => result.Number,
                Operation.Delete or Operation.Clear or Operation.Flush => result.Deleted,
                Operation.Expire => result.Status == ApplyStatus.Applied && result.Changed ? 1 : 0,
                _ => result.Length,
            },
            Flags = FlagsOf(result),
            ServedBy = self,
            Partition = partition,
            RetryAfterMs = result.Status == ApplyStatus.Busy ? 50 : RetryAfterOf(fault),
            Payload = PayloadOf(result, fault, operation, returnsOld: (flags & RequestFlags.ReturnOld) != RequestFlags.None),
        };
    }

    /// <summary>The reply to the batch that was last applied or read.</summary>
    public Reply ReplyOfBatch(scoped in ApplyResult result)
    {
        // An absent source of a copy or rename is what fails a batch; on its own nothing fails for being absent.
        FaultCode fault = result.Status == ApplyStatus.NotFound ? FaultCode.NotFound : FaultOf(result.Status);
        _batchItems.ResetWrittenCount();
        Revision revision = result.Revision;
        ReadOnlySpan<byte> cause = default;
        if (BatchResults.TryOpen(_batchResults.WrittenSpan, out BatchResults results))
        {
            // The other items are put around a huge payload, so that it needs no copy.
            ReadOnlySpan<byte> huge = fault == FaultCode.None ? FindHugePayload(results) : default;
            int hugeAt = 0;
            _batchItems.Reserve(_batchResults.WrittenCount - huge.Length);
            while (results.TryReadNext(out StoredItem item))
            {
                revision = fault == FaultCode.None ? revision : item.Revision;
                cause = fault == FaultCode.None ? default : CauseOf(item);
                if (huge.IsEmpty || item.Payload != huge)
                {
                    ItemOf(item).Write(_batchItems);
                    continue;
                }

                ItemOf(item).WriteHeader(_batchItems.GetSpan(BatchItem.HeaderBytes));
                _batchItems.Advance(BatchItem.HeaderBytes);
                hugeAt = _batchItems.WrittenCount;
            }

            if (!huge.IsEmpty)
            {
                _batchItems.Insert(hugeAt, huge, _batchResults);
            }
        }

        ReadOnlySpan<byte> items = _batchItems.WrittenSpan;
        if (items.Length >= SharedArrays.MinBytes)
        {
            SharedArrays.Add(_batchItems.Take());
        }

        _batchResults.ReleaseIfLarger(Scratch.KeptBytes);
        _batchItems.ReleaseIfLarger(Scratch.KeptBytes);
        State.ReleaseScratch(Scratch.KeptBytes);
        if (result.Status == ApplyStatus.LimitExceeded && cause.IsEmpty)
        {
            return TransactionReplies.ReplyTooLong with { ServedBy = self, Partition = partition };
        }

        if (items.Length > Limits.MaxReplyBytes)
        {
            return TransactionReplies.AppliedReplyTooLong with { Revision = revision, ServedBy = self, Partition = partition };
        }

        return new Reply
        {
            Fault = fault,
            Outcome = fault == FaultCode.None ? Outcome.Done : Outcome.NotApplied,
            Revision = revision,
            Number = result.Deleted > 0 ? result.Deleted : result.FailedAt,
            Flags = (result.Status == ApplyStatus.SessionsFull ? ReplyFlags.NotKept : ReplyFlags.None) | (result.Found ? ReplyFlags.Found : ReplyFlags.None),
            ServedBy = self,
            Partition = partition,
            RetryAfterMs = result.Status == ApplyStatus.TransactionOver ? 0 : RetryAfterOf(fault),
            Payload = fault == FaultCode.None ? items
                : result.Status == ApplyStatus.TransactionOver
                    ? "the transaction was rejected: either it has already ended, or the nodes' clocks differ by several minutes"u8
                : result.Status == ApplyStatus.BatchTooLarge ? BatchWorkExceeded
                : fault == FaultCode.ConditionFailed ? "the key's revision or the lock's token does not match the condition"u8
                : !cause.IsEmpty ? cause
                : Detail(fault),
        };
    }

    /// <summary>As of a batch. One that was decided before also gives what the other partitions answered then.</summary>
    private Reply ReplyOfDecision(scoped in ApplyResult result)
    {
        Reply reply = ReplyOfBatch(result);
        if (result.Repeated && reply.Outcome == Outcome.NotApplied && State.SlotVersion > 0)
        {
            // The first attempt may have had other operations here. Without an answer, it had all of them.
            reply.Number = KeptAnswer.IndexInBatch(result.Payload.ToArray(), reply.Number) ?? reply.Number;
            reply.Flags |= ReplyFlags.Repeated;
        }

        if (!result.Repeated || reply.Fault != FaultCode.None)
        {
            return reply;
        }

        var payload = new ArrayBufferWriter<byte>(sizeof(int) + result.Payload.Length + reply.Payload.Length);
        BinaryPrimitives.WriteInt32LittleEndian(payload.GetSpan(sizeof(int)), result.Payload.Length);
        payload.Advance(sizeof(int));
        payload.Write(result.Payload);
        payload.Write(reply.Payload);
        reply.Flags |= ReplyFlags.Repeated;
        reply.Payload = payload.WrittenSpan;
        return reply;
    }

    /// <summary>The detail for an operation that failed its batch at a limit or a reserved key; otherwise empty.</summary>
    private static ReadOnlySpan<byte> CauseOf(scoped in StoredItem item) => item.Status switch
    {
        ApplyStatus.ValueTooLarge => LimitErrors.StringWouldGrow,
        ApplyStatus.BatchTooLarge => BatchWorkExceeded,
        ApplyStatus.InvalidArgument when StoredErrors.IsLimit(item.Payload) => StoredErrors.Explain(item.Payload),
        ApplyStatus.InvalidArgument when item.Payload.SequenceEqual(StoredErrors.ReservedKey) => StoredErrors.ReservedKey,
        _ => default,
    };

    // The payload that makes up most of huge results; empty if there is none.
    private ReadOnlySpan<byte> FindHugePayload(BatchResults results)
    {
        while (_batchResults.WrittenCount > ResultBuffer.MaxCopiedBytes && results.TryReadNext(out StoredItem item))
        {
            if (item.Status == ApplyStatus.Applied && item.Payload.Length > _batchResults.WrittenCount / 2)
            {
                return item.Payload;
            }
        }

        return default;
    }

    private BatchItem ItemOf(StoredItem item) => new()
    {
        Fault = FaultOf(item.Status),
        Flags = (item.Found ? BatchItemFlags.Found : BatchItemFlags.None)
            | (item.Created ? BatchItemFlags.Created : BatchItemFlags.None)
            | (item.Changed ? BatchItemFlags.Changed : BatchItemFlags.None)
            | (item.HasPayload ? BatchItemFlags.HasPayload : BatchItemFlags.None),
        Revision = item.Revision,
        Number = item.Number,
        Length = item.Length,
        DeadlineMs = item.DeadlineMs,
        TimeToLiveMs = TimeToLive(item.DeadlineMs),
        Payload = item.Status switch
        {
            ApplyStatus.BatchTooLarge => BatchWorkExceeded,
            ApplyStatus.ValueTooLarge => default,
            _ => item.Payload,
        },
    };

    /// <summary>Answers a read from the state as it is.</summary>
    /// <remarks>With <paramref name="notesUses"/>, a query counts as a use of its keys. Other reads need <see cref="NoteUses"/>.</remarks>
    public Reply Read(scoped in Request request, Slot slot, bool notesUses = false)
    {
        var reply = new Reply { Id = request.Id, ServedBy = self, Partition = partition };
        switch (request.Operation)
        {
            case Operation.Get or Operation.Measure:
                ReadKey(request, slot, ref reply);
                return reply;
            case Operation.Deadline:
                ReadDeadline(request, slot, ref reply);
                break;
            case Operation.Query:
                Query(request, slot, notesUses, ref reply);
                break;
            case Operation.Count:
                Count(request, ref reply);
                break;
            case Operation.CountRange:
                CountRange(request, ref reply);
                break;
            case Operation.List:
                List(request, ref reply);
                break;
            case Operation.Scan:
                Scan(request, ref reply);
                break;
            case Operation.EndCut when State.Cuts.PositionOf(request.Cut) is { } position:
                (reply.Flags, reply.Revision, reply.Number) = (ReplyFlags.Found, position.Revision, (long)position.TimeMs);
                break;
            case Operation.EndCut:
                break;
            case Operation.Changes:
                ReadChanges(request, request.Revision, ref reply);
                break;
            default:
                throw Invariant.Unreachable("only reads are read");
        }

        ReleaseScratch();
        return reply;
    }

    /// <summary>
    /// As <see cref="Read"/>, for a query. If it takes long it goes on as <paramref name="rest"/>, and the reply lacks its result.
    /// </summary>
    public Reply BeginQuery(in Request request, Slot slot, out ISlicedRead? rest, bool notesUses = false)
    {
        Reply reply;
        rest = null;
        if (KeyContent.IsFetch(request)
            && State.TryGet(slot, request.Key, out ValueView value) && KeyContent.CopyCost(value) > request.Argument)
        {
            // A draft wants the content only up to that cost. It gets the type and size instead.
            reply = Read(new Request { Id = request.Id, Operation = Operation.Measure, Key = request.Key }, slot);
            reply.Flags |= ReplyFlags.More;
            return reply;
        }

        if (!CallRunner.GainsFromSlices(request.Value))
        {
            reply = Read(request, slot, notesUses);
        }
        else if (!TryQuery(request, slot, out reply, notesUses))
        {
            rest = new SlicedQuery(BeginLongQuery(request));
        }

        if (reply.Payload.Length > MaxReadBytes)
        {
            RefuseLength(ref reply);
        }

        return reply;
    }

    /// <summary>As <see cref="BeginQuery"/>, for a <see cref="Operation.ReadBatch"/>.</summary>
    public Reply BeginBatch(scoped in Request request, out ISlicedRead? rest) =>
        (_batchReader ??= new PartitionBatchReader(this)).Read(request, ReadMs, _batchResults, out rest);

    /// <summary>As <see cref="BeginQuery"/>, for an <see cref="Operation.Search"/>.</summary>
    public Reply BeginSearch(scoped in Request request, out ISlicedRead? rest)
    {
        var reply = new Reply { Id = request.Id, ServedBy = self, Partition = partition };
        SearchRead.Begin(this, request, ref reply, out rest);
        return reply;
    }

    /// <summary>Starts a query in slices, on the state as it is now.</summary>
    public LongCall BeginLongQuery(scoped in Request query) =>
        State.Calls.BeginQuery(query.Value, _slots.Of(query.Value, PartitionBy), ReadMs);

    /// <summary>As <see cref="Read"/>, for a query. False if it takes long: it is given up, and the reply lacks its result.</summary>
    public bool TryQuery(scoped in Request request, Slot slot, out Reply reply, bool notesUses = false)
    {
        reply = new Reply { Id = request.Id, ServedBy = self, Partition = partition };
        ReadOnlySpan<byte> keySlots = _slots.Of(request.Value, PartitionBy);
        bool isDone = State.Calls.TryQuery(
            request.Value, keySlots, ReadMs, out ApplyStatus status, out ReadOnlySpan<byte> result,
            notesUses: notesUses && IsUse(request));
        SetResult(status, result, ref reply);
        DescribeKey(request, slot, ref reply);
        ReleaseScratchOf(result);
        return isDone;
    }

    /// <summary>Puts the result of a query into its reply.</summary>
    public static void SetResult(ApplyStatus status, ReadOnlySpan<byte> result, ref Reply reply)
    {
        reply.Fault = FaultOf(status);
        reply.Outcome = reply.Fault == FaultCode.None ? Outcome.Done : Outcome.NotApplied;
        reply.Payload = reply.Fault is FaultCode.None or FaultCode.InvalidArgument ? result : Detail(reply.Fault);
    }

    // A huge result of a call is shared, so that its reply needs no copy.
    private void ReleaseScratchOf(ReadOnlySpan<byte> result)
    {
        if (result.Length >= SharedArrays.MinBytes)
        {
            SharedArrays.Add(State.Calls.TakeResult());
        }

        State.ReleaseScratch(Scratch.KeptBytes);
    }

    private void ReleaseScratch()
    {
        State.ReleaseScratch(Scratch.KeptBytes);
        Scratch.ReleaseIfLarge(ref _page);
        Scratch.ReleaseIfLarge(ref _results);
    }

    private bool IsGoneByOwnClock(ulong deadlineMs) => Bugs.ReadsByOwnClock && deadlineMs != 0 && deadlineMs <= (ulong)clock.OwnMs;

    private void ReadKey(in Request request, Slot slot, ref Reply reply)
    {
        if (!State.TryGet(slot, request.Key, out ValueView value) || IsGoneByOwnClock(value.DeadlineMs))
        {
            if (request is { Argument: AbsenceMark.Argument, Operation: Operation.Measure })
            {
                reply.Revision = State.Marks.Of(request.Key);
                reply.Number = State.Marks.IsFresh(request.Key, NowMs) ? 0 : AbsenceMark.IsNeeded;
            }

            return;
        }

        if (value.Type != KeyType.String && request.Operation == Operation.Get)
        {
            (reply.Fault, reply.Outcome) = (FaultCode.WrongType, Outcome.NotApplied);
            reply.Payload = value.Type.Collection().WrongTypeText;
            return;
        }

        if (value.Value.Length > MaxReadBytes && request.Operation == Operation.Get)
        {
            RefuseLength(ref reply);
            return;
        }

        reply.Flags = ReplyFlags.Found;
        reply.Revision = value.Revision;
        reply.Number = value.Value.Length + value.Elements;
        reply.TimeToLiveMs = TimeToLive(value.DeadlineMs);
        reply.Payload = request.Operation == Operation.Get ? value.Value : TypeTag.Of(value.Type);
    }

    private void RefuseLength(ref Reply reply)
    {
        (reply.Fault, reply.Outcome) = (FaultCode.ValueTooLarge, Outcome.NotApplied);
        reply.Payload = Encoding.UTF8.GetBytes(BufferBudget.DescribeTooLarge("the reply", MaxReadBytes));
    }

    private void ReadDeadline(in Request request, Slot slot, ref Reply reply)
    {
        BinaryPrimitives.WriteUInt64LittleEndian(_times, NowMs);
        reply.Payload = _times.AsSpan(0, sizeof(ulong));
        if (State.TryGet(slot, request.Key, out ValueView value) && !IsGoneByOwnClock(value.DeadlineMs))
        {
            reply.Flags = ReplyFlags.Found;
            reply.Revision = value.Revision;
            reply.Number = (long)Math.Min(value.DeadlineMs, long.MaxValue);
            reply.TimeToLiveMs = TimeToLive(value.DeadlineMs);
            if (request.Argument == AbsenceMark.Argument && value.FirstFieldDeadlineMs != 0)
            {
                // A draft also needs to know when the first and the last field expire.
                BinaryPrimitives.WriteUInt64LittleEndian(_times.AsSpan(sizeof(ulong)), value.FirstFieldDeadlineMs);
                BinaryPrimitives.WriteUInt64LittleEndian(_times.AsSpan(2 * sizeof(ulong)), value.EndMs);
                reply.Payload = _times;
            }
        }
        else if (request.Argument == AbsenceMark.Argument)
        {
            reply.Revision = State.Marks.Of(request.Key);
        }
    }

    private void Query(in Request request, Slot slot, bool notesUses, ref Reply reply)
    {
        ApplyStatus status = State.Calls.Query(
            request.Value, _slots.Of(request.Value, PartitionBy), out ReadOnlySpan<byte> result, ReadMs, notesUses && IsUse(request));
        SetResult(status, result, ref reply);
        DescribeKey(request, slot, ref reply);
        ReleaseScratchOf(result);
    }

    private void DescribeKey(scoped in Request request, Slot slot, ref Reply reply)
    {
        if (State.TryGet(slot, request.Key, out ValueView value))
        {
            reply.Flags = ReplyFlags.Found;
            reply.Revision = value.Revision;
            reply.Number = value.Value.Length + value.Elements;
            reply.TimeToLiveMs = TimeToLive(value.DeadlineMs);
        }
    }

    /// <summary>What is left until a deadline, 0 standing for none. A key that is there though its time has come goes with the next advance.</summary>
    private ulong TimeToLive(ulong deadlineMs) => TimeToLive(deadlineMs, NowMs);

    private static ulong TimeToLive(ulong deadlineMs, ulong nowMs) => deadlineMs == 0 ? 0 : deadlineMs <= nowMs ? 1 : deadlineMs - nowMs;

    /// <summary>A put that was to return the old value does so too when its condition fails (<see cref="RequestFlags.ReturnOld"/>).</summary>
    private static ReadOnlySpan<byte> PayloadOf(ApplyResult result, FaultCode fault, Operation operation, bool returnsOld) => fault switch
    {
        FaultCode.None => operation == Operation.Clear ? result.NextKey : result.Payload,
        FaultCode.ConditionFailed when returnsOld => result.Payload,
        FaultCode.InvalidArgument => result.Payload,
        FaultCode.Overloaded when result.Status == ApplyStatus.Busy => result.Payload,
        _ => Detail(fault),
    };

    /// <summary>What is remembered goes with time.</summary>
    private static uint RetryAfterOf(FaultCode fault) => fault == FaultCode.Overloaded ? 1_000U : 0;

    private static ReplyFlags FlagsOf(in ApplyResult result) =>
        (result.Status == ApplyStatus.SessionsFull ? ReplyFlags.NotKept : ReplyFlags.None)
        | (result.Found ? ReplyFlags.Found : ReplyFlags.None)
        | (result.Created ? ReplyFlags.Created : ReplyFlags.None)
        | (result.More ? ReplyFlags.More : ReplyFlags.None);

    public static FaultCode FaultOf(ApplyStatus status) => status switch
    {
        ApplyStatus.Applied or ApplyStatus.NotFound => FaultCode.None,
        ApplyStatus.ConditionFailed => FaultCode.ConditionFailed,
        ApplyStatus.NotAnInteger => FaultCode.NotAnInteger,
        ApplyStatus.Overflow => FaultCode.Overflow,
        ApplyStatus.ValueTooLarge or ApplyStatus.BatchTooLarge or ApplyStatus.LimitExceeded => FaultCode.ValueTooLarge,
        ApplyStatus.InvalidKey => FaultCode.InvalidKey,
        ApplyStatus.SessionUnknown or ApplyStatus.SequenceClosed => FaultCode.SessionExpired,
        ApplyStatus.TokenMismatch => FaultCode.IdempotencyMismatch,
        ApplyStatus.SessionsFull or ApplyStatus.TransactionOver or ApplyStatus.Busy => FaultCode.Overloaded,
        ApplyStatus.InvalidArgument => FaultCode.InvalidArgument,
        ApplyStatus.WrongType => FaultCode.WrongType,
        ApplyStatus.ReadOnly => FaultCode.ReadOnly,
        ApplyStatus.Loading => FaultCode.Loading,
        _ => throw Invariant.Unreachable("every status of apply has a reply"),
    };

    public static ReadOnlySpan<byte> Detail(FaultCode fault) => fault switch
    {
        FaultCode.ReadOnly => Encoding.UTF8.GetBytes(SiteRole.ReadOnlyDetail),
        FaultCode.Loading => "this cluster is a standby, and is loading data from its primary; retry later"u8,
        FaultCode.ConditionFailed => "the key's revision does not match the condition"u8,
        FaultCode.NotAnInteger => "value is not an integer or out of range"u8,
        FaultCode.WrongType => "the key holds a value of the wrong type for this operation"u8,
        FaultCode.Overflow => "increment or decrement would overflow"u8,
        FaultCode.ValueTooLarge => LimitErrors.StringWouldGrow,
        FaultCode.InvalidKey => "a key must have 1 to 40960 bytes"u8,
        FaultCode.NotFound => "there is no such key"u8,
        FaultCode.SessionExpired => "the client session has expired, or a later write in that session has already completed"u8,
        FaultCode.InvalidArgument => "the command's arguments are invalid"u8,
        FaultCode.IdempotencyMismatch => "the idempotency key was already used for a different request"u8,
        FaultCode.Overloaded =>
            "the partition's storage for detecting duplicate requests (sessions and idempotency keys) is full; retry later"u8,
        _ => default,
    };
}
