using System.Buffers;
using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Data.Drafts;

/// <summary>Drafts on large keys without a local replica. The programs run at a proxy, which has no replicas at all.</summary>
public sealed class RemoteKeyTests : IDisposable
{
    private const int Large = 50_000;

    private readonly RecordingSink _sink = new();
    private TestCluster _cluster = null!;
    private TestProxy _proxy = null!;
    private CommandClient _client = null!;
    private ulong _lastId;

    public void Dispose() => _cluster.Dispose();

    [Theory]
    [InlineData(1, false)]
    [InlineData(2, true)]
    [Trait("Tier", "Extended")]
    public void Random_programs_have_the_same_results_on_remote_keys_as_on_local_ones(ulong seed, bool asBatch)
    {
        Start(maxFetchCost: 300);
        var random = new SeededRandom(seed);
        for (int i = 0; i < 250; i++)
        {
            string[][] scripts = [.. Enumerable.Range(0, random.Next(1, 4))
                .Select(_ => Enumerable.Range(0, random.Next(1, 6)).Select(_ => RandomCommand(random)).ToArray())];

            string[] local = RunAll(_cluster[0].Engine, scripts, "here", asBatch);
            string[] remote = RunAll(_proxy.Engine, scripts, "away", asBatch);

            Assert.True(
                local.SequenceEqual(remote),
                $"{string.Join("; ", scripts.SelectMany(script => script))}\n{string.Join("; ", local)}\n{string.Join("; ", remote)}");
        }

        string[][] contents = [[.. "abc".SelectMany(tag => "lsz".SelectMany(type => ReadsOf($"{{{tag}}}{type}#")))]];
        Assert.Equal(RunAll(_cluster[1].Engine, contents, "here", asBatch), RunAll(_cluster[1].Engine, contents, "away", asBatch));
    }

    [Theory]
    [InlineData("LMove {a}list {b}other RIGHT LEFT", "member49999")]
    [InlineData("LMove {b}short {a}list LEFT LEFT", "only")]
    [InlineData("LMPop {b}none {a}list LEFT", "*2 {a}list *1 member0")]
    [InlineData("SMove {a}set {b}few member7", "1")]
    [InlineData("SInter {a}set {b}few", "*1 member1")]
    [InlineData("SDiffStore {a}sorted {b}few {a}set", "1")]
    [InlineData("ZRangeStore {b}top {a}sorted 0 9 REV", "10")]
    [InlineData("ZInter {b}few {a}sorted WITHSCORES", "*1 member1 2")]
    [InlineData("GeoSearchStore {b}near {a}sorted FROMMEMBER member0 BYRADIUS 5 km ASC COUNT 3 STOREDIST", "3")]
    [Trait("Tier", "Extended")]
    public void A_command_on_a_large_collection_does_not_copy_it(string command, string result)
    {
        Start();
        foreach (string key in command.Split(' ').Where(static word => word.StartsWith("{a}", StringComparison.Ordinal)))
        {
            string add = key switch { "{a}list" => "RPush", "{a}set" => "SAdd", _ => "ZAdd" };
            Fill($"{add} {key}", i => add == "ZAdd" ? $"{i} member{i}" : $"member{i}");
        }

        _client.Run("RPush {b}short only", "SAdd {b}few member1 stranger");
        _cluster.Steps(1_000);
        _cluster.Network.Sent.Clear();

        Assert.Equal([result], RunAll(_proxy.Engine, [[command]], "", asBatch: false));

        Assert.InRange(_cluster.Network.Sent.Sum(frame => frame.Length), 1, Large);
    }

    [Theory]
    [InlineData("SInterCard", 1, 10, "10", 20_000)]
    [InlineData("ZInterCard", 1, 10, "10", 20_000)]
    [InlineData("SInterCard", 20, 10, "10", 100_000)]
    [InlineData("ZInterCard", 5_000, 10, "4", 4_000_000)]
    [Trait("Tier", "Extended")]
    public void A_count_with_a_limit_reads_only_until_it_has_enough_matches(string count, int step, int limit, string result, int maxBytes)
    {
        const int Members = 20_000;
        Start();
        (string add, string score) = count == "SInterCard" ? ("SAdd", "") : ("ZAdd", "1 ");
        _client.Run(
            $"{add} {{a}}x {string.Join(' ', Enumerable.Range(0, Members).Select(i => $"{score}member{i}"))}",
            $"{add} {{b}}x {string.Join(' ', Enumerable.Range(0, Members).Select(i => $"{score}member{i * (i % step == 0 ? 1 : -1)}"))}");
        _cluster.Steps(1_000);
        _cluster.Network.Sent.Clear();

        Assert.Equal([result], RunAll(_proxy.Engine, [[$"{count} {{a}}x {{b}}x LIMIT {limit}"]], "", asBatch: false));

        Assert.InRange(_cluster.Network.Sent.Sum(frame => frame.Length), 1, maxBytes);
    }

    [Theory]
    [InlineData("RPush", "", "LRange # 0 -1")]
    [InlineData("SAdd", "", "SMembers #")]
    [InlineData("ZAdd", "7 ", "ZRange # 0 -1 WITHSCORES")]
    [InlineData("HSet", "field# ", "HGetAll #")]
    [Trait("Tier", "Extended")]
    public void A_collection_that_is_fetched_in_parts_moves_whole(string add, string before, string read)
    {
        Start();
        Fill($"{add} {{a}}from", i => $"{before}member#".Replace("#", $"{i}", StringComparison.Ordinal));
        string[] content = RunAll(_cluster[0].Engine, [[read]], "{a}from", asBatch: false);

        RunAll(_proxy.Engine, [["Rename {a}from {b}to"]], "", asBatch: true);

        Assert.InRange(content[0].Length, 512 << 10, int.MaxValue);
        Assert.Equal(content, RunAll(_cluster[0].Engine, [[read]], "{b}to", asBatch: false));
    }

    [Theory]
    [InlineData("ZRem {a}x member0", "List {a {b", "1")]
    [InlineData("ZRem {a}x member0", "List {c {d", "0")]
    [InlineData("ZRemRangeByRank {a}x 0 -1", "List {a {b", "0")]
    [InlineData("ZAdd {a}x 1 stranger", "ZInterStore {c}out {a}x {b}few", "2")]
    [InlineData("ZRem {a}x member0", "ZDiffStore {c}out {b}few {a}x", "2")]
    [Trait("Tier", "Extended")]
    public void A_listing_or_intersection_after_a_write_does_not_copy_the_collection(string write, string next, string count)
    {
        Start();
        Fill("ZAdd {a}x", static i => $"1 member{i}");
        _client.Run("SAdd {b}few member0 stranger");
        _cluster.Steps(1_000);
        _cluster.Network.Sent.Clear();

        Assert.Equal(count, RunAll(_proxy.Engine, [[write], [next]], "", asBatch: false)[1]);

        Assert.InRange(_cluster.Network.Sent.Sum(frame => frame.Length), 1, Large);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void At_the_memory_limit_a_script_moves_a_backlog_but_does_not_copy_it(bool isRemote)
    {
        Start();
        string[] jobs = [.. Enumerable.Range(0, 200).Select(static i => $"{i}".PadRight(20_000, 'x'))];
        _client.Run($"ZAdd {{a}}due 1 {string.Join(" 1 ", jobs)}");
        foreach (TestNode node in _cluster.Nodes)
        {
            node.Engine.MemorySettings = node.Engine.MemorySettings with { MaxBytes = 1 << 20 };
        }

        _cluster.Steps(1_100);
        IEngine engine = isRemote ? _proxy.Engine : _cluster[0].Engine;
        Program Migration(int lastRemoved) => new(send =>
        {
            send($"ZRemRangeByRank {{a}}due 0 {lastRemoved}");
            send($"RPush {{b}}ready {string.Join(' ', jobs)}");
            send($"RPush {{c}}notify {jobs[0]}");
        })
        { Rule = FullMemoryRule.JudgesFirstWrite };

        Assert.True(engine.Open(_sink).TryRun(++_lastId, Migration(lastRemoved: 0), [], timeoutMs: 0));
        _cluster.Until(() => _sink.Find(_lastId) is not null);
        Assert.Equal(FaultCode.MemoryFull, _sink.Find(_lastId)!.Fault);

        Run(engine, Migration(lastRemoved: -1));
        Assert.Equal(["0", "200"], _client.Run("ZCard {a}due", "LLen {b}ready"));
    }

    [Fact]
    public void Field_deadlines_survive_a_fetch_in_parts()
    {
        const string Deadline = "70000000000000";
        Start();
        Fill("HSet {a}from", i => $"field{i} value");
        _client.Run($"HPExpireAt {{a}}from {Deadline} FIELDS 2 field1 field2");

        RunAll(_proxy.Engine, [["Rename {a}from {b}to"]], "", asBatch: true);

        string[][] read = [["HPExpireTime {b}to FIELDS 3 field1 field2 field3"]];
        Assert.Equal([$"*3 {Deadline} {Deadline} -1"], RunAll(_cluster[0].Engine, read, "", asBatch: false));
    }

    [Theory]
    [InlineData("Rename")]
    [InlineData("Copy")]
    public void A_large_collection_is_not_copied_for_a_destination_that_must_be_absent_and_exists(string command)
    {
        Start();
        _client.Run($"RPush {{a}}list {string.Join(' ', Enumerable.Repeat(new string('x', 100), 2_000))}", "RPush {b}taken x");
        _cluster.Steps(1_000);
        _cluster.Network.Sent.Clear();
        var program = new Program(send => send($"{command} {{a}}list {{b}}taken"))
        {
            Flags = RequestFlags.IfDestinationAbsent,
            IsBatched = true,
        };

        Run(_proxy.Engine, program);

        Assert.Equal(["ConditionFailed"], program.Results);
        Assert.InRange(_cluster.Network.Sent.Sum(frame => frame.Length), 1, 50_000);
        Assert.Equal(["2000", "1"], _client.Run("LLen {a}list", "LLen {b}taken"));
    }

    [Theory]
    [InlineData("Rename {a}x {a}new", "0 1000 2000")]
    [InlineData("Copy {a}x {a}y;LPop {a}x", "1999 2000 0")]
    [InlineData("LPop {a}x;Rename {a}x {a}y;RPush {a}y 1 2;RPush {a}x 3", "1 2001 0")]
    [InlineData("Rename {a}x {a}new;Rename {a}y {a}x;Rename {a}new {a}y", "1000 2000 0")]
    public void A_collection_that_is_renamed_within_its_partition_is_not_logged(string script, string lengths)
    {
        Start();
        string Elements(int count) => string.Join(' ', Enumerable.Repeat(new string('x', 100), count));
        _client.Run($"RPush {{a}}x {Elements(2_000)}", $"RPush {{a}}y {Elements(1_000)}");
        _cluster.Steps(1_000);
        _cluster.Network.Sent.Clear();

        RunAll(_cluster[0].Engine, [script.Split(';')], "", asBatch: true);

        Assert.InRange(_cluster.Network.Sent.Sum(frame => frame.Length), 1, 50_000);
        Assert.Equal(lengths.Split(' '), _client.Run("LLen {a}x", "LLen {a}y", "LLen {a}new"));
    }

    [Fact]
    public void A_rename_is_not_committed_if_its_source_has_expired_since_the_script_before()
    {
        Start();
        _client.Run($"RPush {{a}}x {string.Join(' ', Enumerable.Repeat(new string('x', 100), 30))}", "RPush {a}y old");
        var rename = new Program(send => send("Rename {a}x {a}y;Expire {a}y;LLen {a}y")) { IsBatched = true };

        Run(_proxy.Engine, new Program(send => send("Expire {a}x")) { Expiry = Expiry.After(1), Following = rename });
        if (_sink.Replies[^1].Number == 1)
        {
            Run(_proxy.Engine, rename);
        }

        Assert.Equal([rename.Results[^1]], _client.Run("LLen {a}y"));
    }

    [Fact]
    public void Random_renames_of_remote_collections_have_the_same_results_as_direct_ones()
    {
        Start(maxFetchCost: 300);
        var random = new SeededRandom(3);
        string[] keys = ["{a}x#", "{a}y#", "{a}z#", "{b}x#"];
        string Key() => keys[random.Next(keys.Length)];
        string Next() => random.Next(10) switch
        {
            < 3 => $"RPush {Key()} {string.Join(' ', Enumerable.Range(0, 30).Select(_ => $"{random.Next(1000)}".PadLeft(100, '0')))}",
            3 or 4 => $"LPop {Key()} {random.Next(1, 30)}",
            5 => $"Copy {Key()} {Key()}",
            _ => $"Rename {Key()} {Key()}",
        };
        string[] Direct(IEnumerable<string> commands, string suffix) =>
            _client.Run([.. commands.Select(command => command.Replace("#", suffix, StringComparison.Ordinal))]);
        string[] reads = [.. keys.Select(static key => $"LRange {key} 0 -1")];
        for (int i = 0; i < 60; i++)
        {
            string[][] scripts = [.. Enumerable.Range(0, random.Next(1, 4))
                .Select(_ => Enumerable.Range(0, random.Next(1, 4)).Select(_ => Next()).ToArray())];

            Array.ForEach([.. scripts.SelectMany(static script => script)], command => Direct([command], "direct"));
            RunAll(_proxy.Engine, scripts, "away", asBatch: true);

            Assert.Equal(Direct(reads, "direct"), Direct(reads, "away"));
        }
    }

    [Theory]
    [InlineData("SetBit {a}s 77 1;GetBit {a}s 4000000")]
    [InlineData("Append {a}s x;GetRange {a}s -9 -1")]
    [InlineData("SetRange {a}s 500000 abc;Measure {a}s")]
    [InlineData("BitField {a}s INCRBY u8 #9000 1;BitFieldReadOnly {a}s GET i64 3")]
    [InlineData("Expire {a}s;Deadline {a}s")]
    public void A_program_copies_only_the_parts_of_a_long_string_that_it_uses(string script)
    {
        Start();
        _client.Run("SetRange {a}s 1000000 x");
        _cluster.Steps(1_000);
        _cluster.Network.Sent.Clear();
        var program = new Program(send => send(script)) { IsBatched = true };

        Run(_cluster[0].Engine, program);

        // Copying eight bytes costs one.
        Assert.InRange(program.WorkCost, 1, 10_000);
        Assert.InRange(_cluster.Network.Sent.Sum(frame => frame.Length), 0, 50_000);
    }

    [Theory]
    [InlineData("SetBit {a}s 0 0;Put {a}s abc;SetRange {a}s 5000 x;GetRange {a}s 0 2", "abc")]
    [InlineData("Put {a}s abc;Append {a}s d;GetRange {a}s 0 9000", "abcd")]
    [InlineData("Append {a}s xyz;GetRange {a}s -5 -1", "ssxyz")]
    public void An_operation_in_a_batch_sees_what_the_earlier_ones_left_of_a_long_string(string batch, string result)
    {
        Start();
        _client.Run($"Put {{a}}s {new string('s', 8192)}");
        var program = new Program(send => send(batch)) { IsBatched = true };

        Run(_cluster[0].Engine, program);

        Assert.Equal(result, program.Results[^1]);
    }

    [Fact]
    public void Geo_searches_store_the_same_places_from_a_remote_key_as_from_a_local_one()
    {
        Start(maxFetchCost: 300);
        string places = string.Join(' ', Enumerable.Range(0, 1_000).Select(static i => $"{i % 40} {i / 40} p{i}"));
        _client.Run($"GeoAdd {{a}}here {places} 2 2 storedist", $"GeoAdd {{a}}away {places} 2 2 storedist");
        string[] searches =
        [
            "GeoSearchStore {b}# {a}# FROMLONLAT 5 5 BYRADIUS 300 km",
            "GeoSearchStore {b}# {a}# FROMMEMBER storedist BYBOX 500 500 km DESC COUNT 3 STOREDIST",
            "GeoSearchStore {b}# {a}# FROMMEMBER p90 BYRADIUS 400 km COUNT 2 ANY",
            "GeoSearchStore {b}# {a}# FROMLONLAT 90 5 BYRADIUS 1 km",
            "GeoSearchStore {b}# {a}# FROMMEMBER none BYRADIUS 1 km",
            "GeoSearchStore {b}# {a}# FROMMEMBER p90 BYRADIUS 1 km WITHDIST",
            "GeoRadiusStore {a}# {b}# 5 5 200 km STOREDIST any COUNT 4",
            "GeoRadiusByMemberStore {a}# {b}# storedist 200 km DESC STORE any COUNT 4",
            "ZRem {a}# p205;GeoRadiusStore {a}# {b}# 5 5 200 km STORE any;ZAdd {a}# 1 new",
        ];
        foreach (string search in searches)
        {
            string[][] script = [[.. search.Split(';'), "ZRange {b}# 0 -1 WITHSCORES", "ZCard {a}#"]];

            Assert.Equal(RunAll(_cluster[0].Engine, script, "here", asBatch: false), RunAll(_proxy.Engine, script, "away", asBatch: false));
        }

        Assert.Equal(["8"], _client.Run("ZCard {b}away"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Reads_of_several_streams_have_the_same_results_without_copying_them(bool asBatch)
    {
        const int Entries = 2_000;
        Start();
        foreach (string key in new[] { "{a}here", "{b}here", "{a}away", "{b}away" })
        {
            _client.Run($"XAdd {key} 1-1 f a", $"XAdd {key} 2-1 f b", $"XGroupCreate {key} g 0");
            _client.Run([.. Enumerable.Range(3, Entries).Select(i => $"XAdd {key} {i}-1 f {new string('x', 100)}")]);
        }

        string[][] scripts =
        [
            ["XRead {a}# {b}# {c}# 1 \0 0 1-1 0", "XRead {a}# {b}# 1 \0 $ 9999-1", "XRead {a}# {b}# 1 \0 0 bad"],
            ["XReadGroup {a}# {c}# g c 1 \0 > >", "XReadGroup {a}# {b}# g c 1 \0 > >", "XReadGroup {b}# {a}# g c 1 \0 > 0"],
        ];
        string[] local = RunAll(_cluster[0].Engine, scripts, "here", asBatch);
        _cluster.Steps(1_000);
        _cluster.Network.Sent.Clear();

        Assert.Equal(local, RunAll(_proxy.Engine, scripts, "away", asBatch));

        Assert.Equal("*2 *2 {b}# *1 *2 2-1 *2 f b *2 {a}# *1 *2 1-1 *2 f a", local[^1]);
        Assert.InRange(_cluster.Network.Sent.Sum(frame => frame.Length), 1, Entries * 100 / 2);
    }

    [Theory]
    [InlineData("ZInter {a}large {b}medium {c}small WITHSCORES")]
    [InlineData("ZInterStore {d}out {a}large {b}medium {c}small;ZRange {d}out 0 -1 WITHSCORES")]
    [InlineData("ZUnionStore {d}out {a}large {b}medium {c}small;ZRange {d}out 0 0 WITHSCORES")]
    public void Scores_are_added_from_the_smallest_key_on_wherever_the_keys_are(string commands)
    {
        Start(maxFetchCost: 600);
        _client.Run("ZAdd {c}small 0.3 m 9 a", "ZAdd {b}medium 0.2 m 9 b 9 c", "ZAdd {a}large 0.1 m 9 d 9 e 9 f");

        foreach (IEngine engine in new IEngine[] { _cluster[0].Engine, _proxy.Engine })
        {
            // In the order of the arguments, and with the large key first, the sum would be 0.6000000000000001.
            Assert.Equal("*1 m 0.6", RunAll(engine, [commands.Split(';')], "", asBatch: false)[^1]);
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Commands_on_several_documents_are_atomic_and_copy_none(bool asBatch)
    {
        Start();
        string document = $"[0,0,\"{new string('x', 300_000)}\"]";
        _client.Run($"JsonSet {{a}}x $ {document}", $"JsonSet {{b}}x $ {document}", "Put {c}text 1");
        _cluster.Steps(1_000);
        _cluster.Network.Sent.Clear();
        string[] script =
        [
            "JsonMSet {a}x {b}x {a}x {c}new $[0] [1] $[0] 2 $[0][0] 3 $ [4]",
            "JsonMSet {c}new {a}x {b}x $ 9 $[0] 9 $[7] 9",
            "JsonMSet {a}x {c}none $[0] 9 $[0] 9",
            "JsonMSet {a}x {b}x {c}text $[0] 9 $ [ $ 9",
            "JsonMSet {a}x {b}x $[0] 9 $",
            "JsonMGet {a}x {b}x $[",
            "JsonMGet {b}x {c}text {a}x {c}new $[0]",
        ];

        string[] results = RunAll(_proxy.Engine, [script], "", asBatch);

        const string Error = "InvalidArgument";
        Assert.Equal(["Ok", Error, Error, "WrongType", Error, Error, "*4 [2] Null [[3]] [4]"], results);
        Assert.Equal([results[^1], "Ok", "*2 5 6"], _client.Run(script[^1], "JsonMSet {a}x {b}x [1] 5 [1] 6", "JsonMGet {a}x {b}x [1]"));
        Assert.InRange(_cluster.Network.Sent.Sum(frame => frame.Length), 1, 100_000);
    }

    [Fact]
    public void A_document_that_is_fetched_in_parts_arrives_whole()
    {
        Start();
        string elements = string.Join(',', Enumerable.Range(0, 1_000).Select(static i => $"\"{i:D900}\""));
        _client.Run("JsonSet {a}x $ []");
        _client.Run([.. Enumerable.Repeat($"JsonArrAppend {{a}}x $ [{elements}]", 5)]);

        RunAll(_proxy.Engine, [["Rename {a}x {b}x"]], "", asBatch: true);

        Assert.Equal([$"[{string.Join(',', Enumerable.Repeat($"[{elements}]", 5))}]"], _client.Run("JsonGet {b}x"));
    }

    [Fact]
    public void Requests_whose_results_are_ignored_and_loops_of_pops_take_few_runs()
    {
        Start();
        Fill("RPush {a}list", i => $"{i}");
        var pushes = new Program(send => Enumerable.Range(0, 5_000).ToList().ForEach(i => send($"RPush {{a}}list new{i}")));
        var pops = new Program(send => _ = Enumerable.Range(0, 500).TakeWhile(_ => send("LPop {a}list") != "Null").Count());

        Run(_proxy.Engine, pushes, "{a}list");
        Run(_proxy.Engine, pops, "{a}list");

        Assert.InRange(pushes.Runs, 2, 4);
        Assert.InRange(pops.Runs, 2, 4);
        Assert.Equal([$"{Large + 4_500}", "500", "new4999"], _client.Run("LLen {a}list", "LIndex {a}list 0", "LIndex {a}list -1"));
    }

    [Fact]
    public void Scripts_that_each_read_a_whole_large_key_share_one_copy_of_it()
    {
        const int KeyBytes = 400_000;
        Start();
        _client.Run($"RPush {{a}}list {new string('x', KeyBytes)}");
        _cluster.Steps(1_000);
        _cluster.Network.Sent.Clear();

        string[] results = RunAll(_proxy.Engine, [.. Enumerable.Repeat<string[]>(["LIndex {a}list 0"], 20)], "", asBatch: false);

        Assert.All(results, result => Assert.Equal(KeyBytes, result.Length));
        Assert.InRange(_cluster.Network.Sent.Sum(frame => frame.Length), KeyBytes, 2 * KeyBytes);
    }

    [Fact]
    public void A_chain_of_dependent_requests_fetches_the_key_once_the_reruns_cost_more()
    {
        Start();
        _client.Run($"RPush {{a}}list {string.Join(' ', Enumerable.Range(1, 2_000))}");
        string index = "";
        var chain = new Program(send =>
        {
            index = "0";
            for (int i = 0; i < 1_000 && index != "Null"; i++)
            {
                index = send($"LIndex {{a}}list {index}");
            }
        });

        Run(_proxy.Engine, chain, "{a}list");

        Assert.Equal("1000", index);
        Assert.InRange(chain.Runs, 3, 40);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_stream_of_writes_at_another_leader_starves_neither_a_program_nor_a_command(bool isLarge)
    {
        Start(maxFetchCost: isLarge ? 300 : int.MaxValue);
        _client.Run("SAdd {a}hot x y z", "SAdd {b}few x", "SAdd {c}few x", "SAdd {d}few x");
        var plain = new RecordingSink();
        IRequestSession[] writers = [.. _cluster.Nodes.Select(node => node.Engine.Open(plain))];
        ulong writes = 0;
        void WriteUntil(Func<bool> isDone) => _cluster.Until(() =>
        {
            writers[writes % 3].Submit(Fakes.Requests.Call(++writes, Function.SAdd, ["{a}hot", $"m{writes}"]));
            return isDone();
        });

        WriteUntil(() => writes > 20);
        Assert.True(_proxy.Engine.Open(_sink).TryRun(++_lastId, new Program(send => send("SMove {a}hot {b}taken y")), [], timeoutMs: 0));
        WriteUntil(() => _sink.Replies.Count == 1);
        Assert.True(_sink.Replies[0].IsDone, _sink.Replies[0].Payload);
        foreach (string command in new[] { "SInter {b}few {a}hot", "SInterStore {c}out {c}few {a}hot", "SInterStore {d}out {d}few {a}hot" })
        {
            BatchSink batch = _client.Begin(1, "", command);
            WriteUntil(() => batch.Reply is not null);
            Assert.Equal([command.StartsWith("SInter ", StringComparison.Ordinal) ? "*1 x" : "1"], CommandClient.Results(batch));
        }

        _cluster.Until(() => plain.Replies.Count == (int)writes);
        Assert.All(plain.Replies, reply => Assert.True(reply.IsDone));
        Assert.Equal([$"{writes + 2}", "*1 y"], _client.Run("SCard {a}hot", "SMembers {b}taken"));
    }

    [Fact]
    public void A_lock_ends_if_its_holder_fails()
    {
        Start();
        _client.Run("SAdd {a}hot x");
        var program = new Program(send => send("SAdd {a}hot y"));
        Assert.True(_proxy.Engine.Open(_sink).TryRun(++_lastId, program, ["{a}hot"u8.ToArray()], timeoutMs: 0));
        var plain = new RecordingSink();
        IRequestSession writer = _cluster[0].Engine.Open(plain);
        ulong writes = 0;
        _cluster.Until(() =>
        {
            writer.Submit(Fakes.Requests.Call(++writes, Function.SAdd, ["{a}hot", $"m{writes}"]));
            return _cluster.Nodes.Any(node => node.Engine.HasDraftLocks);
        });

        _cluster.Kill(_proxy);
        writer.Submit(Fakes.Requests.Call(++writes, Function.SAdd, ["{a}hot", "last"]));

        _cluster.Until(() => plain.Replies.Count == (int)writes);
        Assert.All(plain.Replies, reply => Assert.True(reply.IsDone));
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public void A_command_that_pauses_on_borrowed_blocks_survives_a_flush_and_leaves_no_memory_behind()
    {
        Start();
        foreach (int steps in new[] { 3, 6, 9, 12 })
        {
            Fill("SAdd {a}set", i => $"a{i}");
            Fill("SAdd {b}set", i => $"b{i}");
            BatchSink store = _client.Begin(0, "", "SUnionStore {c}all {a}set {b}set");
            _cluster.Steps(steps);
            for (uint partition = 0; partition < 4; partition++)
            {
                var flush = new Request { Id = ++_lastId, Operation = Operation.Flush, Partition = new PartitionId(partition) };
                _cluster[0].Engine.Open(_sink).Submit(Fakes.Requests.Encode(flush));
            }

            string count = Assert.Single(CommandClient.Results(_client.Wait(store)));
            Assert.Contains(count, new[] { "0", $"{Large}", $"{2 * Large}" });
            _cluster.Until(() => _sink.Replies.Count == (int)_lastId);
        }

        Fill("SAdd {a}set", i => $"a{i}");
        var batch = new BatchBuilder();
        batch.Add(CommandClient.Parse(["SAdd", "{a}set", "one"]));
        batch.Add(new Request { Operation = Operation.Flush });
        _cluster[0].Engine.Open(_sink).Submit(Fakes.Requests.Encode(batch.ToRequest("{a}set"u8) with { Id = ++_lastId }));
        PartitionReplica[] replicas = [.. _cluster.Nodes.SelectMany(node => node.Engine.Replicas.OfType<PartitionReplica>())];
        _cluster.Until(() => replicas.All(replica => replica.Machine.State.UsedBytes == 0));
    }

    private static string[] ReadsOf(string key) => [$"LRange {key} 0 -1", $"SMembers {key}", $"ZRange {key} 0 -1 WITHSCORES"];

    private static string RandomCommand(SeededRandom random)
    {
        T Pick<T>(params T[] choices) => choices[random.Next(choices.Length)];

        // Mostly the keys of the right type, sometimes any.
        string Key(char type) => $"{Pick("{a}", "{b}", "{c}")}{(random.Chance(0.95) ? type : Pick('l', 's', 'z'))}#";
        string End() => random.Chance(0.02) ? "UP" : Pick("LEFT", "right");
        string Member() => $"m{random.Next(7)}";
        string AnySet() => Key(Pick('s', 'z', 'z'));
        return random.Next(26) switch
        {
            0 or 1 or 2 => $"RPush {Key('l')} {Member()} {Member()}",
            3 or 4 => $"LMove {Key('l')} {Key('l')} {End()} {End()}",
            5 => $"LMPop {Key('l')} {Key('l')} {End()} COUNT {random.Next(4)}",
            6 or 7 or 8 => $"SAdd {Key('s')} {Member()} {Member()} {Member()}",
            9 => $"SMove {Key('s')} {Key('s')} {Member()}",
            10 or 11 or 12 => $"ZAdd {Key('z')} {random.Next(9)}.5 {Member()} {Pick("1", "-inf", "0.1")} {Member()}",
            13 => $"ZMPop {Key('z')} {Key('z')} {Pick("MIN", "MAX")}",
            14 or 15 => $"{Pick("SInter", "SInterCard", "SDiff", "SUnion")} {Key('s')} {Key('s')}",
            16 => $"{Pick("SInterStore", "SDiffStore", "SUnionStore")} {Key('s')} {Key('s')} {Key('s')}",
            17 or 18 => $"{Pick("ZInter", "ZDiff")} {AnySet()} {AnySet()} WITHSCORES",
            19 => $"{Pick("ZInterStore", "ZDiffStore")} {Key('z')} {AnySet()} {AnySet()}",
            20 => $"ZRangeStore {Key('z')} {Key('z')} {Pick("1 2", "0 1 REV", "1 9 BYSCORE LIMIT 1 2", "0 1 WITHSCORES")}",
            21 => $"Delete {Key(Pick('l', 's', 'z'))}",
            22 => $"SInterCard {Key('s')} {Key('s')} LIMIT {random.Next(-1, 4)}",
            23 => $"ZInterCard {AnySet()} {AnySet()} {AnySet()} LIMIT {random.Next(3)}",
            _ => Pick(ReadsOf(Key(Pick('l', 's', 'z')))),
        };
    }

    private void Start(int maxFetchCost = 256 << 10)
    {
        EngineOptions Change(EngineOptions options) => options with { MaxFetchCost = maxFetchCost };
        _cluster = TestCluster.Formed(nodes: 3, partitions: 4, Change, segmentBytes: 16 << 20);
        _proxy = _cluster.StartProxy("proxy:1", join: 0, Change);
        _client = new CommandClient(_cluster);
        _cluster.Until(() => _proxy.WaitingFor is null);
        _cluster.Steps(1_100);
    }

    private void Fill(string command, Func<int, string> element) =>
        _client.Run($"{command} {string.Join(' ', Enumerable.Range(0, Large).Select(element))}");

    /// <summary>Runs scripts as one call, on the keys whose # is replaced with a suffix. Returns their results.</summary>
    private string[] RunAll(IEngine engine, string[][] scripts, string suffix, bool asBatch)
    {
        List<Program> programs = [];
        foreach (string[] script in scripts.Reverse())
        {
            string[] commands = [.. script.Select(command => command.Replace("#", suffix, StringComparison.Ordinal))];
            Program program = asBatch ? new(send => send(string.Join(';', commands))) : new(send => Array.ForEach(commands, c => send(c)));
            (program.Following, program.IsBatched) = (programs.FirstOrDefault(), asBatch);
            programs.Insert(0, program);
        }

        for (int done = 0; done < programs.Count; done += (int)_sink.Replies[^1].Number)
        {
            Run(engine, programs[done]);
        }

        // The order of a set's members is not defined.
        return [.. programs.SelectMany(program => program.Results).Zip(
            scripts.SelectMany(script => script),
            (result, command) => command[0] == 'S' ? string.Join(' ', result.Split(' ').Order(StringComparer.Ordinal))
                : suffix.Length == 0 ? result
                : result.Replace(suffix, "#", StringComparison.Ordinal))];
    }

    private void Run(IEngine engine, Program program, params string[] keys)
    {
        Assert.True(engine.Open(_sink).TryRun(++_lastId, program, [.. keys.Select(Encoding.UTF8.GetBytes)], timeoutMs: 0));
        _cluster.Until(() => _sink.Replies.Count == (int)_lastId);
        Assert.True(_sink.Replies[^1].IsDone, _sink.Replies[^1].Payload);
    }

    /// <summary>Sends commands in the form of <see cref="CommandClient"/>, and gets their results as text.</summary>
    private sealed class Program(Action<Func<string, string>> body) : IKeyProgram
    {
        public IKeyProgram? Following { get; set; }

        /// <summary>Whether each text is a batch of commands, separated by semicolons.</summary>
        public bool IsBatched { get; set; }

        /// <summary>The flags of each command.</summary>
        public RequestFlags Flags { get; init; }

        /// <summary>The expiry of each command.</summary>
        public Expiry Expiry { get; init; }

        public FullMemoryRule Rule { get; init; }

        public int Runs { get; private set; }

        /// <summary>The cost of the last run's work on its copies.</summary>
        public long WorkCost { get; private set; }

        public List<string> Results { get; } = [];

        public void Run(IKeyCopies copies)
        {
            Runs++;
            copies.SetFullMemoryRule(Rule);
            Results.Clear();
            body(text => copies.LacksKey ? "Null" : text.Split(' ', 2)[0] == "List" ? Count(copies, text) : Send(copies, text));
            WorkCost = copies.Cost;
        }

        private string Count(IKeyCopies copies, string listing)
        {
            var replies = new ArrayBufferWriter<byte>();
            copies.CarryOut(Fakes.Requests.Encode(CommandClient.Parse(listing.Split(' '))), replies);
            _ = Reply.TryRead(replies.WrittenSpan, out Reply reply, out _);
            Results.Add($"{reply.Number}");
            return Results[^1];
        }

        private string Send(IKeyCopies copies, string text)
        {
            var batch = new BatchBuilder();
            foreach (string command in text.Split(';'))
            {
                batch.Add(CommandClient.Parse(command.Split(' ')) with { Flags = Flags, Expiry = Expiry });
            }

            Request request = batch.ToRequest("k"u8, sequential: true);
            var replies = new ArrayBufferWriter<byte>();
            copies.CarryOut(IsBatched ? Fakes.Requests.Encode(request) : request.Value, replies);
            _ = Reply.TryRead(replies.WrittenSpan, out Reply reply, out _);
            if (!IsBatched || reply.Fault != FaultCode.None)
            {
                Results.Add(reply.Fault == FaultCode.None ? CommandClient.TextOf(reply.Payload) : $"{reply.Fault}");
                return Results[^1];
            }

            for (ReadOnlySpan<byte> items = reply.Payload; BatchItem.TryRead(ref items, out BatchItem item);)
            {
                Results.Add(item.Fault == FaultCode.None ? CommandClient.TextOf(item.Payload) : $"{item.Fault}");
            }

            return Results[^1];
        }
    }
}
