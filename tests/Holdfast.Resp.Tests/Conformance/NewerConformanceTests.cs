namespace Holdfast.Resp.Tests.Conformance;

/// <summary>Compares what came after Redis 7.0 with Redis 8 and Valkey, in both protocols and across partitions.</summary>
[Trait("Tier", "Extended")]
public sealed class NewerConformanceTests
{
    public static TheoryData<string, int> Setups => new() { { "", 1 }, { "HELLO 3\r\n", 4 } };

    [NewerRedisTheory]
    [MemberData(nameof(Setups))]
    public void Conditional_writes_and_bit_operations_match_redis_8(string preamble, int partitions) =>
        Comparison.WithRedis8(preamble, NewerCorpus.Strings(seed: partitions).Where(static line => !GetsTwoReplies(line)), partitions);

    [NewerRedisTheory]
    [MemberData(nameof(Setups))]
    public void Scores_ranks_scans_and_integer_sets_match_redis_8(string preamble, int partitions) =>
        Comparison.WithRedis8(preamble, NewerCorpus.Collections(seed: partitions), partitions);

    [NewerRedisTheory]
    [MemberData(nameof(Setups))]
    public void Any_commands_on_collections_match_redis_8(string preamble, int partitions) => Comparison.WithRedis8(
        preamble,
        CollectionCorpus.Random(seed: partitions, LongRun.Count(6_000, 20_000), anyScores: true)
            .Where(static line => !HasBlankCursor(line)),
        partitions);

    [NewerRedisTheory]
    [MemberData(nameof(Setups))]
    public void Coordinates_match_redis_8(string preamble, int partitions) =>
        Comparison.WithRedis8(preamble, [.. GeoCorpus.Lines, .. GeoCorpus.Random(seed: partitions, count: 2_000)], partitions);

    [NewerRedisTheory]
    [MemberData(nameof(Setups))]
    public void Commands_on_bits_match_redis_8(string preamble, int partitions) => Comparison.WithRedis8(
        preamble, [.. BitCorpus.Reads, .. BitCorpus.Writes, .. BitCorpus.Random(seed: partitions, count: 3_000)], partitions);

    [NewerRedisTheory]
    [MemberData(nameof(Setups))]
    public void The_older_commands_on_streams_match_redis_8(string preamble, int partitions) =>
        Comparison.WithRedis8(preamble, [.. StreamCorpus.Lines, .. StreamCorpus.Random(seed: partitions, count: 3_000)], partitions);

    [NewerRedisTheory]
    [MemberData(nameof(Setups))]
    public void The_text_of_any_double_matches_redis_8(string preamble, int partitions) =>
        Comparison.WithRedis8(preamble, DoubleCorpus.Lines(seed: partitions), partitions);

    [NewerRedisTheory]
    [MemberData(nameof(Setups))]
    public void Streams_match_redis_8(string preamble, int partitions) =>
        Comparison.WithRedis8(preamble, NewerCorpus.Streams(seed: partitions), partitions);

    [NewerRedisTheory]
    [MemberData(nameof(Setups))]
    public void Idempotent_adds_match_redis_8(string preamble, int partitions) =>
        Comparison.WithRedis8(preamble, NewerCorpus.Idempotency(seed: partitions), partitions);

    [NewerRedisTheory]
    [MemberData(nameof(Setups))]
    public void Polygons_and_scans_match_valkey(string preamble, int partitions) =>
        Comparison.WithValkey(preamble, NewerCorpus.OfValkey(seed: partitions), partitions);

    [NewerRedisTheory]
    [InlineData("")]
    public void The_new_commands_are_described_as_in_redis_8(string preamble) => Comparison.WithRedis8(
        preamble,
        "delex digest msetex increx xackdel xdelex xnack xcfgset xidmprecord zrank blpop brpop blmove brpoplpush bzpopmin bzpopmax wait"
            .Split(' ').Select(name => $"COMMAND INFO {name}"));

    // Holdfast accepts an empty cursor and refuses a leading space, as Redis 7.0 does. Redis 8 does the opposite.
    private static bool HasBlankCursor(string line) => line.Split(' ') is ["HSCAN" or "SSCAN" or "ZSCAN", _, ['"', ..], ..];

    // A bug of Redis 8.8: SET with GET and a malformed digest gets both the old value and the error. Holdfast sends only the error.
    private static bool GetsTwoReplies(string line) =>
        line.Contains("IFDEQ abc", StringComparison.Ordinal) && line.Contains(" GET", StringComparison.OrdinalIgnoreCase);
}
