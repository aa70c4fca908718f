using System.Globalization;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Redis;
using Holdfast.Transfer.Replay;

namespace Holdfast.Transfer.Migrate.Comparing;

/// <summary>
/// Compares keys by what they hold, whatever form each side keeps it in. It asks both for many keys at once, but never for more than some MiB, so that
/// neither has to keep long replies.
/// </summary>
/// <param name="pair">The two.</param>
/// <param name="tellsMoments">Whether the old server says when a key expires; before Redis 7 it only says how long it has left.</param>
/// <param name="later">How much later keys expire here: a cluster that follows a Redis is told by it what has expired.</param>
/// <param name="clock">The time.</param>
internal sealed class KeyComparer(ServerPair pair, bool tellsMoments, TimeSpan later, TimeProvider clock)
{
    /// <summary>Clocks are apart, and some servers only say how long a key has left.</summary>
    private static readonly TimeSpan DeadlineTolerance = TimeSpan.FromSeconds(5);

    /// <summary>About what replies to one side's questions may take.</summary>
    private const long BatchBytes = 2 << 20;

    /// <summary>What an element counts for, since nobody says how long it is.</summary>
    private const long ElementBytes = 200;

    private readonly PostponedDeadlines _later = new((long)later.TotalMilliseconds);

    /// <summary>Those of the keys that differ.</summary>
    public async Task<IReadOnlyList<Difference>> CompareAsync(int database, IReadOnlyList<byte[]> keys, CancellationToken cancellationToken)
    {
        await pair.SelectAsync(database, cancellationToken);
        var found = new List<Difference>();
        void Differs(KeyMetadata key, DifferenceKind kind, string how, int there = 0) => found.Add(new Difference(database, key.Key, kind, how, there));

        var alike = new List<KeyMetadata>();
        foreach (KeyMetadata key in await LookAsync(keys, Differs, cancellationToken))
        {
            if (key.Type == "none")
            {
                // The old server may delete it only some time after it has expired.
                if (key.Here != KeyMetadata.Absent && (key.Here < 0 || key.Here > clock.GetUtcNow().ToUnixTimeMilliseconds()))
                {
                    Differs(key, DifferenceKind.MissingThere, "");
                }
            }
            else if (key.Here == KeyMetadata.Absent)
            {
                Differs(key, DifferenceKind.MissingHere, KeyTypeNames.Find(key.Type) is null
                    ? $"Holdfast does not support the type {key.Type}" : "");
            }
            else if (KeyTypeNames.Find(key.Type) is null)
            {
                Differs(key, DifferenceKind.Type, $"a {key.Type} on the old server");
            }
            else if (DescribeDeadlines(key.There, key.Here) is { } how)
            {
                Differs(key, DifferenceKind.Deadline, how);
            }
            else if (!key.IsDocument && TypeTable.Find(key.Type)?.LengthCommand is null)
            {
                Differs(key, DifferenceKind.Unseen, $"values of the type {key.Type} can't be compared");
            }
            else
            {
                alike.Add(key);
            }
        }

        await MeasureAsync(alike, cancellationToken);
        foreach (List<KeyMetadata> some in Batches(alike))
        {
            await CompareStringsAsync([.. some.Where(key => key.Type == "string")], Differs, cancellationToken);
            await CompareElementsAsync([.. some.Where(key => key.Type != "string" && !key.IsDocument)], Differs, cancellationToken);
            await new DocumentComparer(pair, Differs).CompareAsync([.. some.Where(key => key.IsDocument)], cancellationToken);
        }

        return found;
    }

    /// <summary>How two deadlines differ, of which a negative one means never; null if they count as equal.</summary>
    public static string? DescribeDeadlines(long there, long here) =>
        (there < 0) != (here < 0) || Math.Abs(there - here) > DeadlineTolerance.TotalMilliseconds
            ? $"{Moment(there)} on the old server, {Moment(here)} in the cluster"
            : null;

    private static string Moment(long deadline) =>
        deadline < 0 ? "never expires"
        : deadline > DateTimeOffset.MaxValue.ToUnixTimeMilliseconds() ? "expires after the year 9999"
        : string.Create(CultureInfo.InvariantCulture, $"expires {DateTimeOffset.FromUnixTimeMilliseconds(deadline):yyyy-MM-dd HH:mm:ss}");

    private static IEnumerable<List<KeyMetadata>> Batches(List<KeyMetadata> keys)
    {
        var some = new List<KeyMetadata>();
        long bytes = 0;
        foreach (KeyMetadata key in keys)
        {
            long more = key.Type == "string" || key.IsDocument ? key.Length : Math.Min(key.Length, ElementPages.Elements) * ElementBytes;
            if (some.Count > 0 && bytes + more > BatchBytes)
            {
                yield return some;
                (some, bytes) = ([], 0);
            }

            some.Add(key);
            bytes += more;
        }

        if (some.Count > 0)
        {
            yield return some;
        }
    }

    private async Task<List<KeyMetadata>> LookAsync(IReadOnlyList<byte[]> keys, Action<KeyMetadata, DifferenceKind, string, int> differs, CancellationToken cancellationToken)
    {
        if (!tellsMoments)
        {
            pair.There.Add("TIME");
        }

        foreach (byte[] key in keys)
        {
            pair.There.Add("TYPE", key);
            pair.There.Add(tellsMoments ? "PEXPIRETIME" : "PTTL", key);
            pair.Here.Add("PEXPIRETIME", key);
        }

        await Task.WhenAll(pair.There.SendAsync(cancellationToken), pair.Here.SendAsync(cancellationToken));
        long now = tellsMoments ? 0 : (await pair.There.ReadAsync(cancellationToken)).OrThrow().Items is [{ } seconds, { } micros] ? (seconds.Number * 1000) + (micros.Number / 1000) : 0;
        var looks = new List<KeyMetadata>(keys.Count);
        foreach (byte[] key in keys)
        {
            RedisReply type = await pair.There.ReadAsync(cancellationToken);
            RedisReply there = await pair.There.ReadAsync(cancellationToken);
            RedisReply here = await pair.Here.ReadAsync(cancellationToken);
            if (new[] { type, there, here }.FirstOrDefault(reply => reply.IsError) is { } refusal)
            {
                differs(new KeyMetadata(key, "", 0, 0), DifferenceKind.Unseen, refusal.Text!, 0);
            }
            else
            {
                looks.Add(new KeyMetadata(key, type.Text!, there.Number < 0 ? there.Number : now + there.Number, _later.MoveBack(here.Number)));
            }
        }

        return looks;
    }

    private async Task MeasureAsync(List<KeyMetadata> keys, CancellationToken cancellationToken)
    {
        foreach (KeyMetadata key in keys)
        {
            pair.There.Add(key.IsDocument ? ["JSON.DEBUG", "MEMORY", key.Key] : [TypeTable.Find(key.Type)!.LengthCommand!, key.Key]);
        }

        await pair.There.SendAsync(cancellationToken);
        foreach (KeyMetadata key in keys)
        {
            // What has another type by now is told when its value is read.
            RedisReply length = await pair.There.ReadAsync(cancellationToken);
            key.Length = length.IsError ? 0 : length.Number;
        }
    }

    private async Task CompareStringsAsync(KeyMetadata[] keys, Action<KeyMetadata, DifferenceKind, string, int> differs, CancellationToken cancellationToken)
    {
        if (keys.Length == 0)
        {
            return;
        }

        foreach (KeyMetadata key in keys)
        {
            pair.There.Add("GET", key.Key);
        }

        pair.Here.Add(["MGET", .. keys.Select(key => (RedisWord)key.Key)]);
        await Task.WhenAll(pair.There.SendAsync(cancellationToken), pair.Here.SendAsync(cancellationToken));
        RedisReply all = await pair.Here.ReadAsync(cancellationToken);
        for (int i = 0; i < keys.Length; i++)
        {
            RedisReply there = await pair.There.ReadAsync(cancellationToken);
            if (all.IsError || there.IsError)
            {
                differs(keys[i], DifferenceKind.Unseen, all.IsError ? all.Text! : there.Text!, 0);
            }
            else if (there.IsNull != all.Items[i].IsNull)
            {
                differs(keys[i], DifferenceKind.Type, "a string on the old server, another type in the cluster", 0);
            }
            else if (StringValues.Compare(there.Bytes, all.Items[i].Bytes) is { } how)
            {
                var hash = default(HashCode);
                hash.AddBytes(there.Bytes);
                differs(keys[i], DifferenceKind.Value, how, hash.ToHashCode());
            }
        }
    }

    private async Task CompareElementsAsync(KeyMetadata[] keys, Action<KeyMetadata, DifferenceKind, string, int> differs, CancellationToken cancellationToken)
    {
        foreach (KeyMetadata key in keys)
        {
            pair.Here.Add(TypeTable.Find(key.Type)!.LengthCommand!, key.Key);
        }

        await pair.Here.SendAsync(cancellationToken);
        var pages = new List<(KeyMetadata Key, string Cursor)>();
        var streams = new List<KeyMetadata>();
        foreach (KeyMetadata key in keys)
        {
            RedisReply length = await pair.Here.ReadAsync(cancellationToken);
            if (length.IsError)
            {
                bool isOther = length.Text!.StartsWith("WRONGTYPE", StringComparison.Ordinal);
                differs(key, isOther ? DifferenceKind.Type : DifferenceKind.Unseen, isOther
                    ? $"a {key.Type} on the old server, another type in the cluster" : length.Text!, 0);
            }
            else if (length.Number != key.Length)
            {
                differs(key, DifferenceKind.Value,
                    $"{Plural.Grouped(key.Length, "element")} on the old server, {length.Number:N0} in the cluster",
                key.Length.GetHashCode());
            }
            else if (key.Type == "stream")
            {
                streams.Add(key);
            }
            else
            {
                pages.Add((key, ElementPages.Ends));
            }
        }

        await new StreamComparer(pair, _later.ByMs > 0, differs).CompareAsync(streams, cancellationToken);

        // The first pages of all keys, then the second ones of those that are longer, and so on.
        while (pages.Count > 0)
        {
            pages = await ComparePagesAsync(pages, differs, cancellationToken);
        }
    }

    private async Task<List<(KeyMetadata Key, string Cursor)>> ComparePagesAsync(
        List<(KeyMetadata Key, string Cursor)> pages, Action<KeyMetadata, DifferenceKind, string, int> differs, CancellationToken cancellationToken)
    {
        var more = new List<(KeyMetadata Key, string Cursor)>();
        void OnError(KeyMetadata key, string cursor, string error)
        {
            // A node with little memory refuses a page of long elements.
            if (key.PageElements > 1 && LimitErrors.IsRedisLimit(error))
            {
                key.PageElements /= 10;
                more.Add((key, cursor));
            }
            else
            {
                differs(key, DifferenceKind.Unseen, error, 0);
            }
        }

        foreach ((KeyMetadata key, string cursor) in pages)
        {
            ElementPages.AddPage(pair.There, key.Type, key.Key, cursor, key.PageElements);
        }

        await pair.There.SendAsync(cancellationToken);
        var asked = new List<(KeyMetadata Key, string Cursor, IReadOnlyList<RedisReply> Elements, string Next)>();
        foreach ((KeyMetadata key, string cursor) in pages)
        {
            RedisReply page = await pair.There.ReadAsync(cancellationToken);
            if (page.IsError)
            {
                OnError(key, cursor, page.Text!);
                continue;
            }

            (IReadOnlyList<RedisReply> elements, string next) = ElementPages.Read(key.Type, cursor, key.PageElements, page);
            asked.Add((key, cursor, elements, next));
            if (elements.Count > 0)
            {
                ElementPages.AddQuestion(pair.Here, key.Type, key.Key, cursor, elements);
            }
        }

        await pair.Here.SendAsync(cancellationToken);
        var hashes = new List<(KeyMetadata Key, IReadOnlyList<RedisReply> Elements)>();
        foreach ((KeyMetadata key, string cursor, IReadOnlyList<RedisReply> elements, string next) in asked)
        {
            RedisReply? answer = elements.Count > 0 ? await pair.Here.ReadAsync(cancellationToken) : null;
            if (answer is { IsError: true })
            {
                OnError(key, cursor, answer.Text!);
            }
            else if (answer is not null && ElementPages.Compare(key.Type, cursor, elements, answer) is { } how)
            {
                differs(key, DifferenceKind.Value, how, ElementPages.NumberOf(elements));
            }
            else
            {
                hashes.AddRange(key.Type == "hash" && elements.Count > 0 ? [(key, elements)] : []);
                more.AddRange(next != ElementPages.Ends ? [(key, next)] : []);
            }
        }

        HashSet<KeyMetadata> different =
            await new FieldDeadlineComparer(pair, _later.ByMs > 0, differs).CompareAsync(hashes, cancellationToken);
        return more.FindAll(page => !different.Contains(page.Key));
    }
}
