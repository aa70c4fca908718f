using Holdfast.Primitives;

namespace Holdfast.Resp.Tests.Conformance;

/// <summary>Compares the commands on field deadlines with Redis 8 and Valkey. Times are absolute, so that no clock matters.</summary>
[Trait("Tier", "Extended")]
public sealed class FieldExpiryConformanceTests
{
    private const string Later = "4000000001";

    private static readonly string[] Commands =
        ["HEXPIREAT", "HPEXPIREAT", "HEXPIRETIME", "HPEXPIRETIME", "HPERSIST", "HGETEX", "HSETEX", "HGETDEL"];

    private static readonly string[] Phrases =
    [
        "FIELDS 1 a", "FIELDS 1 b", "fields 2 a b", "FIELDS 2 a a", "FIELDS 2 a 1 c 2", "FIELDS 1 b 3", "FIELDS 0", "FIELDS x", "FIELDS",
        "FIELDS 9999999999", "GT", "lt", "FNX", "fxx", "KEEPTTL", "persist", $"EXAT {Later}", $"pxat {Later}123", "EX 0", "PX -1",
        "PXAT 70368744177664", "EXAT x", "EXAT", "what",
    ];

    private static readonly string[] Times = [Later, $"{Later}001", $"{Later}999", "0", "1", "-1", "x", "70368744177664"];

    [NewerRedisTheory]
    [InlineData("", 1)]
    [InlineData("HELLO 3\r\n", 2)]
    public void Random_calls_get_the_replies_of_Redis_8(string preamble, ulong seed)
    {
        var random = new SeededRandom(seed);
        string Any(string[] choices) => choices[random.Next(choices.Length)];
        List<string> lines = ["SET string x"];
        for (int i = 0; i < 4000; i++)
        {
            string command = Any(Commands);
            string time = command.EndsWith("AT", StringComparison.Ordinal) ? $" {Any(Times)} {Any(["", "", "NX", "XX", "GT", "LT"])}" : "";
            IEnumerable<string> phrases =
                Enumerable.Range(0, random.Next(1, 4)).Select(_ => Any(random.Chance(0.4) ? Phrases[..6] : Phrases));
            lines.Add($"{command} {Any(["h", "h", "h", "h", "string", "absent"])}{time} {string.Join(' ', phrases)}");
            lines.Add(Any(["HSET h a 1", "HINCRBY h b 1", "HPEXPIRETIME h FIELDS 3 a b c", "HMGET h a b c", "HLEN h", "DEL absent"]));
        }

        Comparison.WithRedis8(preamble, lines);
    }

    [NewerRedisTheory]
    [InlineData("")]
    [InlineData("HELLO 3\r\n")]
    public void Relative_times_transactions_and_scripts_get_the_replies_of_Redis_8(string preamble) => Comparison.WithRedis8(preamble,
    [
        "HSET h a 1 b 2 c 3", "HEXPIRE h 1000 FIELDS 2 a none", "HPEXPIRE h 2000000 NX FIELDS 2 a b", "HTTL h FIELDS 4 a b c none",
        "HPTTL h FIELDS 2 c none", "HPTTL absent FIELDS 1 a", "OBJECT ENCODING h", "HEXPIRE h 99999999999999 FIELDS 1 a",
        "HPEXPIRE h 9223372036854775807 FIELDS 1 a", "HGETEX h EX 3000 FIELDS 1 c", "HINCRBYFLOAT h c 0.5", "HSET h a 4", "RENAME h g",
        "COPY g h", "HTTL h FIELDS 3 a b c", "HLEN h", "HMGET h a b c",
        "MULTI\r\nHSETEX h EX 500 FIELDS 1 d 4\r\nHTTL h FIELDS 1 d\r\nEXEC",
        "EVAL \"redis.call('HEXPIRE', KEYS[1], 700, 'FIELDS', 1, 'a') return redis.call('HINCRBY', KEYS[1], 'd', 1)\" 1 h",
        "HTTL h FIELDS 2 a d", "HEXPIRE h 0 FIELDS 4 a b c d", "EXISTS h",
    ]);

    [NewerRedisTheory]
    [InlineData("")]
    public void Conditions_on_the_key_get_the_replies_of_Valkey(string preamble) => Comparison.WithValkey(preamble,
    [
        "HSETEX h XX FIELDS 1 a 1", "HSETEX h NX FXX FIELDS 1 a 1", "HSETEX h NX FIELDS 1 a 1", "HSETEX h NX FIELDS 1 b 2",
        $"HSETEX h XX FNX EXAT {Later} FIELDS 1 c 3", "HMGET h a b c", "HEXPIRETIME h FIELDS 2 a c",
    ]);
}
