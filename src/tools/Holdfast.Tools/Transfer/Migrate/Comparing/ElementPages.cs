using System.Globalization;
using System.Text;
using Holdfast.Redis;
using Holdfast.RedisClient;
using Holdfast.Transfer.Formatting;

namespace Holdfast.Transfer.Migrate.Comparing;

/// <summary>
/// Reads lists, sets, hashes and sorted sets of the old server in pages, and asks the cluster for the same elements. Where both have as many, and the
/// cluster has all of the old server's, they are the same, in whatever order they are kept.
/// </summary>
internal static class ElementPages
{
    /// <summary>About how many elements a page has.</summary>
    public const int Elements = 1000;

    /// <summary>Where the first page begins, and what follows the last one.</summary>
    public const string Ends = "0";

    /// <summary>Asks for a page.</summary>
    public static void AddPage(RedisLink there, string type, byte[] key, string cursor, int count)
    {
        if (type == "list")
        {
            long from = long.Parse(cursor, CultureInfo.InvariantCulture);
            there.Add("LRANGE", key, from, from + count - 1);
        }
        else
        {
            there.Add(type switch { "set" => "SSCAN", "hash" => "HSCAN", _ => "ZSCAN" }, key, cursor, "COUNT", count);
        }
    }

    /// <summary>A page's elements, and the cursor of the next.</summary>
    public static (IReadOnlyList<RedisReply> Elements, string Next) Read(string type, string cursor, int count, RedisReply page)
    {
        if (type != "list")
        {
            return (page.Items[1].Items, page.Items[0].Text!);
        }

        long next = long.Parse(cursor, CultureInfo.InvariantCulture) + page.Items.Count;
        return (page.Items, page.Items.Count < count ? Ends : next.ToString(CultureInfo.InvariantCulture));
    }

    /// <summary>Asks the cluster for the elements of a page that has some.</summary>
    public static void AddQuestion(RedisLink here, string type, byte[] key, string cursor, IReadOnlyList<RedisReply> elements)
    {
        if (type == "list")
        {
            long from = long.Parse(cursor, CultureInfo.InvariantCulture);
            here.Add("LRANGE", key, from, from + elements.Count - 1);
            return;
        }

        int step = StepOf(type);
        var words = new RedisWord[2 + (elements.Count / step)];
        words[0] = type switch { "set" => "SMISMEMBER", "hash" => "HMGET", _ => "ZMSCORE" };
        words[1] = key;
        for (int i = 2; i < words.Length; i++)
        {
            words[i] = elements[(i - 2) * step].Bytes!;
        }

        here.Add(words);
    }

    /// <summary>How the cluster's elements differ; null when they don't.</summary>
    public static string? Compare(string type, string cursor, IReadOnlyList<RedisReply> there, RedisReply here)
    {
        int step = StepOf(type);
        for (int i = 0; i * step < there.Count; i++)
        {
            RedisReply name = there[i * step];
            RedisReply? found = i < here.Items.Count ? here.Items[i] : null;
            string? how = type switch
            {
                "list" => found is null || !found.Bytes.AsSpan().SequenceEqual(name.Bytes)
                    ? $"element {long.Parse(cursor, CultureInfo.InvariantCulture) + i} differs" : null,
                "set" => found?.Text == "1" ? null : $"{Quoted(name)} is missing in the cluster",
                _ when found is null or { IsNull: true } => $"{Quoted(name)} is missing in the cluster",
                "hash" => found.Bytes.AsSpan().SequenceEqual(there[(i * step) + 1].Bytes) ? null
                    : $"the field {Quoted(name)} has a different value",
                _ => ScoreOf(found).Equals(ScoreOf(there[(i * step) + 1])) ? null
                    : $"{Quoted(name)} has the score {there[(i * step) + 1].Text} on the old server, {found.Text} in the cluster",
            };
            if (how is not null)
            {
                return how;
            }
        }

        return null;
    }

    /// <summary>A number for the elements of a page.</summary>
    public static int NumberOf(IReadOnlyList<RedisReply> elements)
    {
        var hash = default(HashCode);
        foreach (RedisReply element in elements)
        {
            hash.AddBytes(element.Bytes);
        }

        return hash.ToHashCode();
    }

    // Hashes and sorted sets have two words for each element.
    private static int StepOf(string type) => type is "hash" or "zset" ? 2 : 1;

    private static string Quoted(RedisReply name) => PlainText.Quoted(Encoding.UTF8.GetString(name.Bytes!));

    // Versions write the same number with more or fewer digits.
    private static double ScoreOf(RedisReply score) => score.Text switch
    {
        "inf" => double.PositiveInfinity,
        "-inf" => double.NegativeInfinity,
        { } digits => double.Parse(digits, CultureInfo.InvariantCulture) + 0.0,
        null => double.NaN,
    };
}
