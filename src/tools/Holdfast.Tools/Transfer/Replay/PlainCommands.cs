using static Holdfast.Transfer.Replay.CommandWords;

namespace Holdfast.Transfer.Replay;

/// <summary>
/// Reduces propagated commands to plain writes, which can be split, and which also apply to a key that was skipped. A server propagates
/// only commands that changed something, so their conditions were met and can be dropped.
/// </summary>
internal static class PlainCommands
{
    /// <summary>The commands that do the same; often the command itself.</summary>
    public static IReadOnlyList<byte[][]> Split(string name, byte[][] words)
    {
        switch (name)
        {
            case "SET" when words.Length > 3:
                return [[.. words[..3], .. ExpiryOptions(words, 3)]];
            case "DELEX" or "DELIFEQ" when words.Length > 1:
                return [[Word("DEL"), words[1]]];
            case "MSETNX":
                return [[Word("MSET"), .. words[1..]]];
            case "MSETEX" when words.Length > 3 && Number(words[1]) is > 0 and var keys && keys <= (words.Length - 2) / 2:
                int end = 2 + (2 * (int)keys);
                byte[][] expiry = [.. ExpiryOptions(words, end)];
                return [.. words[2..end].Chunk(2).Select(pair => (byte[][])[Word("SET"), .. pair, .. expiry])];
            case "HGETDEL" when FieldDeadlines.FieldsOf(words, wordsPerField: 1) is { } fields:
                return [[Word("HDEL"), words[1], .. words[fields]]];
            case "JSON.SET":
                return [ReplicatedDocuments.WithoutFloatType(words)];
            case "RESTORE-ASKING":
                return [[Word("RESTORE"), .. words[1..]]];
            default:
                return ReplicatedStreams.Split(name, words);
        }
    }

    private static bool IsExpiryOption(byte[] word) => Is(word, "EX") || Is(word, "PX") || Is(word, "EXAT") || Is(word, "PXAT");

    private static IEnumerable<byte[]> ExpiryOptions(byte[][] words, int from)
    {
        for (int i = from; i < words.Length; i++)
        {
            if (Is(words[i], "KEEPTTL"))
            {
                yield return words[i];
            }
            else if (i + 1 < words.Length && IsExpiryOption(words[i]))
            {
                yield return words[i];
                yield return words[++i];
            }
            else if (words[i].Length > 2 && (words[i][0] | 0x20) == 'i' && (words[i][1] | 0x20) == 'f')
            {
                // A condition with its value, which may read like an option.
                i++;
            }
        }
    }
}
