namespace Holdfast.Oracle.Workload;

/// <summary>A Redis command, and what the checker must know about it.</summary>
/// <param name="Words">The name and the arguments.</param>
/// <param name="Keys">All keys that it can use, whether or not they are among the arguments.</param>
internal sealed record Command(string[] Words, string[] Keys)
{
    private static readonly HashSet<string> Reads =
    [
        "BITCOUNT", "DBSIZE", "EVAL_RO", "EXISTS", "GEODIST", "GEOHASH", "GEOPOS", "GEOSEARCH", "GET", "GETRANGE", "HEXISTS", "HEXPIRETIME",
        "HGET", "HGETALL", "HKEYS", "HLEN", "HMGET", "KEYS", "LINDEX", "LLEN", "LPOS", "LRANGE", "MGET", "PEXPIRETIME", "PFCOUNT",
        "PUBLISH", "SCARD", "SDIFF", "SINTER", "SINTERCARD", "SISMEMBER", "SMEMBERS", "SMISMEMBER", "SORT_RO", "STRLEN", "SUNION", "TOUCH",
        "TYPE", "WATCH", "XLEN", "XPENDING", "XRANGE", "XREAD", "XREVRANGE", "ZCARD", "ZCOUNT", "ZDIFF", "ZINTER", "ZINTERCARD", "ZMSCORE",
        "ZRANGE", "ZRANK", "ZSCORE", "ZUNION",
    ];

    public string Name => Words[0];

    public bool IsRead => Reads.Contains(Name);

    public bool IsScript => Name is "EVAL" or "EVAL_RO";

    public bool IsBlocking => Name is "BLPOP" or "BRPOP" or "BLMOVE" or "BLMPOP" or "BZPOPMIN" or "BZPOPMAX" or "BZMPOP";

    /// <summary>For a script that returns an array with the reply of each of its calls, those calls.</summary>
    public Command[] Calls { get; init; } = [];

    /// <summary>The tags of the messages that it can publish. A message is a tag, optionally followed by a colon and data.</summary>
    public string[] Tags { get; init; } = [];

    /// <summary>Parses words that are separated by spaces. Keys are marked with <c>@</c>.</summary>
    public static Command Parse(string text)
    {
        string[] words = text.Split(' ');
        string[] keys = [.. words.Where(word => word.StartsWith('@')).Select(word => word[1..]).Distinct()];
        return new Command([.. words.Select(word => word.TrimStart('@'))], keys) { Tags = words[0] == "PUBLISH" ? [words[2]] : [] };
    }

    public static Command Script(string lua, string[] keys, params string[] arguments) =>
        new(["EVAL", lua, $"{keys.Length}", .. keys, .. arguments], keys);
}
