using Holdfast.Api;
using Holdfast.Redis;
using Holdfast.Transfer.Formatting;

namespace Holdfast.Transfer.Migrate.Comparing;

/// <summary>
/// Compares streams: their entries and last ID, each group's position and consumers, and the owner of each pending entry. Times and
/// delivery counts are left out, since Redis doesn't replicate all changes to them.
/// </summary>
/// <param name="pair">The two.</param>
/// <param name="isFollowing">Whether the cluster is following a Redis.</param>
/// <param name="differs">Takes each key that differs, with how, and a number for what the old server has.</param>
internal sealed class StreamComparer(ServerPair pair, bool isFollowing, Action<KeyMetadata, DifferenceKind, string, int> differs)
{
    private const int PageItems = 500;

    /// <summary>Asks both sides the same, the next question about all streams at once.</summary>
    public async Task CompareAsync(IEnumerable<KeyMetadata> keys, CancellationToken cancellationToken)
    {
        List<(KeyMetadata Key, IEnumerator<Question> Questions)> open = [.. keys.Select(key => (key, QuestionsOf(key.Key).GetEnumerator()))];
        while ((open = [.. open.Where(stream => stream.Questions.MoveNext())]).Count > 0)
        {
            foreach ((_, IEnumerator<Question> questions) in open)
            {
                pair.There.Add(questions.Current.Words);
                pair.Here.Add(questions.Current.Words);
            }

            await Task.WhenAll(pair.There.SendAsync(cancellationToken), pair.Here.SendAsync(cancellationToken));
            var alike = new List<(KeyMetadata, IEnumerator<Question>)>();
            foreach ((KeyMetadata key, IEnumerator<Question> questions) in open)
            {
                if (AreAlike(key, questions.Current, await pair.There.ReadAsync(cancellationToken), await pair.Here.ReadAsync(cancellationToken)))
                {
                    alike.Add((key, questions));
                }
            }

            open = alike;
        }
    }

    // Each question follows from the answers to those before it.
    private IEnumerable<Question> QuestionsOf(byte[] key)
    {
        yield return new Question(["XINFO", "STREAM", key], info => [new Fact("the last ID", ValueOf(info, "last-generated-id").Text!)]);
        var groups = new Question(["XINFO", "GROUPS", key], reply => reply.Items.Select(group => new Fact(NameOf(group), $"at {ValueOf(group, "last-delivered-id").Text}")));
        yield return groups;
        IEnumerable<Question> pending = groups.Answer!.Items.SelectMany(group => Pages(
            from => ["XPENDING", key, ValueOf(group, "name").Bytes!, from, "+", PageItems],
            item => new Fact($"the entry {item.Items[0].Text} of {NameOf(group)}", $"pending for {PlainText.Quoted(item.Items[1].Text!)}", [item.Items[1]])));
        IEnumerable<Question> entries = Pages(
            from => ["XRANGE", key, from, "+", "COUNT", PageItems],
            entry => new Fact($"the entry {entry.Items[0].Text}", "", entry.Items[1].Items));
        IEnumerable<Question> consumers = groups.Answer.Items.Select(group =>
            new Question(["XINFO", "CONSUMERS", key, ValueOf(group, "name").Bytes!], reply => ConsumersOf(group, reply)));
        foreach (Question page in entries.Concat(pending).Concat(consumers))
        {
            yield return page;
        }
    }

    // Before Redis 8.8, a consumer without a name stands in for released entries.
    private IEnumerable<Fact> ConsumersOf(RedisReply group, RedisReply consumers) =>
        from consumer in consumers.Items
        let name = ValueOf(consumer, "name")
        where name.Bytes!.Length > 0
        select new Fact($"the consumer \"{PlainText.Of(name.Bytes)}\" of {NameOf(group)}", "", [name])
        {
            // Redis doesn't replicate a consumer that was created by a read without a result.
            MayBeAbsent = isFollowing && !HasReceivedEntries(consumer),
        };

    // Redis 7.0 and earlier don't report "inactive".
    private static bool HasReceivedEntries(RedisReply consumer) => ValueOf(consumer, "pending").Number > 0
        || consumer.Items.Chunk(2).Any(static member => member[0].Text == "inactive" && member[1].Number >= 0);

    private static IEnumerable<Question> Pages(Func<string, RedisWord[]> words, Func<RedisReply, Fact> factOf)
    {
        for (StreamId? from = StreamId.Zero; from is { } first;)
        {
            var page = new Question(words(first.ToString()), reply => reply.Items.Select(factOf));
            yield return page;
            from = page.Answer!.Items.Count == PageItems && StreamId.TryParse(page.Answer.Items[^1].Items[0].Bytes, out StreamId last) ? last.Next : null;
        }
    }

    private static RedisReply ValueOf(RedisReply map, string name) => map.Items.Chunk(2).First(member => member[0].Text == name)[1];

    private static string NameOf(RedisReply group) => $"the group \"{PlainText.Of(ValueOf(group, "name").Bytes)}\"";

    private static string? Compare(Fact[] there, Fact[] here)
    {
        Dictionary<string, Fact> left = here.ToDictionary(fact => fact.What);
        foreach (Fact fact in there.Where(fact => !fact.MayBeAbsent || left.ContainsKey(fact.What)))
        {
            if (!left.Remove(fact.What, out Fact? ours))
            {
                return $"{fact.What} is missing in the cluster";
            }

            if (fact.State != ours.State || !fact.Texts.Select(text => text.Bytes!).SequenceEqual(ours.Texts.Select(text => text.Bytes!), Primitives.BytesComparer.Instance))
            {
                return fact.State.Length == 0
                    ? $"{fact.What} has different fields" : $"{fact.What} is {fact.State} on the old server, {ours.State} in the cluster";
            }
        }

        return left.Values.FirstOrDefault(static fact => !fact.MayBeAbsent) is { } extra
            ? $"{extra.What} is missing on the old server"
            : null;
    }

    private bool AreAlike(KeyMetadata key, Question question, RedisReply there, RedisReply here)
    {
        if (there.IsError || here.IsError)
        {
            differs(key, DifferenceKind.Unseen, (there.IsError ? there : here).Text!, 0);
            return false;
        }

        question.Answer = there;
        Fact[] facts = [.. question.FactsOf(there)];
        string? how = Compare(facts, [.. question.FactsOf(here)]);
        if (how is not null)
        {
            differs(key, DifferenceKind.Value, how, facts.Aggregate(0, (number, fact) => HashCode.Combine(number, fact.What, fact.State)));
        }

        return how is null;
    }

    /// <summary>Something that both sides must have alike.</summary>
    /// <param name="What">Its name, for a person.</param>
    /// <param name="State">How it is; empty for an entry.</param>
    /// <param name="Texts">The bytes that must be the same besides.</param>
    private sealed record Fact(string What, string State, IReadOnlyList<RedisReply> Texts)
    {
        public Fact(string what, string state)
            : this(what, state, [])
        {
        }

        /// <summary>Whether it is no difference if the other side lacks it.</summary>
        public bool MayBeAbsent { get; init; }
    }

    private sealed record Question(RedisWord[] Words, Func<RedisReply, IEnumerable<Fact>> FactsOf)
    {
        /// <summary>What the old server answered.</summary>
        public RedisReply? Answer { get; set; }
    }
}
