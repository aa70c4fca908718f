using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>What all functions on streams read from their calls, and write to their results.</summary>
internal static class StreamCalls
{
    /// <summary>How many changes of a tree it takes to deliver an entry, for <see cref="WriteEffort"/>.</summary>
    public const int ChangesPerDelivery = 4;

    // Of an ID or a name, as much as Redis reads or shows.
    private const int LongestId = 127;
    private const int LongestShown = 4096;

    /// <summary>As <see cref="CallContext.TryOpenList"/>, a stream.</summary>
    public static bool TryOpenStream(this in CallContext call, in CallKey key, out StreamEdit stream) => call.TryOpen(key, KeyType.Stream, out stream);

    public static bool Is(this ReadOnlySpan<byte> argument, ReadOnlySpan<byte> word) => Ascii.EqualsIgnoreCase(argument, word);

    public static bool TryParseId(ReadOnlySpan<byte> text, out StreamId id, ulong missingSequence = 0) =>
        StreamId.TryParse(text, out id, missingSequence) && text.Length <= LongestId;

    /// <summary>As <see cref="TryParseId"/>, also <c>-</c> and <c>+</c>.</summary>
    public static bool TryParseIdOrEnd(ReadOnlySpan<byte> text, out StreamId id, ulong missingSequence = 0)
    {
        id = text is [(byte)'+'] ? StreamId.Max : StreamId.Zero;
        return text is [(byte)'+' or (byte)'-'] || TryParseId(text, out id, missingSequence);
    }

    /// <summary>Reads where a range begins or ends; after <c>(</c> the ID itself is left out.</summary>
    public static ApplyStatus ReadBound(this in CallContext call, ReadOnlySpan<byte> text, bool isEnd, out StreamId bound)
    {
        ulong missingSequence = isEnd ? ulong.MaxValue : 0;
        if (text is not [(byte)'(', _, ..])
        {
            return TryParseIdOrEnd(text, out bound, missingSequence) ? ApplyStatus.Applied : call.RefuseId();
        }

        if (!TryParseId(text[1..], out bound, missingSequence))
        {
            return call.RefuseId();
        }

        StreamId? inner = isEnd ? bound.Previous : bound.Next;
        bound = inner ?? default;
        return inner is not null ? ApplyStatus.Applied : call.Refuse(isEnd ? "invalid end ID for the interval"u8 : "invalid start ID for the interval"u8);
    }

    /// <summary>Reads where a range begins and ends.</summary>
    public static ApplyStatus ReadBounds(this in CallContext call, ReadOnlySpan<byte> start, ReadOnlySpan<byte> end, out StreamId first, out StreamId last)
    {
        last = default;
        ApplyStatus status = call.ReadBound(start, isEnd: false, out first);
        return status == ApplyStatus.Applied ? call.ReadBound(end, isEnd: true, out last) : status;
    }

    /// <summary>Whether all arguments that are left are IDs.</summary>
    public static bool HasIdsLeft(this in CallContext call)
    {
        CallContext rest = call;
        while (rest.ArgumentsLeft > 0)
        {
            if (!TryParseId(rest.Next(), out _))
            {
                return false;
            }
        }

        return true;
    }

    public static ApplyStatus RefuseId(this in CallContext call) => call.Refuse("Invalid stream ID specified as stream command argument"u8);

    public static ApplyStatus RefuseAbsentKey(this in CallContext call) => call.Refuse("no such key"u8);

    public static ApplyStatus RefuseLongName(this in CallContext call) => call.Refuse(StoredErrors.NameTooLong);

    public static ApplyStatus RefuseSubcommand(this in CallContext call, ReadOnlySpan<byte> command, ReadOnlySpan<byte> subcommand) =>
        call.Refuse([.. "unknown subcommand or wrong number of arguments for '"u8, .. subcommand, .. "'. Try "u8, .. command, .. " HELP."u8]);

    /// <summary>Ends a function on a stream that exists without the group.</summary>
    public static ApplyStatus RefuseGroup(this in CallContext call, in CallKey key, ReadOnlySpan<byte> group) =>
        call.Refuse([.. "NOGROUP No such consumer group '"u8, .. Shorten(group), .. "' for key name '"u8, .. KeyDatabase.NameOf(key.Key), .. "'"u8]);

    /// <summary>Ends a function that finds no such stream or group.</summary>
    public static ApplyStatus RefuseKeyOrGroup(this in CallContext call, in CallKey key, ReadOnlySpan<byte> group, ReadOnlySpan<byte> more = default) =>
        call.Refuse([.. "NOGROUP No such key '"u8, .. KeyDatabase.NameOf(key.Key), .. "' or consumer group '"u8, .. Shorten(group), .. "'"u8, .. more]);

    /// <summary>As much of an argument as an error shows.</summary>
    public static ReadOnlySpan<byte> Shorten(ReadOnlySpan<byte> argument) => argument[..Math.Min(argument.Length, LongestShown)];

    /// <summary>How long ago a time was; zero for one that is still to come.</summary>
    public static long IdleSince(this in CallContext call, ulong timeMs) => (long)(call.NowMs - Math.Min(timeMs, call.NowMs));

    /// <summary>One more delivery. XNACK FATAL sets the highest count, which must stay.</summary>
    public static long CountDelivery(this in CallContext call, long deliveries) =>
        deliveries == long.MaxValue && call.Rules.FollowsRedis8 ? deliveries : deliveries + 1;

    public static void Id(this ResultWriter result, StreamId id) => result.Bytes(id.Format(stackalloc byte[StreamId.MaxTextBytes]));

    /// <summary>Writes an entry: its ID, and its fields and values.</summary>
    /// <remarks>If <paramref name="parts"/> is above two, the caller writes the remaining parts.</remarks>
    public static void Entry(this ResultWriter result, scoped in StreamItem entry, int parts = 2)
    {
        result.Array(parts);
        result.Id(entry.Id);
        result.Array(StreamFields.Count(entry.Fields));
        for (var fields = new StreamFields(entry.Fields); fields.TryRead(out ReadOnlySpan<byte> text);)
        {
            result.Bytes(text);
        }
    }

    /// <summary>Writes an array of entries, and stops once the result is too long.</summary>
    public static void WriteEntries(this in CallContext call, StreamView stream, ItemRange range, bool isReversed = false)
    {
        call.Result.Array((int)Math.Min(range.Count, int.MaxValue));
        for (StreamCursor entries = stream.In(range, isReversed); !call.HasLongResult && entries.MoveNext();)
        {
            if (call.AdmitsElement(entries.Current.Fields))
            {
                call.Result.Entry(entries.Current);
            }
        }
    }
}
