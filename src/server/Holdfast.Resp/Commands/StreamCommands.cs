using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Replies;
using Holdfast.Resp.Scripts;
using Holdfast.Resp.Streams;
using Holdfast.Resp.Transactions;

namespace Holdfast.Resp.Commands;

/// <summary>The commands on streams that are more than one call.</summary>
internal static class StreamCommands
{
    private const int MostStreams = 10_000;

    // The overhead of a reply besides entries and names: once per reply, and per stream, including its peek.
    private const int ReplyOverheadBytes = 4096;
    private const int StreamOverheadBytes = 256;

    /// <summary>The room for stream names in a result. Longer names require a batch or several calls.</summary>
    private const int MaxNameBytesOfCall = 8 << 20;

    private const string Syntax = "ERR syntax error";

    /// <summary>XREAD [COUNT count] [BLOCK ms] STREAMS key... id...</summary>
    public static void Read(RespSession session, in RespCommand command) => Read(session, command, hasGroup: false);

    /// <summary>XREADGROUP GROUP group consumer [COUNT count] [BLOCK ms] [CLAIM ms] [NOACK] STREAMS key... id...</summary>
    public static void ReadGroup(RespSession session, in RespCommand command) => Read(session, command, hasGroup: true);

    /// <summary>Whether an XREAD can be one request: it doesn't block, and doesn't read each stream separately.</summary>
    public static bool IsPlainRead(RespSession session, in RespCommand command) => IsPlain(session, command, hasGroup: false);

    /// <summary>Whether an XREADGROUP can be one request, by the same rule.</summary>
    public static bool IsPlainGroupRead(RespSession session, in RespCommand command) => IsPlain(session, command, hasGroup: true);

    private static bool IsPlain(RespSession session, in RespCommand command, bool hasGroup)
    {
        for (int at = 1; at < command.Count && !IsOption(command, at, "streams"u8, arguments: 1); at++)
        {
            if (IsOption(command, at, "block"u8, arguments: 1))
            {
                return false;
            }

            at += IsOption(command, at, "group"u8, arguments: 2) ? 2 : 0;
        }

        return command.Bytes <= MaxNameBytesOfCall && !(session.HasKeysOverPartitions && session.SplitsKeys(isWrite: hasGroup));
    }

    private static void Read(RespSession session, in RespCommand command, bool hasGroup)
    {
        var query = new StreamQuery([], [], Group: null, Consumer: [], Count: 0, StreamReadOptions.None);
        long? milliseconds = null;
        string? error = null;
        for (int at = 1; error is null && query.Keys.Length == 0; at++)
        {
            error = at == command.Count ? Syntax
                : IsOption(command, at, "block"u8, arguments: 1) ? ReadTimeout(session, command[++at], out milliseconds)
                : ReadOption(command, ref at, hasGroup, ref query);
        }

        // A script never blocks.
        milliseconds = session.IsOfScript ? null : milliseconds;
        error ??= hasGroup && query.Group is null ? "ERR Missing GROUP option for XREADGROUP" : null;
        if (error is not null)
        {
            session.Writer.Error(error);
        }
        else if (query.Keys.Length > MostStreams)
        {
            session.RefuseOverLimit("ERR one command can read at most 10,000 streams");
        }
        else if (session.QueuingInto is not null || (milliseconds is null && !session.HasKeysOverPartitions
            && query.Keys.Sum(static key => key.Length) <= MaxNameBytesOfCall))
        {
            ReadInOneCall(session, query);
        }
        else if (MaxBatchBytesOf(query, command) > Limits.MaxBatchBytes)
        {
            session.RefuseOverLimit(Transaction.TooLarge);
        }
        else
        {
            // One stream gets the whole limit. Several share it only after their complete reply has been refused.
            bool isBatch = query.Keys.Length > 1 && !session.SplitsKeys(isWrite: hasGroup);
            int limit = isBatch ? 0 : EntryBytesLimit(session, query);
            session.ReadStreams(limit > 0 ? query.Within(limit, query.Keys.Length) : query, milliseconds, isBatch);
        }
    }

    /// <summary>The byte limit for the entries of a read; 0 if the cluster doesn't support limits for XREAD yet.</summary>
    public static int EntryBytesLimit(RespSession session, StreamQuery query) => query.Group is null && !HasWholeReads(session)
        ? 0
        : EntryBytesLimit(session, query.Keys.Sum(static key => (long)key.Length + StreamOverheadBytes));

    /// <summary>Whether XREAD, XCLAIM and XAUTOCLAIM can carry a byte limit.</summary>
    public static bool HasWholeReads(RespSession session) =>
        session.Server.Cluster.Latest.FeatureLevel?.Active >= FeatureLevels.WholeStreamReads;

    /// <summary>
    /// The byte limit for a call. Without it, an oversized reply would be refused every time, and the consumer could never get past its
    /// backlog. A transaction or script that has exceeded a limit is repeated with half of the reply, which leaves room for its other
    /// commands.
    /// </summary>
    public static int EntryBytesLimit(RespSession session, long nameBytes)
    {
        int reply = ReplyBytesLimit(session.Server.Cluster.Latest);
        return session.QueuingInto is not null || (session.Server.Gate is CopiesGate script && !script.TryReadWholeStreams())
            ? reply / 2
            : (int)Math.Max(reply - nameBytes - ReplyOverheadBytes, 1);
    }

    /// <summary>The largest reply of the smallest node.</summary>
    public static int ReplyBytesLimit(ClusterView cluster) => cluster.ReplyLimit > 0 ? cluster.ReplyLimit : Limits.MaxReplyBytes;

    private static void ReadInOneCall(RespSession session, StreamQuery query)
    {
        int limit = EntryBytesLimit(session, query);
        if (limit > 0 && session.QueuingInto is { } transaction)
        {
            transaction.TakeDelivery(
                ReplyShape.Streams, query.Keys.Length, limit, bytes => query.Within(bytes, streams: 1).ReadAll(query.Count).ToRequest());
            return;
        }

        // A script reads the streams of other nodes one by one, so a stream can't use the shares that others leave.
        int shares = session.Server.Gate is CopiesGate { Run.HalvesStreamReads: false } ? 1 : query.Keys.Length;
        StreamQuery limited = limit > 0 ? query.Within(limit, shares) : query;
        session.Ask(ReplyShape.Streams, limited.ReadAll(query.Count).ToRequest());
    }

    // Each stream takes up to two operations. An operation names its key twice, and repeats the group and the consumer.
    private static long MaxBatchBytesOf(StreamQuery query, in RespCommand command) =>
        (4L * command.Bytes) + (query.Keys.Length * ((4L * Request.HeaderBytes) + (query.Group?.Length ?? 0) + query.Consumer.Length));

    // Moves to the option's last argument; gives an error, or null.
    private static string? ReadOption(in RespCommand command, ref int at, bool hasGroup, ref StreamQuery query)
    {
        if (IsOption(command, at, "count"u8, arguments: 1))
        {
            bool isNumber = IntegerText.TryParse(command[++at], out long count);
            query = query with { Count = Math.Max(count, 0) };
            return isNumber ? null : Encoding.ASCII.GetString(StringCommands.NotAnInteger);
        }

        if (IsOption(command, at, "streams"u8, arguments: 1))
        {
            (int streams, int odd) = Math.DivRem(command.Count - at - 1, 2);
            query = query with { Keys = command.Copy(at + 1, at + 1 + streams), Ids = command.Copy(at + 1 + streams, command.Count) };
            (string name, string ids) = hasGroup ? ("xreadgroup", "ID or '>'") : ("xread", "ID, '+', or '$'");
            return odd != 0 ? $"ERR Unbalanced '{name}' list of streams: for each stream key an {ids} must be specified."
                : null;
        }

        if (IsOption(command, at, "claim"u8, arguments: 1))
        {
            bool isNumber = IntegerText.TryParse(command[++at], out long minIdleMs);
            query = query with { MinIdleMs = minIdleMs };
            return !hasGroup ? "ERR The CLAIM option is only supported by XREADGROUP. You called XREAD instead."
                : !isNumber ? "ERR min-idle-time is not an integer or out of range"
                : minIdleMs < 0 ? "ERR min-idle-time must be a positive integer"
                : null;
        }

        if (IsOption(command, at, "group"u8, arguments: 2))
        {
            query = query with { Group = command[++at].ToArray(), Consumer = command[++at].ToArray() };
            return hasGroup ? null : "ERR The GROUP option is only supported by XREADGROUP. You called XREAD instead.";
        }

        query = query with { Options = StreamReadOptions.NoAck };
        return !IsOption(command, at, "noack"u8, arguments: 0) ? Syntax
            : hasGroup ? null
            : "ERR The NOACK option is only supported by XREADGROUP. You called XREAD instead.";
    }

    private static string? ReadTimeout(RespSession session, ReadOnlySpan<byte> text, out long? milliseconds)
    {
        bool isNumber = IntegerText.TryParse(text, out long given);
        milliseconds = given;
        return !isNumber ? "ERR timeout is not an integer or out of range"
            : given < 0 ? "ERR timeout is negative"
            : given > long.MaxValue - (session.Server.Clock.UnixTimeMicroseconds / 1_000) ? "ERR timeout is out of range"
            : null;
    }

    private static bool IsOption(in RespCommand command, int at, ReadOnlySpan<byte> word, int arguments) =>
        at + arguments < command.Count && Ascii.EqualsIgnoreCase(command[at], word);
}
