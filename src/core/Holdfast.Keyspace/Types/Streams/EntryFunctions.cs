using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>The functions that add, show and remove a stream's entries.</summary>
internal static class EntryFunctions
{
    private static readonly WriteEffort Trimming = new(EstimateTrim);

    public static FunctionImplementation[] All { get; } =
    [
        new(Function.XAdd, Add) { Effort = Trimming },
        new(Function.XRange, static (ref call) => Range(ref call, isReversed: false)),
        new(Function.XRevRange, static (ref call) => Range(ref call, isReversed: true)),
        new(Function.XLen, Length),
        new(Function.XDel, Delete) { Effort = WriteEffort.PerArgument },
        new(Function.XTrim, static (ref call) => Trim(ref call, isStep: false)) { Effort = Trimming },
        new(Function.XTrimStep, static (ref call) => Trim(ref call, isStep: true)) { Effort = Trimming },
        new(Function.XSetId, SetId),
    ];

    private static ApplyStatus Add(ref CallContext call)
    {
        CallKey key = call.NextKey();
        StreamSettings settings = call.NextStreamSettings();
        ProducedMessage message = default;
        ApplyStatus status = ReadAdd(ref call, ref message, out StreamTrim trim, out WantedId wanted, out bool makesStream);
        if (status != ApplyStatus.Applied)
        {
            return status;
        }

        if (!call.TryOpenStream(key, out StreamEdit stream))
        {
            return ApplyStatus.WrongType;
        }

        if (!stream.View.Exists && !makesStream)
        {
            call.Result.Null();
            return ApplyStatus.Applied;
        }

        if (message is { IsGiven: true, IsReplayed: false } && message.FindDuplicate(stream, call.NowMs) is { } original)
        {
            call.Notify(KeyEvent.None);
            call.Result.Id(original);
            return ApplyStatus.Applied;
        }

        StreamItem counters = call.Bugs.ForgetsLastStreamId && stream.View.Length == 0 ? stream.View.Counters with { Id = StreamId.Zero } : stream.View.Counters;
        if (counters.Id.Next is not { } next)
        {
            return call.Refuse("The stream has exhausted the last possible ID, unable to add more items"u8);
        }

        StreamId id = wanted switch
        {
            { Ms: null } => call.NowMs > counters.Id.Ms ? new StreamId(call.NowMs, 0) : next,
            { Ms: { } ms, Sequence: null } => ms == next.Ms ? next : new StreamId(ms, 0),
            { Ms: { } ms, Sequence: { } sequence } => new StreamId(ms, sequence),
        };
        if (id < next)
        {
            return call.Refuse("The ID specified in XADD is equal or smaller than the target stream top item"u8);
        }

        ReadOnlySpan<byte> fields = ReadFields(ref call);
        if (fields.Length > call.MaxValueBytes)
        {
            return ApplyStatus.ValueTooLarge;
        }

        stream.Put(new StreamItem { Part = StreamPart.Entry, Id = id, Fields = fields });
        stream.Put(counters with { Id = id, Count = counters.Count + 1 });
        stream.InitializeIfNew(settings);
        if (message.IsGiven)
        {
            message.Remember(stream, id, call.NowMs);
        }

        trim.Apply(stream, settings, isBounded: !call.Rules.HasAtomicLimits, out _);
        call.Result.Id(id);
        return ApplyStatus.Applied;
    }

    // The options of XTRIM are a subset of XADD's. The call itself reports what is wrong with them.
    private static long EstimateTrim(CallContext call)
    {
        CallKey key = call.NextKey();
        _ = call.NextStreamSettings();
        ProducedMessage message = default;
        _ = ReadAdd(ref call, ref message, out StreamTrim trim, out _, out _);
        return trim.HasStrategy && call.TryOpenStream(key, out StreamEdit stream) && !call.FitsOneSlice(stream)
            ? trim.Estimate(stream.View)
            : 0;
    }

    // Up to the first field.
    private static ApplyStatus ReadAdd(
        ref CallContext call, ref ProducedMessage message, out StreamTrim trim, out WantedId wanted, out bool makesStream)
    {
        (trim, wanted, makesStream) = (default, default, true);
        ApplyStatus status = ApplyStatus.Applied;
        bool hasId = false;
        while (status == ApplyStatus.Applied && !hasId && call.ArgumentsLeft > 0)
        {
            ReadOnlySpan<byte> word = call.Next();
            if ((trim.Read(word, ref call) ?? message.ReadOption(word, ref call)) is { } read)
            {
                status = read;
            }
            else if (word.Is("nomkstream"u8))
            {
                makesStream = false;
            }
            else
            {
                hasId = true;
                status = !WantedId.TryParse(word, out wanted) ? call.RefuseId()
                    : message is { IsGiven: true, IsReplayed: false } && wanted.Ms is not null
                        ? call.Refuse("syntax error, IDMP/IDMPAUTO can be used only with auto-generated IDs"u8)
                    : status;
                message.IdentifyByFields(call);
            }
        }

        status = status == ApplyStatus.Applied ? trim.Check(call, needsStrategy: false) : status;
        return status != ApplyStatus.Applied ? status
            : call.ArgumentsLeft == 0 || call.ArgumentsLeft % 2 != 0 ? call.Refuse("wrong number of arguments for 'xadd' command"u8)
            : wanted is { Ms: 0, Sequence: 0 } ? call.Refuse("The ID specified in XADD must be greater than 0-0"u8)
            : status;
    }

    private static ReadOnlySpan<byte> ReadFields(scoped ref CallContext call)
    {
        int size = 0;
        for (CallContext rest = call; rest.ArgumentsLeft > 0;)
        {
            size += StreamFields.SizeOf(rest.Next());
        }

        Span<byte> fields = call.Scratch(size);
        for (var writer = new ByteWriter(fields); call.ArgumentsLeft > 0;)
        {
            StreamFields.Write(ref writer, call.Next());
        }

        return fields;
    }

    private static ApplyStatus Range(ref CallContext call, bool isReversed)
    {
        CallKey key = call.NextKey();
        ReadOnlySpan<byte> from = call.Next();
        ReadOnlySpan<byte> to = call.Next();
        ApplyStatus status = call.ReadBounds(isReversed ? to : from, isReversed ? from : to, out StreamId first, out StreamId last);
        long count = long.MaxValue;
        while (status == ApplyStatus.Applied && call.ArgumentsLeft > 0)
        {
            status = !call.Next().Is("count"u8) || call.ArgumentsLeft == 0 ? call.RefuseSyntax()
                : DecimalInteger.TryParse(call.Next(), out count) ? status
                : ApplyStatus.NotAnInteger;
        }

        if (status != ApplyStatus.Applied)
        {
            return status;
        }

        if (!call.TryOpenStream(key, out StreamEdit stream))
        {
            return ApplyStatus.WrongType;
        }

        if (count <= 0 && stream.View.Exists)
        {
            call.Result.NullArray();
            return status;
        }

        ItemRange range = stream.View.Entries(first, last);
        count = Math.Clamp(count, 0, range.Count);
        call.WriteEntries(stream.View, isReversed ? range with { Start = range.End - count } : range.Take(count), isReversed);
        return call.EndReading();
    }

    private static ApplyStatus Length(ref CallContext call)
    {
        if (!call.TryOpenStream(call.NextKey(), out StreamEdit stream))
        {
            return ApplyStatus.WrongType;
        }

        call.Result.Integer(stream.View.Length);
        return ApplyStatus.Applied;
    }

    private static ApplyStatus Delete(ref CallContext call)
    {
        if (!call.TryOpenStream(call.NextKey(), out StreamEdit stream))
        {
            return ApplyStatus.WrongType;
        }

        if (stream.View.Exists && !call.HasIdsLeft())
        {
            return call.RefuseId();
        }

        StreamItem counters = stream.View.Counters;
        StreamId highest = counters.MaxDeletedId;
        int deleted = 0;
        while (call.ArgumentsLeft > 0)
        {
            if (StreamCalls.TryParseId(call.Next(), out StreamId id) && stream.Take(new StreamItem { Part = StreamPart.Entry, Id = id }))
            {
                deleted++;
                highest = id > highest ? id : highest;
            }
        }

        if (highest != counters.MaxDeletedId)
        {
            stream.Put(counters with { MaxDeletedId = highest });
        }

        call.Result.Integer(deleted);
        return ApplyStatus.Applied;
    }

    private static ApplyStatus Trim(ref CallContext call, bool isStep)
    {
        CallKey key = call.NextKey();
        StreamSettings settings = call.NextStreamSettings();
        StreamTrim trim = default;
        ApplyStatus status = ApplyStatus.Applied;
        while (status == ApplyStatus.Applied && call.ArgumentsLeft > 0)
        {
            status = trim.Read(call.Next(), ref call) ?? call.RefuseSyntax();
        }

        status = status == ApplyStatus.Applied ? trim.Check(call, needsStrategy: true) : status;
        if (status != ApplyStatus.Applied)
        {
            return status;
        }

        if (!call.TryOpenStream(key, out StreamEdit stream))
        {
            return ApplyStatus.WrongType;
        }

        long removed = trim.Apply(stream, settings, isBounded: !call.Rules.HasAtomicLimits, out bool hasMore);
        call.Result.Integer(isStep && hasMore ? -removed : removed);
        return status;
    }

    private static ApplyStatus SetId(ref CallContext call)
    {
        CallKey key = call.NextKey();
        ApplyStatus status = ReadSetId(ref call, out StreamId id, out long added, out StreamId deleted);
        if (status != ApplyStatus.Applied)
        {
            return status;
        }

        if (!call.TryOpenStream(key, out StreamEdit stream))
        {
            return ApplyStatus.WrongType;
        }

        StreamView view = stream.View;
        status = !view.Exists ? call.RefuseAbsentKey()
            : call.Rules.HasStreamSettings && id < view.Counters.MaxDeletedId
                ? call.Refuse("The ID specified in XSETID is smaller than current max_deleted_entry_id"u8)
            : view.EntriesAfter(id).Count > 0 ? call.Refuse("The ID specified in XSETID is smaller than the target stream top item"u8)
            : added >= 0 && added < view.Length ? call.Refuse("The entries_added specified in XSETID is smaller than the target stream length"u8)
            : status;
        if (status == ApplyStatus.Applied)
        {
            StreamItem counters = view.Counters;
            stream.Put(counters with { Id = id, Count = added < 0 ? counters.Count : added, MaxDeletedId = deleted == StreamId.Zero ? counters.MaxDeletedId : deleted });
            call.Result.Ok();
        }

        return status;
    }

    private static ApplyStatus ReadSetId(ref CallContext call, out StreamId id, out long added, out StreamId deleted)
    {
        (added, deleted) = (-1, StreamId.Zero);
        ApplyStatus status = StreamCalls.TryParseId(call.Next(), out id) ? ApplyStatus.Applied : call.RefuseId();
        while (status == ApplyStatus.Applied && call.ArgumentsLeft > 0)
        {
            ReadOnlySpan<byte> word = call.Next();
            if (word.Is("entriesadded"u8) && call.ArgumentsLeft > 0)
            {
                status = !DecimalInteger.TryParse(call.Next(), out added) ? ApplyStatus.NotAnInteger : added < 0 ? call.Refuse("entries_added must be positive"u8) : status;
            }
            else if (word.Is("maxdeletedid"u8) && call.ArgumentsLeft > 0)
            {
                status = !StreamCalls.TryParseId(call.Next(), out deleted) ? call.RefuseId()
                    : id < deleted ? call.Refuse("The ID specified in XSETID is smaller than the provided max_deleted_entry_id"u8)
                    : status;
            }
            else
            {
                status = call.RefuseSyntax();
            }
        }

        return status;
    }

    /// <summary>The ID that XADD asks for; a half that is null stood as <c>*</c>.</summary>
    private readonly record struct WantedId(ulong? Ms, ulong? Sequence)
    {
        public static bool TryParse(ReadOnlySpan<byte> text, out WantedId wanted)
        {
            bool hasSequence = !text.EndsWith("-*"u8) || text.Count((byte)'-') > 1;
            bool isId = StreamCalls.TryParseId(hasSequence ? text : text[..^2], out StreamId id);
            wanted = isId ? new WantedId(id.Ms, hasSequence ? id.Sequence : null) : default;
            return isId || text is [(byte)'*'];
        }
    }
}
