using Holdfast.Api;
using Holdfast.Cli.Tests.Support;
using Holdfast.Cli.Tests.Types;
using Holdfast.Redis;
using Holdfast.RedisClient;
using Holdfast.Transfer.Migrate.Indexes;

namespace Holdfast.Cli.Tests.Migrate;

/// <summary>Search indexes in migrations and imports.</summary>
public sealed class IndexMigrationTests
{
    private static readonly Dictionary<string, string> Infos = new()
    {
        ["stack7"] = """
            index_options [ NOFREQS ] index_definition [ key_type HASH prefixes [ '' ] default_score 1 ] attributes [
            [ identifier title attribute title type TEXT WEIGHT 2 SORTABLE NOSTEM ]
            [ identifier tags attribute tags type TAG SEPARATOR ; CASESENSITIVE ]
            [ identifier price attribute price type NUMERIC SORTABLE UNF ] ] stopwords_list [ ]
            """,
        ["redis8"] = """
            index_options [ ] index_definition [ key_type JSON prefixes [ a: b: ] default_score 1 indexes_all false ] attributes [
            [ identifier $.t attribute t type TAG SEPARATOR '' INDEXEMPTY ]
            [ identifier $.v attribute v type VECTOR algorithm HNSW data_type FLOAT32 dim :2 distance_metric L2 M :8 ef_construction :50
            INDEXMISSING ] ]
            """,
        ["filtered"] = "index_definition [ key_type HASH prefixes [ a ] filter @n>1 ] attributes [ [ identifier n attribute n type GEO ] ]",
        ["vague"] = "index_definition [ key_type HASH prefixes [ a ] ] attributes [ [ identifier v attribute v type VECTOR ] ]",
    };

    [Fact]
    public async Task A_follower_rebuilds_the_definitions_and_repeats_their_changes()
    {
        using var redis = new MockSearchRedis(
            Infos, "FT._CREATEIFNX redis8 SCHEMA t TAG", "FT._ALTERIFNX stack7 SCHEMA ADD price NUMERIC", "FT._ALIASDELIFX none",
            "MULTI", "HSET h title the tags A;b color red", "_FT._CREATEIFNX brief SCHEMA color TAG", "INCR count", "EXEC",
            "_FT._DROPINDEXIFX brief _FORCEKEEPDOCS", "FT._DROPINDEXIFX none _FORCEKEEPDOCS", "FT._ALTERIFNX stack7 SCHEMA ADD color TAG",
            "FT._ALIASADDIFNX current stack7", "_FT._CREATEIFNX late SCHEMA color TAG", """JSON.SET b:1 $ {"t":"x"}""");
        await using SampleNode node = await SampleNode.StartAsync(KeyType.Json);
        await using var follower = new RunningFollower(redis.Address, node.Node);
        await follower.SaysAsync("now follows");
        await SampleNode.UntilAsync(async () => (await node.CallAsync("EXISTS", "b:1")).Number == 1);

        Assert.Equal(["late", "redis8", "stack7"], await NamesAsync(node));
        Assert.Equal(1, await CountAsync(node, "current", "@title:the @tags:{A} @color:{red}"));
        Assert.Equal(0, await CountAsync(node, "current", "@tags:{a}"));
        Assert.Equal(1, await CountAsync(node, "redis8", "@t:{x} ismissing(@v)"));
        Assert.Equal("1", (await node.CallAsync("GET", "count")).Text);
        Assert.Matches("skipped FT.CREATE filtered: .*FILTER", follower.Output);
        Assert.Matches("skipped FT.CREATE vague: .*algorithm", follower.Output);
        Assert.Equal(2, follower.Output.AsSpan().Count("skipped"));
    }

    [Fact]
    public async Task The_options_of_a_field_are_in_the_order_that_redis_parses()
    {
        const string Schema = "t AS t TEXT WEIGHT 2 NOSTEM INDEXMISSING SORTABLE UNF n AS n NUMERIC INDEXMISSING SORTABLE";
        await using SampleNode node = await SampleNode.StartAsync(KeyType.Json);
        await node.CallAsync([.. $"FT.CREATE goods SCHEMA {Schema}".Split(' ').Select(static word => (RedisWord)word)]);

        var index = new IndexInfo([.. "goods"u8], await node.CallAsync("FT.INFO", "goods"));
        Assert.Contains(Schema, string.Join(' ', index.Commands[0].Select(System.Text.Encoding.ASCII.GetString)), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_check_names_the_unsupported_definitions()
    {
        using var redis = new MockSearchRedis(Infos);
        var cli = new CliRun { HasNodes = true };

        Assert.Equal(1, await cli.RunAsync("migrate", "check", redis.Address));
        Assert.Matches("(?s)the index filtered.*FILTER.*the index vague.*2 search indexes.*stack7, redis8", cli.Output);
    }

    [Fact]
    public async Task An_import_fails_only_if_the_dump_has_indexes()
    {
        using var directory = new TemporaryDirectory();
        await using SampleNode node = await SampleNode.StartAsync(KeyType.Json);
        for (int indexes = 0; indexes <= 1; indexes++)
        {
            await File.WriteAllBytesAsync(directory.PathOf("dump.rdb"), MockSearchRedis.Dump(indexes));
            var cli = new CliRun { HasNodes = true };
            Assert.Equal(indexes, await cli.RunAsync("import", directory.PathOf("dump.rdb"), "--endpoint", $"{node.Node.Endpoint}"));
            Assert.Equal(indexes, cli.Error.AsSpan().Count("--accept-loss indexes"));
        }

        await node.RunAsync("import", directory.PathOf("dump.rdb"), "--accept-loss", "indexes");
    }

    [Theory]
    [InlineData("aof", "_FT._CREATEIFNX")]
    [InlineData("redis", "FT.CREATE")]
    public async Task A_file_of_commands_creates_its_indexes_and_names_those_that_fail(string format, string create)
    {
        string[] commands =
            ["HSET a color red", $"{create} goods SCHEMA color TAG", $"{create} bad SCHEMA color NONSENSE", "HSET b color red"];
        await using SampleNode node = await SampleNode.StartAsync(KeyType.Json);
        var cli = new CliRun { HasNodes = true, Input = string.Concat(commands.Select(MockSearchRedis.Encode)) };

        Assert.Equal(1, await cli.RunAsync("import", "-", "--format", format, "--endpoint", $"{node.Node.Endpoint}", "--timeout", "60s"));
        Assert.Matches("(?s)skipped FT.CREATE bad.*--accept-loss indexes\n", cli.Error);
        Assert.Equal(2, await CountAsync(node, "goods", "@color:{red}"));
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public async Task An_export_fails_if_its_user_may_not_list_the_indexes()
    {
        await using SampleNode node = await SampleNode.StartAsync(KeyType.Json);
        await node.CallAsync("FT.CREATE", "goods", "SCHEMA", "n", "NUMERIC");
        await node.CallAsync("ACL", "SETUSER", "searcher", "on", ">secret-of-the-searcher", "~*", "+@read", "+info", "+@search");
        await node.CallAsync("ACL", "SETUSER", "reader", "on", ">secret-of-the-reader", "~*", "+@read", "+info", "-@search");
        Assert.Contains("users are not exported", await ExportAsync(node, "searcher"), StringComparison.Ordinal);
        Assert.EndsWith("--accept-loss indexes\n", await ExportAsync(node, "reader", status: 1), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_migration_copies_the_indexes_of_a_cluster_and_a_mirror_only_adds_new_ones()
    {
        const string Create = "FT.CREATE first ON JSON PREFIX 1 a: SCORE 0.5 STOPWORDS 1 x SCHEMA $.t AS t TAG $.w TEXT WEIGHT 3 NOSTEM "
            + "$.v AS v VECTOR HNSW 8 TYPE FLOAT64 DIM 3 DISTANCE_METRIC COSINE M 4";
        await using SampleNode old = await SampleNode.StartAsync(KeyType.Json);
        await using SampleNode node = await SampleNode.StartAsync(KeyType.Json);
        await old.CallAsync([.. Create.Split(' ').Select(static word => (RedisWord)word)]);
        await old.CallAsync("FT.ALIASADD", "current", "first");
        await using var follower = new RunningFollower($"holdfast://{old.Node.Endpoint}", node.Node);
        await follower.SaysAsync("in sync");
        await node.RunAsync("migrate", "switch");
        Assert.Equal(
            (await old.CallAsync("FT.INFO", "current")).Items.Take(8).Select(old.TextOf),
            (await node.CallAsync("FT.INFO", "current")).Items.Take(8).Select(node.TextOf));

        await node.CallAsync("FT.CREATE", "second", "SCHEMA", "n", "NUMERIC");
        await old.CallAsync("FT.CREATE", "own", "SCHEMA", "n", "NUMERIC");
        await using RedisLink from = await SampleNode.ConnectAsync(node.Node);
        await using RedisLink to = await SampleNode.ConnectAsync(old.Node);
        Assert.Null(await IndexMirror.RunAsync(from, to, fence: null, default));
        Assert.Equal(["first", "own", "second"], await NamesAsync(old));

        await node.CallAsync("FT.ALTER", "second", "SCHEMA", "ADD", "color", "TAG");
        await node.CallAsync("FT.ALIASUPDATE", "current", "second");
        await old.CallAsync("HSET", "cup", "color", "red");
        Assert.Null(await IndexMirror.ExtendAsync(from, to, fence: null, [], default));
        Assert.Equal(1, await CountAsync(old, "current", "@color:{red}"));
    }

    private static async Task<string> ExportAsync(SampleNode node, string? user = null, int status = 0)
    {
        var cli = new CliRun { HasNodes = true };
        if (user is not null)
        {
            (cli.Variables["HOLDFAST_USER"], cli.Variables["HOLDFAST_SECRET"]) = (user, $"secret-of-the-{user}");
        }

        Assert.True(await cli.RunAsync("export", "-", "--endpoint", $"{node.Node.Endpoint}", "--timeout", "60s") == status, cli.Error);
        return cli.Error;
    }

    private static async Task<IEnumerable<string>> NamesAsync(SampleNode node) =>
        (await node.CallAsync("FT._LIST")).Items.Select(static name => name.Text!).Order();

    private static async Task<long> CountAsync(SampleNode node, string index, string query) =>
        (await node.CallAsync("FT.SEARCH", index, query, "DIALECT", 2)).Items[0].Number;
}
