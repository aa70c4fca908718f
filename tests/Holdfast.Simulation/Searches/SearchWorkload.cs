using System.Runtime.InteropServices;
using System.Text;
using Holdfast.Primitives;

namespace Holdfast.Simulation;

/// <summary>
/// Plans writes and queries. Each write has a unique version, from which all its fields follow. The clients share a group of keys, and
/// soon move on to the next, because a write with an unknown outcome weakens all later checks of its key.
/// </summary>
internal sealed class SearchWorkload(SeededRandom random, bool hasHashPrefix)
{
    public const int Tags = 3;
    public const string HashIndex = "hashes";
    public const string HashPrefix = "ft:h:";

    private const int Words = 2;
    private const int KeysPerType = 4;
    private const int WritesPerGroup = 30;
    private const string DocumentIndex = "documents";
    private const string TemporaryIndex = "temporary";
    private const string DocumentPrefix = "ft:j:";
    private const string Vector = "VECTOR HNSW 6 TYPE FLOAT32 DIM 2 DISTANCE_METRIC L2";
    private const string WriteBoth = "redis.call('JSON.SET', KEYS[1], '$', ARGV[1]) return redis.call('HSET', KEYS[2], unpack(ARGV, 2))";

    private int _writes;
    private int _version;

    /// <summary>The indexes that are never dropped.</summary>
    public static string[] PermanentIndexes { get; } = [HashIndex, DocumentIndex];

    public SearchHistory History { get; } = new();

    public List<VersionQuery> Queries { get; } = [];

    /// <summary>The group of the last write.</summary>
    public int Group => _writes / WritesPerGroup;

    /// <summary>All keys that may have been written.</summary>
    public IEnumerable<string> Keys =>
        Enumerable.Range(0, Group + 1).SelectMany(static group => KeysOf(HashPrefix, group).Concat(KeysOf(DocumentPrefix, group)));

    public PipelinedCommand Create(string index)
    {
        string definition = index == DocumentIndex
            ? $"ON JSON PREFIX 1 {DocumentPrefix} SCHEMA $.g AS g NUMERIC $.n AS n NUMERIC $.t AS t TAG $.w AS w TEXT $.v AS v {Vector}"
            : (hasHashPrefix ? $"PREFIX 1 {HashPrefix} " : "") + $"SCHEMA g NUMERIC n NUMERIC t TAG w TEXT v {Vector}";
        return Record(["FT.CREATE", index, .. definition.Split(' ')], new Change(index, Version: 1, []));
    }

    /// <summary>A pipeline that changes keys, or the temporary index.</summary>
    public PipelinedCommand[] NextWrite()
    {
        _writes++;
        (Change hash, Change document) = (SetHash(), SetDocument());
        (Change one, Change other) = random.Chance(0.5) ? (hash, document) : (document, hash);
        var delete = new Change(one.Key, Version: null, ["DEL", one.Key]);
        string guard = $"ft:guard:{random.Next(KeysPerType)}";
        return random.Next(16) switch
        {
            0 when random.Chance(0.5) => [Create(TemporaryIndex)],
            0 => [Alone(new Change(TemporaryIndex, Version: null, ["FT.DROPINDEX", TemporaryIndex]))],
            1 => [Alone(delete)],
            2 => Transaction(delete, other),
            3 or 4 or 5 => Transaction(one, other),
            6 or 7 => [Record(["EVAL", WriteBoth, "2", document.Key, hash.Key, document.Words[^1], .. hash.Words[2..]], hash, document)],
            8 => [new("WATCH", guard), new("INCR", guard), .. Transaction(one, other)],

            // The second key has no root, so the write of the first is undone.
            9 or 10 => [Alone(hash), Record(["JSON.MSET", .. document.Words[1..], $"{{{document.Key}}}:absent", "$.a.b", "1"], document)],
            11 => Expire(random.Chance(0.5) ? SetHash(expires: true) : SetDocument(expires: true)),
            12 => [Observe(HashPrefix), Observe(DocumentPrefix)],
            _ => [Alone(one)],
        };
    }

    /// <summary>A query of hashes or documents, usually in the given group.</summary>
    public PipelinedCommand NextQuery(string index, int group)
    {
        group = random.Chance(0.1) ? random.Next(group + 1) : group;
        index = index == HashIndex && random.Chance(0.3) ? TemporaryIndex : index;
        if (random.Chance(0.3))
        {
            return NextNearestQuery(index, group);
        }

        (int tag, int word, int least) = (random.Next(Tags), random.Next(Words), _version - random.Next(20));
        (string Text, Predicate<int> Matches) filter = random.Next(6) switch
        {
            0 => ($"@t:{{t{tag}}}", version => version % Tags == tag),
            1 => ($"-@t:{{t{tag}}}", version => version % Tags != tag),
            2 => ($"w{word}", version => version % Words == word),
            3 => ($"@n:[{least} +inf]", version => version >= least),
            _ => ("", static _ => true),
        };
        var command = new PipelinedCommand("FT.SEARCH", index, $"@g:[{group} {group}] {filter.Text}", "RETURN", "1", "n");
        Queries.Add(new VersionQuery(command, KeysOf(index == DocumentIndex ? DocumentPrefix : HashPrefix, group), filter.Matches));
        return command;
    }

    // The vectors of a group are close together, and far from all others.
    private static float[] VectorOf(int group, int version) => [100 * group, version % 11];

    private static string Blob(float[] vector) => Encoding.Latin1.GetString(MemoryMarshal.AsBytes(vector.AsSpan()));

    private static string[] KeysOf(string prefix, int group) =>
        [.. Enumerable.Range(0, KeysPerType).Select(key => $"{prefix}{group}:{key}")];

    // The groups lie on a line, where a graph search is exact. The policy makes even so small a partition use its graph.
    private PipelinedCommand NextNearestQuery(string index, int group)
    {
        string query = $"*=>[KNN {KeysPerType} @v $p EF_RUNTIME {KeysPerType + 1} HYBRID_POLICY BATCHES]";
        var command = new PipelinedCommand(
            "FT.SEARCH", index, query, "RETURN", "1", "n", "PARAMS", "2", "p", Blob(VectorOf(group, _version)), "DIALECT", "2");
        string[] keys = KeysOf(index == DocumentIndex ? DocumentPrefix : HashPrefix, group);
        Queries.Add(new VersionQuery(command, keys, static _ => true) { AddsOtherKeys = true });
        return command;
    }

    // A deadline outlasts later writes, so only the first key of a type gets one.
    private string PickKey(string prefix, bool expires) => KeysOf(prefix, Group)[expires ? 0 : random.Next(1, KeysPerType)];

    private Change SetHash(bool expires = false)
    {
        (string key, int n) = (PickKey(HashPrefix, expires), NextVersion());
        string[] fields = ["g", $"{Group}", "n", $"{n}", "t", $"t{n % Tags}", "w", $"w{n % Words}", "v", Blob(VectorOf(Group, n))];
        return new(key, n, ["HSET", key, .. fields], expires);
    }

    private Change SetDocument(bool expires = false)
    {
        (string key, int n) = (PickKey(DocumentPrefix, expires), NextVersion());
        string vector = string.Join(',', VectorOf(Group, n));
        string document = $$"""{"g":{{Group}},"n":{{n}},"t":"t{{n % Tags}}","w":"w{{n % Words}}","v":[{{vector}}]}""";
        return new(key, n, ["JSON.SET", key, "$", document], expires);
    }

    private int NextVersion() => _version += random.Next(1, 3);

    private PipelinedCommand[] Expire(Change change) =>
        [new("MULTI"), new(change.Words), new("PEXPIRE", change.Key, $"{random.Next(1, 200)}"), Record(["EXEC"], change)];

    private PipelinedCommand Observe(string prefix)
    {
        string key = PickKey(prefix, expires: true);
        return Alone(new Change(key, Version: null, ["EXISTS", key]));
    }

    private PipelinedCommand[] Transaction(Change one, Change other) =>
        [new("MULTI"), new(one.Words), new(other.Words), Record(["EXEC"], one, other)];

    private PipelinedCommand Alone(Change change) => Record(change.Words, change);

    private PipelinedCommand Record(string[] words, params Change[] changes)
    {
        var command = new PipelinedCommand(words);
        Array.ForEach(changes, change => History.Add(change.Key, new VersionWrite(command, change.Version, change.Expires)));
        return command;
    }

    private sealed record Change(string Key, int? Version, string[] Words, bool Expires = false);
}
