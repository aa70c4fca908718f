using static Holdfast.Transfer.Replay.CommandWords;

namespace Holdfast.Transfer.Replay;

/// <summary>Splits commands that are too large for a cluster, or that name a key which it can't have among others.</summary>
internal static class LargeCommands
{
    private const int MaxWords = 2_000;

    /// <summary>A node with little memory buffers only a few MiB of a command.</summary>
    private const long MaxBytes = 1 << 20;

    /// <summary>What a word counts for besides its bytes, so that a part has at most about 8,000 words.</summary>
    private const int ElementOverhead = 128;

    public static IEnumerable<ReplayCommand> Split(ReplayCommand command)
    {
        byte[][] words = command.Words;
        bool isLarge = command.Bytes + ((long)ElementOverhead * words.Length) > MaxBytes;
        IEnumerable<byte[][]>? parts = command.Name switch
        {
            "DEL" or "UNLINK" when isLarge || words.Length > MaxWords || CommandKeys.Of(command).Problem is not null =>
                words.Skip(1).Where(key => new SourceKey(command.Database, key).Problem is null).Select(key => (byte[][])[words[0], key]),
            "MSET" when isLarge || words.Length > MaxWords || CommandKeys.Of(command).Problem is not null =>
                words.Skip(1).Chunk(2).Select(pair => (byte[][])[Word("SET"), .. pair]),
            "JSON.MSET" when isLarge || words.Length > MaxWords || CommandKeys.Of(command).Problem is not null =>
                words.Skip(1).Chunk(3).Select(triplet => (byte[][])[Word("JSON.SET"), .. triplet]),
            _ when !isLarge => null,
            "RPUSH" or "LPUSH" or "RPUSHX" or "LPUSHX" or "SADD" or "SREM" or "HDEL" or "ZREM" or "XDEL" or "PFADD" => Parts(words, 2, 1),
            "XACK" => Parts(words, 3, 1),
            "HSET" or "HMSET" => Parts(words, 2, 2),
            "HPEXPIREAT" or "HPERSIST" => FieldParts(words, 1),
            "HSETEX" => FieldParts(words, 2),
            "ZADD" => Parts(
                words, 2 + words.Skip(2).TakeWhile(word => Upper(word) is "NX" or "XX" or "GT" or "LT" or "CH" or "INCR").Count(), 2),
            _ => null,
        };
        return parts?.Select(part => new ReplayCommand(part, command.Database)) ?? [command];
    }

    // The condition of HSETEX was met for all fields, so it is met for each part.
    private static IEnumerable<byte[][]>? FieldParts(byte[][] words, int wordsPerField) =>
        FieldDeadlines.FieldsOf(words, wordsPerField) is not { } fields ? null : Parts(words[fields], 0, wordsPerField).Select(part =>
            (byte[][])
            [
                .. words[..(fields.Start.Value - 2)], .. words[fields.End..], Word("FIELDS"), Word(part.Length / wordsPerField), .. part,
            ]);

    private static IEnumerable<byte[][]> Parts(byte[][] words, int headWords, int wordsPerElement)
    {
        for (int start = headWords, end = start; start < words.Length; start = end)
        {
            for (long bytes = 0; end < words.Length && (bytes < MaxBytes || (end - start) % wordsPerElement != 0); end++)
            {
                bytes += words[end].Length + ElementOverhead;
            }

            yield return [.. words[..headWords], .. words[start..end]];
        }
    }
}
