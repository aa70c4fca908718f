using static Holdfast.Transfer.Replay.CommandWords;

namespace Holdfast.Transfer.Replay;

/// <summary>Turns the stream commands that a Redis propagates into commands that a cluster takes from a client.</summary>
internal static class ReplicatedStreams
{
    /// <summary>The commands that do the same; often the command itself.</summary>
    /// <param name="name">The command's name in capitals.</param>
    /// <param name="words">The command.</param>
    public static IReadOnlyList<byte[][]> Split(string name, byte[][] words) => name switch
    {
        "XADD" or "XTRIM" when words.Length > 3 => [WithClientOptions(words)],

        // Redis 7.0 moves the group with each delivery, but not its count of entries read. SETID makes that count unknown, not wrong.
        "XCLAIM" when IsDelivery(words) => [words, [Word("XGROUP"), Word("SETID"), words[1], words[2], words[5]]],
        _ => [words],
    };

    private static byte[][] WithClientOptions(byte[][] words)
    {
        var options = new List<byte[][]>();
        int at = 2;
        for (int length; (length = LengthOfOption(words, at)) > 0 && at + length <= words.Length; at += length)
        {
            options.Add(words[at..(at + length)]);
        }

        // Redis replaces ~ by = and the exact result, but leaves LIMIT there, which only its replicas accept.
        bool isApproximate = options.Exists(static option => option.Length == 3 && Is(option[1], "~"));
        options.RemoveAll(option => !isApproximate && Is(option[0], "LIMIT"));

        // REPLAYED lets an idempotent entry keep the ID that it has.
        bool hasId = at < words.Length && !Is(words[at], "*");
        return
        [
            words[0], words[1],
            .. options.SelectMany(option => hasId && Upper(option[0]) is "IDMP" or "IDMPAUTO" ? [.. option, Word("REPLAYED")] : option),
            .. words[at..],
        ];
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
