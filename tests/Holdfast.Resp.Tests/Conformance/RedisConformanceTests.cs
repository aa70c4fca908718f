using System.Net.Sockets;
using Holdfast.Resp.Commands;
using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Conformance;

/// <summary>The same bytes to a real Redis 7.0 and to a session: the same bytes come back.</summary>
public sealed class RedisConformanceTests
{
    private const string Marker = Comparison.Marker;
    private const string MarkerReply = Comparison.MarkerReply;

    private static readonly int Commands = LongRun.Count(2_500, 5_000);

    private static readonly string[] Corpus =
    [
        "PING", "PING hello", "PING a b", "ECHO x", "ECHO", "SELECT 0", "SELECT x", "SELECT -1", "SELECT 99999999999",
        "SET k v", "GET k", "SET k v2 NX", "SET k v2 XX", "SET k v3 GET", "SET k v4 NX GET", "SET absent v XX GET", "SET fresh v NX GET",
        "SET k v NX XX", "SET k v GET GET", "SET k v FOO", "SET k v EX", "SET k v EX x", "SET k v EX 0", "SET k v PX -1", "SET k v EX 1 PX 1",
        "SET k v EX 9223372036854775807", "SET k v KEEPTTL EX 1", "SET k v EX 1 KEEPTTL", "SET k", "SET", "set k v xx", "get k", "GET", "GET a b",
        "SET e v EX 100", "TTL e", "SET e v", "TTL e", "PTTL e", "EXPIRETIME e", "PEXPIRETIME e", "TTL absent", "PTTL absent", "EXPIRETIME absent",
        "PEXPIRETIME absent", "SET e v EXAT 9999999999", "EXPIRETIME e", "PEXPIRETIME e", "SET e w KEEPTTL", "EXPIRETIME e", "APPEND e x", "EXPIRETIME e",
        "SET e v PXAT 9999999999499", "EXPIRETIME e", "SET e v PXAT 9999999999500", "EXPIRETIME e", "PEXPIRETIME e", "GET e", "PERSIST e", "PERSIST e",
        "PERSIST absent", "PERSIST", "EXPIRETIME e", "SET e v EXAT 1", "GET e", "SET e v", "SET e v PXAT 0", "SET e v EXAT -1", "SET e v EX 9223372036854776",
        "EXPIRE e 100", "TTL e", "EXPIRE absent 100", "EXPIRE e", "EXPIRE e x", "EXPIRE e 9223372036854775807", "EXPIRE e -9223372036854775808",
        "PEXPIRE e 9223372036854775807", "PEXPIREAT e 9999999999000", "EXPIRETIME e", "PEXPIREAT e 9999999998000 GT", "PEXPIREAT e 9999999998000 LT",
        "PEXPIREAT e 9999999999000 GT", "PEXPIREAT e 9999999999000 GT", "EXPIREAT e 9999999999 NX", "EXPIREAT e 9999999999 XX", "PERSIST e",
        "EXPIREAT e 9999999999 XX", "EXPIREAT e 9999999999 GT", "EXPIREAT e 9999999999 LT", "EXPIREAT e 1 FOO", "EXPIRE e 1 NX XX", "EXPIRE e 1 NX GT",
        "EXPIRE e 1 GT LT", "EXPIRE e 1 XX XX NX", "EXPIRE absent 1 FOO", "EXPIRE e x FOO", "EXPIREAT e 9999999999 XX GT", "EXPIREAT e 1", "EXISTS e",
        "SET e v", "EXPIRE e 0", "EXISTS e", "SET e v", "PEXPIRE e -1", "EXISTS e", "TTL", "PTTL a b", "EXPIRETIME", "PEXPIREAT e", "EXPIREAT",
        "SETEX e 100 v", "TTL e", "SETEX e 0 v", "SETEX e x v", "SETEX e -1 v", "SETEX e 9223372036854775807 v", "SETEX e 1", "PSETEX e 100000 w", "TTL e",
        "PSETEX e 0 v", "PSETEX e 9223372036854775807 v", "GETEX e EXAT 9999999999", "EXPIRETIME e", "GETEX e", "EXPIRETIME e", "GETEX e PERSIST", "TTL e",
        "GETEX e EX 100", "TTL e", "GETEX e PXAT 9999999999000", "EXPIRETIME e", "GETEX absent EX 100", "GETEX absent", "GETEX e EX", "GETEX e EX x",
        "GETEX e EX 0", "GETEX e PX -1", "GETEX e FOO", "GETEX e PERSIST EX 1", "GETEX e EX 1 PERSIST", "GETEX e EX 1 PX 1", "GETEX", "GETEX e KEEPTTL",
        "GETEX e EXAT 1", "EXISTS e", "SET e v EX 1 EX 100", "TTL e", "SET e v EX 1 PX 1", "SET e v KEEPTTL KEEPTTL",
        "GETEX e EX 1 EX 200", "TTL e", "GETEX e PERSIST PERSIST", "GETEX absent EX 0", "GETEX absent EX x", "GETEX absent FOO", "GETEX e NX", "SET e v EX 100 NX", "TTL e", "SET e w XX GET PX 100400", "TTL e", "GETSET e x", "TTL e", "SETNX e y", "DEL e",
        "SETNX k v", "SETNX nx v", "SETNX k", "GETSET k w", "GETSET fresh2 w", "GETSET k",
        "APPEND k abc", "APPEND new abc", "APPEND k", "STRLEN k", "STRLEN absent", "STRLEN",
        "SET n 10", "INCR n", "DECR n", "INCRBY n 5", "DECRBY n 7", "INCRBY n x", "INCRBY n 1.5", "INCRBY n 9223372036854775808", "INCRBY n +1",
        "INCRBY n \" 1\"", "DECRBY n -9223372036854775808", "SET n 9223372036854775807", "INCR n", "SET n -9223372036854775808", "DECR n",
        "SET n 010", "INCR n", "SET n \"\"", "INCR n", "SET n \" 1\"", "INCR n", "INCR", "INCR k",
        "DEL k", "DEL k", "SET a 1", "SET b 2", "DEL a b c", "UNLINK a", "DEL", "EXISTS a b", "SET a 1", "EXISTS a a b", "EXISTS", "TOUCH a b", "TOUCH",
        "TYPE a", "TYPE absent", "TYPE", "MGET a b a", "MGET", "DBSIZE", "DBSIZE x", "FLUSHALL FOO", "FLUSHALL SYNC FOO", "FLUSHDB SYNC", "DBSIZE",
        "SET user:1 a", "KEYS user:*", "KEYS none*", "KEYS", "KEYS a b", "SCAN 0", "SCAN 0 MATCH user:* COUNT 100 TYPE string", "SCAN 0 TYPE hash",
        "SCAN x", "SCAN 0 COUNT", "SCAN 0 COUNT 0", "SCAN 0 COUNT x", "SCAN 0 FOO 1", "SCAN", "FLUSHALL", "FLUSHALL ASYNC",
        .. StringCorpus.Lines, "FLUSHALL",
        "CLIENT", "CLIENT FOO", "CLIENT foo bar", "CLIENT GETNAME", "CLIENT SETNAME me", "CLIENT GETNAME", "CLIENT SETNAME \"a b\"",
        "CLIENT SETNAME \"\\xff\"", "CLIENT SETNAME", "CLIENT SETNAME \"\"", "CLIENT GETNAME", "CLIENT REPLY", "CLIENT REPLY FOO", "CLIENT NO-EVICT on",
        "CLIENT NO-EVICT x", "CLIENT KILL", "CLIENT KILL foo", "CLIENT KILL ID x", "CLIENT KILL ID 0", "CLIENT KILL ID 999", "CLIENT KILL ID 999 FOO",
        "CLIENT KILL ID 999 SKIPME foo", "CLIENT KILL USER nobody", "CLIENT KILL TYPE foo", "CLIENT KILL FOO bar", "CLIENT LIST ID x",
        "CLIENT LIST ID 999", "CLIENT LIST TYPE foo", "CLIENT LIST TYPE pubsub", "CLIENT LIST FOO", "CLIENT LIST TYPE", "CLIENT ID x",
        "CONFIG", "CONFIG FOO", "CONFIG GET", "CONFIG GET save", "CONFIG GET maxmemory", "CONFIG GET databases", "CONFIG GET nothing-such",
        "CONFIG GET hash-max-ziplist-value", "CONFIG SET zset-max-ziplist-value 1kb", "CONFIG SET hash-max-ziplist-value 32",
        "CONFIG GET hash-max-listpack-value", "CONFIG SET hash-max-listpack-value -1", "CONFIG SET hash-max-listpack-entries 1k",
        "CONFIG GET list-max-listpack-size", "CONFIG SET list-max-listpack-size -5 list-max-ziplist-size 99999999999", "CONFIG GET list-max-ziplist-size", "CONFIG SET list-compress-depth -1", "CONFIG SET list-compress-depth 2", "CONFIG GET list-compress-depth",
        "CONFIG GET set-max-intset-entries", "CONFIG GET zset-max-ziplist-entries", "CONFIG SET zset-max-ziplist-entries 0", "CONFIG GET zset-max-listpack-entries", "CONFIG GET zset-max-listpack-value", "CONFIG GET hll-sparse-max-bytes",
        "CONFIG RESETSTAT", "CONFIG RESETSTAT x", "COMMAND COUNT x", "COMMAND FOO", "COMMAND INFO nothing", "COMMAND LIST FILTERBY FOO bar",
        "COMMAND LIST FILTERBY", "COMMAND LIST FILTERBY PATTERN strle*", "COMMAND GETKEYS mget a b", "COMMAND GETKEYS set a b", "COMMAND GETKEYS get",
        "COMMAND GETKEYS get a b", "COMMAND GETKEYS nonsense a", "COMMAND GETKEYS keys a", "COMMAND DOCS nothing",
        "CLUSTER", "CLUSTER FOO", "CLUSTER INFO", "CLUSTER KEYSLOT", "CLUSTER KEYSLOT a", "CLUSTER SLOTS x", "READONLY", "READONLY x", "READWRITE", "ASKING",
        "INFO cluster", "INFO nothing-such", "AUTH x", "AUTH a b", "AUTH a b c", "AUTH",
        "AUTH default x", "AUTH DEFAULT x", "AUTH default \"\"", "HELLO 3 AUTH a b FOO", "HELLO 3 AUTH default x FOO", "HELLO 4 AUTH a b",
        "CONFIG SET", "CONFIG SET a b", "CONFIG SET a b c", "CONFIG SET save \"\"", "CONFIG SET save \"\" nothing 1", "CONFIG SET timeout 0 TIMEOUT 0",
        "CONFIG SET maxmemory 0b", "CONFIG SET maxmemory-policy NOEVICTION", "CONFIG SET notify-keyspace-events \"\"", "CONFIG REWRITE", "CONFIG REWRITE x",
        "CLIENT UNPAUSE", "CLIENT UNPAUSE x", "CLIENT UNBLOCK", "CLIENT UNBLOCK x", "CLIENT UNBLOCK 999", "CLIENT UNBLOCK 999 FOO", "CLIENT UNBLOCK 999 error",
        "CLIENT UNBLOCK 999 error x", "CLIENT TRACKING", "CLIENT TRACKING off", "CLIENT TRACKING x", "CLIENT TRACKINGINFO", "CLIENT GETREDIR",
        "CLIENT CACHING yes", "CLIENT PAUSE", "CLUSTER NODES", "CLUSTER NODES x",
        "HELLO 4", "HELLO x", "HELLO 3 FOO", "HELLO 3 AUTH", "HELLO 3 AUTH a b", "HELLO 3 SETNAME \"a b\"", "HELLO 3 SETNAME", "TIME x", "RESET x",
        "NONSENSE", "NONSENSE a b c", "NONSENSE \"a\\nb\" \"c\\x00d\"", "\"a\\r\\nb\" x", "OBJECT_NONSENSE a", "get\\x00 a",
        "NONSENSE " + "0123456789012345678901234567890123456789012345678901234567890123456789 0123456789012345678901234567890123456789012345678901234567890 last",
        "NONSENSE0123456789012345678901234567890123456789012345678901234567890123456789012345678901234567890123456789012345678901234567890123456789 a",
        "CLIENT REPLY SKIP", "PING", "CLIENT REPLY OFF", "PING", "GET a", "NONSENSE", "CLIENT REPLY ON", "  PING   ", "'PING' \"x y\"", "RESET",
    ];

    [RedisFact]
    public void Replies_and_errors_are_those_of_redis_in_resp2() => Compare("", Corpus);

    [RedisFact]
    public void Replies_and_errors_are_those_of_redis_in_resp3()
    {
        // What changes the protocol would end the comparison in RESP3.
        string[] corpus = [.. Corpus.Where(line => !line.StartsWith("RESET", StringComparison.Ordinal))];
        Compare("HELLO 3\r\n", corpus);
    }

    [RedisTheory]
    [InlineData("", 1)]
    [InlineData("HELLO 3\r\n", 1)]
    [InlineData("", 16)]
    [InlineData("HELLO 3\r\n", 16)]
    public void Atomic_commands_and_transactions_are_those_of_redis(string preamble, int partitions) =>
        Compare(preamble, [.. TransactionCorpus.Single, .. TransactionCorpus.Transactions, .. StringCorpus.Together], partitions);

    [RedisTheory]
    [Trait("Tier", "Extended")]
    [InlineData("", 1, 1)]
    [InlineData("HELLO 3\r\n", 2, 1)]
    [InlineData("", 3, 4)]
    public void Any_commands_on_collections_are_those_of_redis(string preamble, int seed, int partitions) =>
        Compare(preamble, [.. CollectionCorpus.Lines, .. CollectionCorpus.Random(seed, LongRun.Count(6_000, 20_000))], partitions);

    [RedisTheory]
    [InlineData("", 1)]
    [InlineData("HELLO 3\r\n", 2)]
    [LongRunData("", 3)]
    [Trait("Tier", "Extended")]
    public void Counts_of_different_elements_are_those_of_redis(string preamble, int seed) =>
        Compare(preamble, [.. HyperLogLogCorpus.Lines, .. HyperLogLogCorpus.Random(seed, Commands)], partitions: 1);

    [RedisTheory]
    [InlineData("", 1, 1)]
    [InlineData("HELLO 3\r\n", 2, 4)]
    [LongRunData("", 3, 4)]
    public void Any_commands_in_several_databases_are_those_of_redis(string preamble, int seed, int partitions) =>
        Compare(preamble, [.. DatabaseCorpus.Random(seed, count: 3_000)], partitions);

    [RedisTheory]
    [InlineData("", 1)]
    [InlineData("HELLO 3\r\n", 4)]
    public void Scripts_are_those_of_redis(string preamble, int partitions) => Compare(preamble, [.. ScriptCorpus.Lines], partitions);

    [RedisTheory]
    [InlineData("", 1)]
    [InlineData("HELLO 3\r\n", 4)]
    public void Functions_are_those_of_redis(string preamble, int partitions) => Compare(preamble, [.. FunctionCorpus.Lines], partitions);

    [RedisTheory]
    [InlineData("", 1)]
    [InlineData("HELLO 3\r\n", 4)]
    public void A_transaction_changes_scripts_and_functions_at_their_place(string preamble, int partitions) =>
        Compare(preamble, [.. QueuedCodeCorpus.Lines], partitions);

    [RedisTheory]
    [Trait("Tier", "Extended")]
    [InlineData("", 1, 1)]
    [InlineData("HELLO 3\r\n", 2, 4)]
    [LongRunData("", 3, 4)]
    public void Sorted_elements_are_those_of_redis(string preamble, int seed, int partitions) =>
        Compare(preamble, [.. SortCorpus.Lines, .. SortCorpus.Random(seed, Commands)], partitions);

    [RedisTheory]
    [InlineData(1)]
    [InlineData(2)]
    [LongRunData(3)]
    [LongRunData(4)]
    [Trait("Tier", "Extended")]
    public void Any_transactions_of_several_clients_are_those_of_redis(int seed)
    {
        const int Clients = 3;
        FakeNode node = new(partitions: 4, routes: new FakeShards());
        using RedisServer redis = new();
        Socket[] expecting = [.. Enumerable.Range(0, Clients).Select(_ => redis.Connect())];
        FakeConnection[] asking = [.. Enumerable.Range(0, Clients).Select(_ => node.Connect())];
        var commands = new RandomCommands(new Random(seed), "");
        for (int step = 0; step < 3_000; step++)
        {
            (int client, string lines) = step == 0 ? (0, commands.First) : commands.Next(Clients);
            string expected = RedisServer.Exchange(expecting[client], lines + Marker, MarkerReply) + MarkerReply;
            string actual = asking[client].Send(lines + Marker);
            Assert.True(expected == actual, $"step {step}, client {client}:\n{lines}\nredis: {expected}\nours:  {actual}");
        }

        Array.ForEach(expecting, socket => socket.Dispose());
        Array.ForEach(asking, client => client.Dispose());
    }

    [RedisTheory]
    [InlineData(1, 1)]
    [InlineData(2, 4)]
    [LongRunData(3, 4)]
    [LongRunData(4, 4)]
    [Trait("Tier", "Extended")]
    public void All_keys_are_those_of_redis_anywhere_in_a_transaction(int seed, int partitions)
    {
        FakeNode node = new(partitions, routes: partitions == 4 ? new FakeShards() : null);
        using FakeConnection client = node.Connect();
        using RedisServer redis = new();
        using Socket expecting = redis.Connect();
        var transactions = new RandomListings(new Random(seed));
        for (int step = 0; step < 2_000; step++)
        {
            string[] commands = transactions.Next();
            string expected = RedisServer.Exchange(expecting, RandomListings.Send(commands) + Marker, MarkerReply);
            string actual = client.Send(RandomListings.Send(commands));
            Assert.True(RandomListings.AreAlike(commands, expected, actual), $"step {step}:\n{string.Join('\n', commands)}\nredis: {expected}\nours:  {actual}");
        }
    }

    [RedisTheory]
    [InlineData("")]
    [InlineData("HELLO 3\r\n")]
    public void Commands_of_operators_are_those_of_redis(string preamble) => Compare(preamble, [.. OperatorCorpus.Lines]);

    [RedisFact]
    public void Commands_are_described_as_in_redis()
    {
        // Redis 7.0 has none of the commands that came later or are our own, and containers hold more there.
        // ZRANK has gained an option, and scripts may now call the blocking pops and WAIT.
        string[] lines =
        [
            .. CommandTable.Rows.Where(spec => spec.Subcommands.Count == 0 && Version.Parse(spec.Since) < new Version(7, 1) && !spec.Summary.EndsWith("(Holdfast only)", StringComparison.Ordinal))
                .Where(spec => spec.Group != "sentinel") // Redis has these only when it runs as a sentinel
                .Where(spec => spec.Name is not ("zrank" or "zrevrank" or "wait"))
                .Where(spec => spec.Name is not ("blpop" or "brpop" or "blmove" or "brpoplpush" or "bzpopmin" or "bzpopmax"))
                .Select(spec => $"COMMAND INFO {spec.FullName}"),
        ];
        Compare("", lines);
        Compare("HELLO 3\r\n", lines);
    }

    [RedisFact]
    public void Protocol_errors_are_those_of_redis_and_end_the_connection()
    {
        using RedisServer redis = new();
        foreach (string input in new[]
        {
            "*1\r\nPING\r\n", "*1\r\n:1\r\n", "*1\r\n$x\r\n", "*1\r\n$-1\r\n", "*1\r\n$01\r\n", "*x\r\n", "*+1\r\n", "*9999999999999\r\n",
            "GET \"a\r\n", "GET 'a'b\r\n", "*1\r\n$600000000\r\n", new string('a', 70_000), "*" + new string('1', 70_000), "*1\r\n$" + new string('1', 70_000),
            "POST / HTTP/1.1\r\n", "QUIT\r\nPING\r\n", "*0\r\n*-1\r\n\r\nQUIT now\r\n",
        })
        {
            using Socket socket = redis.Connect();
            using FakeConnection client = new FakeNode().Connect();
            string expected = RedisServer.Exchange(socket, input, "");
            string actual = client.Send(input) + (client.Session.CloseAfterFlush ? "<closed>" : "<open>");
            Assert.True(expected == actual, $"{input[..Math.Min(input.Length, 50)]}\nredis: {expected}\nours:  {actual}");
        }
    }

    [RedisFact]
    public void Patterns_match_the_same_keys_as_in_redis()
    {
        string[] keys = ["a", "aa", "ab", "abc", "b", "[", "]", "a*b", "a?b", "a\\b", "-", "^", "a-c", "aXb", "a]b", "hello", "hallo", "hxllo"];
        string[] patterns =
        [
            "*", "a*", "*b", "a?b", "a\\*b", "a\\?b", "a\\\\b", "[ab]", "[^ab]", "[a-b]*", "[b-a]", "[", "[a", "[^", "[]", "[\\]]", "[a-", "a[]b]b", "h[ae]llo",
            "h[^e]llo", "h*o", "**", "?", "??", "\\", "a\\", "[-]", "[^-]", "[a\\-c]", "x", "*\\*",
        ];
        IEnumerable<string> lines = keys.Select(key => FakeConnection.Encode("SET", key, "1")).Concat(
            patterns.SelectMany(pattern => keys.Select(key => FakeConnection.Encode("DEL", "only") + FakeConnection.Encode("EXISTS", "only")
                + FakeConnection.Encode("FLUSHALL") + FakeConnection.Encode("SET", key, "1") + FakeConnection.Encode("KEYS", pattern))));
        Compare("", [.. lines.Select(line => line[..^2])]);
    }

    private static void Compare(string preamble, string[] lines, int partitions = 4) =>
        Comparison.WithRedis7(preamble, lines, partitions);
}
