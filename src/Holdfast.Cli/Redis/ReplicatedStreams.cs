using System.Text;

namespace Holdfast.Cli.Redis;

/// <summary>Turns what a Redis writes to its replicas and append-only files about streams into commands that a cluster takes from a client.</summary>
internal static class ReplicatedStreams
{
    /// <summary>The commands that do the same; often the command itself. What depends on ACKED stays in a command of its own, which a cluster refuses.</summary>
    /// <param name="name">The command's name in capitals.</param>
    /// <param name="words">The command.</param>
    public static IReadOnlyList<IReadOnlyList<byte[]>> Split(string name, IReadOnlyList<byte[]> words) => name switch
    {
        "XADD" or "XTRIM" when words.Count > 3 => SplitTrim(name, words),
        "XDELEX" when IdsOf(words, 2) is { } ids && !Is(words[2], "ACKED") => [[Word("XDEL"), words[1], .. ids]],
        "XACKDEL" when IdsOf(words, 3) is { } ids => [[Word("XACK"), words[1], words[2], .. ids], Is(words[3], "ACKED") ? words : [Word("XDEL"), words[1], .. ids]],

        // Redis 7.0 moves the group with each delivery, but not its count of entries read. SETID makes that count unknown, where it would be wrong for good.
        "XCLAIM" when IsDelivery(words) => [words, [Word("XGROUP"), Word("SETID"), words[1], words[2], words[5]]],
        _ => [words],
    };

    // XCLAIM key group consumer 0 id TIME ms RETRYCOUNT 1 FORCE JUSTID LASTID id
    private static bool IsDelivery(IReadOnlyList<byte[]> words) => words.Count == 14 && Is(words[9], "1") && Is(words[12], "LASTID") && words[5].AsSpan().SequenceEqual(words[13]);

    // [KEEPREF | DELREF | ACKED] IDS count id...
    private static byte[][]? IdsOf(IReadOnlyList<byte[]> words, int from)
    {
        int at = words.Count > from && Is(words[from], "IDS") ? from : from + 1;
        return words.Count > at + 2 && Is(words[at], "IDS") && Is(words[at + 1], $"{words.Count - at - 2}") ? [.. words.Skip(at + 2)] : null;
    }

    private static IReadOnlyList<IReadOnlyList<byte[]>> SplitTrim(string name, IReadOnlyList<byte[]> words)
    {
        var options = new List<byte[][]>();
        int at = 2;
        for (int length; (length = LengthOfOption(words, at)) > 0 && at + length <= words.Count; at += length)
        {
            options.Add([.. words.Skip(at).Take(length)]);
        }

        // Redis replaces ~ by = and the exact result, but leaves LIMIT there, which only its replicas accept.
        bool isExact = options.Exists(static option => option.Length == 3 && Is(option[1], "="));
        byte[][] trim = [.. options.Where(option => Is(option[0], "MAXLEN") || Is(option[0], "MINID") || (Is(option[0], "LIMIT") && !isExact)).SelectMany(static option => option)];
        byte[][] rest = [.. options.Where(static option => Is(option[0], "NOMKSTREAM")).Select(static option => option[0]), .. words.Skip(at)];
        if (trim.Length == 0 || !options.Exists(static option => Is(option[0], "ACKED")))
        {
            return [[words[0], words[1], .. trim, .. rest]];
        }

        return name == "XTRIM" ? [words] : [[words[0], words[1], .. rest], [Word("XTRIM"), words[1], .. trim, Word("ACKED")]];
    }

    private static int LengthOfOption(IReadOnlyList<byte[]> words, int at) => at == words.Count ? 0 : Encoding.ASCII.GetString(words[at]).ToUpperInvariant() switch
    {
        "MAXLEN" or "MINID" => at + 1 < words.Count && words[at + 1] is [(byte)'=' or (byte)'~'] ? 3 : 2,
        "NOMKSTREAM" or "KEEPREF" or "DELREF" or "ACKED" => 1,
        "LIMIT" or "IDMPAUTO" => 2,
        "IDMP" => 3,
        _ => 0,
    };

    private static byte[] Word(string text) => Encoding.ASCII.GetBytes(text);

    private static bool Is(byte[] word, string option) => Ascii.EqualsIgnoreCase(word, option);
}
