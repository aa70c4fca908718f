using Holdfast.Api;

namespace Holdfast.Cli.Tests.Types;

/// <summary>How the contract test uses a visible type.</summary>
/// <param name="Add">A command that changes the key <c>{0}</c>, with a rising number <c>{1}</c> and a text <c>{2}</c>.</param>
/// <param name="Read">A command that returns all that the key <c>{0}</c> holds.</param>
/// <param name="Event">The keyspace event of <paramref name="Add"/>.</param>
/// <param name="UnorderedWords">If the reply has no fixed order, the number of its items per element.</param>
/// <param name="IsUtf8">Whether the type can hold only UTF-8.</param>
internal sealed record TypeSample(string Add, string Read, string Event, int UnorderedWords = 0, bool IsUtf8 = false)
{
    public static IReadOnlyDictionary<KeyType, TypeSample> All { get; } = new Dictionary<KeyType, TypeSample>
    {
        [KeyType.String] = new("APPEND {0} {1}{2}", "GET {0}", "append"),
        [KeyType.List] = new("RPUSH {0} {1}{2}", "LRANGE {0} 0 -1", "rpush"),
        [KeyType.Set] = new("SADD {0} {1}{2}", "SMEMBERS {0}", "sadd", UnorderedWords: 1),
        [KeyType.SortedSet] = new("ZADD {0} {1}.5 {1}{2}", "ZRANGE {0} 0 -1 WITHSCORES", "zadd"),
        [KeyType.Hash] = new("HSET {0} {1} {2}", "HGETALL {0}", "hset", UnorderedWords: 2),
        [KeyType.Stream] = new("XADD {0} {1}-1 field {2}", "XRANGE {0} - +", "xadd"),
        [KeyType.Json] = new("""JSON.MERGE {0} $ {{"m{1}":{{"list":[{1},"{2}"]}}}}""", "JSON.GET {0}", "json.merge", IsUtf8: true),
    };
}
