using static Holdfast.Transfer.Replay.CommandWords;

namespace Holdfast.Transfer.Replay;

/// <summary>The options of XADD and XTRIM.</summary>
/// <param name="Trim">MAXLEN or MINID with its threshold, as a client may send it; empty if there is none.</param>
/// <param name="Rest">Of XADD: NOMKSTREAM if given, the ID, and the fields.</param>
/// <param name="Mode">ACKED or DELREF, which depend on consumer groups; null for the default.</param>
internal sealed record TrimOptions(byte[][] Trim, byte[][] Rest, string? Mode)
{
    /// <summary>IDMP or IDMPAUTO with its arguments; empty if there is none. REPLAYED follows if the entry has its ID already.</summary>
    public byte[][] Identity { get; init; } = [];
}

/// <summary>Turns the stream commands that a Redis propagates into commands that a cluster takes from a client.</summary>
internal static class ReplicatedStreams
{
    /// <summary>
    /// The commands that do the same; often the command itself. Those for <see cref="StreamEmulation"/> stay as they are.
    /// </summary>
    /// <param name="name">The command's name in capitals.</param>
    /// <param name="words">The command.</param>
    public static IReadOnlyList<byte[][]> Split(string name, byte[][] words) => name switch
    {
        "XADD" or "XTRIM" when words.Length > 3 && OptionsOf(words) is { Mode: null } options =>
            [[words[0], words[1], .. options.Identity, .. options.Trim, .. options.Rest]],
        "XDELEX" when IdsOf(words, 2) is { } ids && ModeOf(words, 2) is null => [[Word("XDEL"), words[1], .. ids]],

        // With a single ID the command is propagated only if that entry was pending.
        "XACKDEL" when IdsOf(words, 3) is [var id] && ModeOf(words, 3) is null =>
            [[Word("XACK"), words[1], words[2], id], [Word("XDEL"), words[1], id]],

        // Redis 7.0 moves the group with each delivery, but not its count of entries read. SETID makes that count unknown, not wrong.
        "XCLAIM" when IsDelivery(words) => [words, [Word("XGROUP"), Word("SETID"), words[1], words[2], words[5]]],
        _ => [words],
    };

    /// <summary>The IDs after <c>IDS count</c>, from a position on; null if the command is malformed.</summary>
    public static byte[][]? IdsOf(byte[][] words, int from) =>
        IndexOf(words, "IDS", from) is > 0 and var at && at + 1 < words.Length
        && Number(words[at + 1]) is > 0 and var count && count <= words.Length - at - 2
            ? words[(at + 2)..(at + 2 + (int)count)]
            : null;

    /// <summary>ACKED or DELREF, from a position on; null for the default.</summary>
    public static string? ModeOf(byte[][] words, int from) =>
        IndexOf(words, "ACKED", from) >= 0 ? "ACKED" : IndexOf(words, "DELREF", from) >= 0 ? "DELREF" : null;

    public static TrimOptions OptionsOf(byte[][] words)
    {
        var options = new List<byte[][]>();
        int at = 2;
        for (int length; (length = LengthOfOption(words, at)) > 0 && at + length <= words.Length; at += length)
        {
            options.Add(words[at..(at + length)]);
        }

        // Redis replaces ~ by = and the exact result, but leaves LIMIT there, which only its replicas accept.
        bool isApproximate = options.Exists(static option => option.Length == 3 && Is(option[1], "~"));
        byte[][] trim =
        [
            .. options.Where(static option => Is(option[0], "MAXLEN") || Is(option[0], "MINID")).SelectMany(static option => option),
            .. options.Where(option => isApproximate && Is(option[0], "LIMIT")).SelectMany(static option => option),
        ];
        byte[][] names = [.. options.Select(static option => option[0])];
        byte[][] identity = options.Find(static option => Is(option[0], "IDMP") || Is(option[0], "IDMPAUTO")) ?? [];
        return new TrimOptions(
            trim, [.. names.Where(static name => Is(name, "NOMKSTREAM")), .. words[at..]], trim.Length > 0 ? ModeOf(names, 0) : null)
        {
            Identity = identity.Length > 0 && at < words.Length && !Is(words[at], "*") ? [.. identity, Word("REPLAYED")] : identity,
        };
    }

    // XCLAIM key group consumer 0 id TIME ms RETRYCOUNT 1 FORCE JUSTID LASTID id
    private static bool IsDelivery(byte[][] words) =>
        words.Length == 14 && Is(words[9], "1") && Is(words[12], "LASTID") && words[5].AsSpan().SequenceEqual(words[13]);

    private static int LengthOfOption(byte[][] words, int at) => at == words.Length ? 0 : Upper(words[at]) switch
    {
        "MAXLEN" or "MINID" => at + 1 < words.Length && words[at + 1] is [(byte)'=' or (byte)'~'] ? 3 : 2,
        "NOMKSTREAM" or "KEEPREF" or "DELREF" or "ACKED" => 1,
        "LIMIT" or "IDMPAUTO" => 2,
        "IDMP" => 3,
        _ => 0,
    };
}
