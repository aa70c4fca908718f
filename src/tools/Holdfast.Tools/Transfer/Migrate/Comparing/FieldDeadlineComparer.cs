using System.Text;
using Holdfast.Api;
using Holdfast.Redis;
using Holdfast.Transfer.Formatting;
using Holdfast.Transfer.Replay;

namespace Holdfast.Transfer.Migrate.Comparing;

/// <summary>Compares the deadlines of hash fields whose values are equal.</summary>
/// <param name="pair">The two servers.</param>
/// <param name="isFollowing">Whether the deadlines in the cluster are postponed.</param>
/// <param name="differs">Takes the differences.</param>
internal sealed class FieldDeadlineComparer(ServerPair pair, bool isFollowing, Action<KeyMetadata, DifferenceKind, string, int> differs)
{
    private const long Never = -1;

    /// <summary>Compares pages of HSCAN, and returns the keys that differ.</summary>
    public async Task<HashSet<KeyMetadata>> CompareAsync(
        List<(KeyMetadata Key, IReadOnlyList<RedisReply> Elements)> pages, CancellationToken cancellationToken)
    {
        HashSet<KeyMetadata> different = [];
        if (pages.Count == 0)
        {
            return different;
        }

        // An older server may lack the deadlines that a mirror couldn't give it.
        bool asksBoth = await pair.HasFieldExpiryAsync(cancellationToken);
        foreach ((KeyMetadata key, IReadOnlyList<RedisReply> elements) in pages)
        {
            IEnumerable<RedisWord> fields = elements.Where((_, i) => i % 2 == 0).Select(field => (RedisWord)field.Bytes!);
            RedisWord[] words = ["HPEXPIRETIME", key.Key, "FIELDS", elements.Count / 2, .. fields];
            pair.Here.Add(words);
            if (asksBoth)
            {
                pair.There.Add(words);
            }
        }

        await Task.WhenAll(pair.There.SendAsync(cancellationToken), pair.Here.SendAsync(cancellationToken));
        foreach ((KeyMetadata key, IReadOnlyList<RedisReply> elements) in pages)
        {
            RedisReply? there = asksBoth ? await pair.There.ReadAsync(cancellationToken) : null;
            if (!AreEqual(key, elements, there, await pair.Here.ReadAsync(cancellationToken)))
            {
                different.Add(key);
            }
        }

        return different;
    }

    private bool AreEqual(KeyMetadata key, IReadOnlyList<RedisReply> elements, RedisReply? there, RedisReply here)
    {
        if (there is { IsError: true } || here.IsError)
        {
            differs(key, DifferenceKind.Unseen, there is { IsError: true } ? there.Text! : here.Text!, 0);
            return false;
        }

        for (int i = 0; i < elements.Count / 2; i++)
        {
            long wanted = there is null ? Never : Math.Min(there.Items[i].Number, EditLog.MaxFieldDeadlineMs);
            long found = here.Items[i].Number;
            found = isFollowing ? PostponedDeadlines.OfFields.MoveBack(found) : found;
            if (KeyComparer.DescribeDeadlines(wanted, found) is { } how)
            {
                string field = PlainText.Quoted(Encoding.UTF8.GetString(elements[2 * i].Bytes!));
                differs(key, DifferenceKind.Deadline, $"the field {field} {how}", wanted.GetHashCode());
                return false;
            }
        }

        return true;
    }
}
