using System.Globalization;
using System.Text;
using Holdfast.Cli.Redis;

namespace Holdfast.Cli.Migrate.Following;

/// <summary>
/// Says what commands of later versions of Redis did in words that a cluster knows. A server sends its replicas only what has changed something, so a condition was met, and
/// can be left out.
/// </summary>
internal static class NewerCommands
{
    /// <summary>The commands that do the same; often the command itself.</summary>
    public static IReadOnlyList<IReadOnlyList<byte[]>> Split(IReadOnlyList<byte[]> words)
    {
        string name = Encoding.ASCII.GetString(words[0]).ToUpperInvariant();
        switch (name)
        {
            case "SET" when words.Count > 3:
                return [[.. words.Take(3), .. Lasting(words, 3)]];
            case "DELEX" when words.Count > 1:
                return [["DEL"u8.ToArray(), words[1]]];
            case "MSETEX" when words.Count > 3 && int.TryParse(words[1], CultureInfo.InvariantCulture, out int keys) && keys > 0 && words.Count >= 2 + (2L * keys):
                byte[][] lasting = [.. Lasting(words, 2 + (2 * keys))];
                return [.. words.Skip(2).Take(2 * keys).Chunk(2).Select(pair => (IReadOnlyList<byte[]>)["SET"u8.ToArray(), .. pair, .. lasting])];
            case "HSETEX" when words.Count > 5:
                // Fields don't expire by themselves in a cluster.
                int fields = words.Index().First(word => word.Index > 1 && (word.Index == words.Count - 1 || Is(word.Item, "FIELDS"))).Index;
                return [["HSET"u8.ToArray(), words[1], .. words.Skip(fields + 2)]];
            case "HGETDEL" when words.Count > 4:
                return [["HDEL"u8.ToArray(), words[1], .. words.Skip(4)]];
            default:
                return ReplicatedStreams.Split(name, words);
        }
    }

    /// <summary>The options from there on that say how long a key lives.</summary>
    private static IEnumerable<byte[]> Lasting(IReadOnlyList<byte[]> words, int from)
    {
        for (int i = from; i < words.Count; i++)
        {
            if (Is(words[i], "KEEPTTL"))
            {
                yield return words[i];
            }
            else if (i + 1 < words.Count && (Is(words[i], "EX") || Is(words[i], "PX") || Is(words[i], "EXAT") || Is(words[i], "PXAT")))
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

    private static bool Is(byte[] word, string option) => Ascii.EqualsIgnoreCase(word, option);
}
