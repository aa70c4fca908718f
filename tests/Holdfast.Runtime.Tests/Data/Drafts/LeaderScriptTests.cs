using System.Text;
using Holdfast.Api;
using Holdfast.Consensus;
using Holdfast.Keyspace;
using Holdfast.Placement;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Tests.Fakes;
using Holdfast.Wire.Frames;

namespace Holdfast.Runtime.Tests.Data.Drafts;

/// <summary>Scripts run once, at a leader, and cost few entries.</summary>
public sealed class LeaderScriptTests : IDisposable
{
    private const int Partitions = 4;
    private const uint Proxy = 9;

    private readonly Dictionary<uint, CountingLoader> _loaders = [];
    private readonly RecordingSink _sink = new();
    private TestCluster _cluster = null!;
    private TestProxy _proxy = null!;
    private SlotLayout _ranges = null!;
    private ulong _lastId;

    private int Runs => _loaders.Values.Sum(loader => loader.Runs);

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public void A_script_on_one_partition_runs_once_at_its_leader_and_takes_one_entry_from_wherever_it_comes()
    {
        Start();
        int before = Batches();
        long count = 0;
        foreach (uint node in _loaders.Keys)
        {
            Assert.Equal(2 * ++count, Call(node, "!{a}1 +{a}1 +{a}undeclared"));
        }

        // Each of the three other senders opens its session with an entry first.
        Assert.Equal((4, 4, 4 + 3), (Runs, _loaders[LeaderOf("a")].Runs, Batches() - before));
    }

    [Fact]
    public void The_replies_of_a_round_are_sent_before_the_next_round_runs()
    {
        Start();
        uint leader = LeaderOf("a");
        _cluster[leader].TakesOneTurn = true;
        Begin(leader, "!a +a");
        _cluster.Until(() => Runs == 1);
        CountingScript second = Begin(leader, "!a +a");

        _cluster.Until(() => _sink.Replies.Count == 1);
        Assert.Equal(1, Runs);
        AllAnswered();
        Assert.Equal(2, second.Result);
    }

    [Fact]
    public void A_script_does_not_see_the_copies_of_an_earlier_round()
    {
        Start();
        uint leader = LeaderOf("a");
        Assert.Equal(1, Call(leader, "!a +a"));
        var delete = new Request { Id = ++_lastId, Operation = Operation.Delete, Key = "a"u8 };
        _cluster[0].Engine.Open(_sink).Submit(Fakes.Requests.Encode(delete));
        AllAnswered();

        Assert.Equal(1, Call(leader, "!a +a"));
    }

    [Fact]
    public void A_script_logs_only_the_bytes_that_it_writes_to_a_long_string()
    {
        Start();
        var put = new Request { Id = ++_lastId, Operation = Operation.Put, Key = "a"u8, Value = new byte[100_000] };
        _cluster[0].Engine.Open(_sink).Submit(Fakes.Requests.Encode(put));
        AllAnswered();

        Begin(LeaderOf("a"), "!a >a", "!a >a >a");
        AllAnswered();

        PartitionReplica replica = ReplicaOf("a");
        Assert.True(replica.Machine.State.TryGet(SlotHash.Of("a"u8, PartitionBy.Key), "a"u8, out ValueView value));
        Assert.Equal([1, 1, 1], value.Value[100_000..].ToArray());
        Assert.InRange(replica.Raft.EntriesFrom(new LogIndex(2)).ToArray().Sum(entry => entry.Data.Length), 100_000, 101_000);
    }

    [Fact]
    public void A_script_that_only_reads_takes_no_entry()
    {
        Start();
        Array.ForEach([.. _loaders.Keys], node => Call(node, "!a +a"));
        (int runs, int entries) = (Runs, Batches());

        Assert.All(_loaders.Keys, node => Assert.Equal(4, Call(node, "!a ?a ?{a}absent")));

        Assert.Equal((runs + 4, entries), (Runs, Batches()));
    }

    [Fact]
    public void A_script_that_only_reads_takes_no_entry_even_if_other_nodes_lead_its_keys()
    {
        Start();

        // A node's first forwarded call starts its session, and that takes an entry.
        Array.ForEach([.. _loaders.Keys], node => Call(node, "!a !b !c !d +a +b +c +d"));
        _cluster.Steps(1_000);
        int entries = Batches();

        Assert.All(_loaders.Keys, node => Assert.Equal(16, Call(node, "!b !c ?a ?b ?c ?d")));

        Assert.Equal(entries, Batches());
    }

    [Fact]
    public void The_scripts_of_a_call_share_one_entry_and_each_is_a_change_of_its_own()
    {
        Start();
        int entries = Batches();
        KeyspaceState state = ReplicaOf("a").Machine.State;

        CountingScript first = Begin(Proxy, [.. Enumerable.Repeat("!a +a", 50)]);
        AllAnswered();

        // The other entry opens the proxy's session.
        Assert.Equal((50, 50, entries + 2, 50UL), (_sink.Replies[0].Number, Runs, Batches(), state.Revision.Value));
        Assert.Equal((1, 2), (first.Result, ((CountingScript)first.Following!).Result));
    }

    [Theory]
    [InlineData("!a +a", 1)]
    [InlineData("!a !b !c !d +a +b +c +d +undeclared", 5)]
    public void Scripts_from_all_nodes_on_the_same_keys_run_once_each(string script, int keys)
    {
        Start();
        List<CountingScript> scripts = [];
        for (int i = 0; i < 30; i++)
        {
            scripts.AddRange(_loaders.Keys.Select(node => Begin(node, script)));
            _cluster.Step();
        }

        AllAnswered();
        Assert.Equal(Enumerable.Range(1, 120).Select(i => (long)i * keys), scripts.Select(done => done.Result).Order());
        Assert.Equal(120, Runs);
    }

    [Theory]
    [InlineData("!a +a", 1)]
    [InlineData("!{a}other +a", 2)]
    public void A_stream_of_plain_writes_does_not_starve_a_script(string script, int runs)
    {
        Start();
        var plain = new RecordingSink();
        IRequestSession writer = _cluster[LeaderOf("a")].Engine.Open(plain);
        ulong writes = 0;
        _cluster.Until(() =>
        {
            writer.Submit(Fakes.Requests.Encode(new Request { Id = ++writes, Operation = Operation.Increment, Key = "a"u8, Argument = 1 }));
            _ = writes == 10 ? Begin(Proxy, script) : null;
            return _sink.Replies.Count > 0;
        });

        _cluster.Until(() => plain.Replies.Count == (int)writes);
        Assert.Equal((true, runs), (_sink.Replies[0].IsDone, Runs));
        Assert.Equal(plain.Replies.Select(reply => reply.Number).Order(), plain.Replies.Select(reply => reply.Number));
        Assert.Equal((long)writes + 1, Call(0, "!a ?a"));
    }

    [Theory]
    [InlineData("!a +a")]
    [InlineData("!a !b !c +a ?b ?c")]
    [Trait("Tier", "Extended")]
    public void A_script_takes_effect_once_whenever_its_leader_fails(string script)
    {
        Start();
        for (int steps = 0; steps < 12; steps++)
        {
            uint leader = script.Split(' ').Where(word => word[0] == '!').Min(word => LeaderOf(word[1..]));
            CountingScript call = Begin((leader + 1) % 3, script);
            _cluster.Steps(steps);
            _cluster.Crash(leader);
            _cluster.Network.Break(TestCluster.AddressOf(leader));
            AllAnswered();

            Assert.Equal((FaultCode.None, steps + 1), (_sink.Replies[^1].Fault, call.Result));
            _cluster.Restart(leader).Engine.ScriptLoader = _loaders[leader];
            _cluster.Steps(3_000);
        }
    }

    [Fact]
    public void A_round_that_commits_at_another_node_takes_effect_once_whenever_the_reply_is_lost()
    {
        Start();
        string own = KeyOfEachPartition().MinBy(LeaderOf)!;
        uint runner = LeaderOf(own);
        string[] keys = [.. KeyOfEachPartition().Where(key => LeaderOf(key) != runner)];
        string declared = $"!{own} !{keys[0]} !{keys[1]}";
        string write = $"{declared} +{keys[0]} +{keys[1]}";
        Call(Proxy, $"{declared} ?{keys[0]}");
        for (int steps = 0; steps < 30; steps++)
        {
            // The first script holds the line, so that the others share a round. The forwarded one only reads, and leaves no receipt.
            Begin(runner, write);
            Begin(Proxy, $"{declared} ?{keys[0]}");
            _cluster.Step();
            Begin(runner, write);
            _cluster.Steps(steps);
            _cluster.Network.Break(TestCluster.AddressOf(LeaderOf(keys[0])));
            AllAnswered();

            Assert.All(_sink.Replies, reply => Assert.True(reply.IsDone, reply.Payload));
            Assert.Equal(2 * (steps + 1), Call(runner, $"!{keys[0]} ?{keys[0]}"));
            _cluster.Steps(100);
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_script_needs_only_the_partitions_of_its_own_keys(bool isFollowedByUnavailable)
    {
        Start(nodes: 5, partitions: 16);
        string[] all = KeyOfEachPartition();
        uint[] down = [.. HoldersOf(all[0]).TakeLast(2)];
        string[] keys = [.. all.Where(key => HoldersOf(key).Intersect(down).Count() < 2)];
        foreach (uint node in down)
        {
            _cluster.Crash(node);
            _cluster.Network.Break(TestCluster.AddressOf(node));
        }

        _cluster.Steps(4_000);
        string script = $"!{keys[0]} !{keys[1]} +{keys[0]} +{keys[1]}";
        uint client = _loaders.Keys.Except(down).First();

        CountingScript first = Begin(client, isFollowedByUnavailable ? [script, $"!{all[0]} !{keys[0]} +{all[0]}"] : [script]);
        AllAnswered();

        Assert.Equal((FaultCode.None, 1, 2), (_sink.Replies[0].Fault, _sink.Replies[0].Number, first.Result));
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public void Keys_without_a_replica_at_the_leader_are_fetched_together()
    {
        Start(nodes: 5);
        string[] keys = [.. Enumerable.Range(0, 30_000).Select(i => $"k{i}")];
        string declared = keys.First(key => _cluster[LeaderOf(key)].Engine.Replicas.OfType<PartitionReplica>().Count() < Partitions);

        Assert.Equal(keys.Length, Call(0, $"!{declared} +{string.Join(" +", keys)}"));
        Assert.InRange(Runs, 2, 4);
        Assert.Equal(keys.Length, Call(0, $"!{declared} *k"));
        Assert.Equal(keys.Length, Call(0, $"!{declared} -{string.Join(" -", keys)}"));
        Assert.Equal(0, Call(0, $"!{declared} *k"));
    }

    [Fact]
    public void A_large_commit_that_takes_a_second_to_prepare_is_not_started_again()
    {
        Start();
        string[] keys = [.. Enumerable.Range(0, 30_000).Select(i => $"k{i}")];
        uint runner = LeaderOf("a");
        _cluster.Network.Bandwidth = (_, _) => 0;
        _cluster.Network.Sent.Clear();

        CountingScript script = Begin(runner, $"!a +{string.Join(" +", keys)}");
        _cluster.Steps(200);
        int large = LargeRequests();
        _cluster.Steps(800);

        Assert.InRange(large, 1, Partitions);
        Assert.Equal(large, LargeRequests());
        _cluster.Network.Bandwidth = (_, _) => long.MaxValue;
        AllAnswered();
        Assert.Equal((keys.Length, 1), (script.Result, Runs));

        int LargeRequests() => _cluster.Network.Sent.Count(frame => frame is { Lane: TransportLane.Requests, Length: > 100_000 });
    }

    [Fact]
    public void A_script_that_follows_a_slow_commit_on_the_same_undeclared_keys_runs_once()
    {
        Start();
        const string Script = "!a +a +b +c +d +e +f";
        uint runner = LeaderOf("a");
        _cluster.Network.Bandwidth = (_, _) => 0;
        Begin(runner, Script);
        _cluster.Steps(300);
        _cluster.Network.Bandwidth = (_, _) => long.MaxValue;
        AllAnswered();
        int before = Runs;

        Assert.Equal((12, before + 1), (Call(runner, Script), Runs));
    }

    [Fact]
    public void A_script_that_lists_keys_sees_those_that_another_has_just_created()
    {
        Start();

        // They run on different nodes and share no key.
        CountingScript[] scripts = [.. Enumerable.Range(0, 3).Select(node => Begin((uint)node, $"*slot: +slot:{node}"))];
        AllAnswered();

        Assert.Equal([1, 2, 3], scripts.Select(script => script.Result).Order());
    }

    [Fact]
    public void A_leader_that_cannot_load_a_script_hands_it_back()
    {
        Start();
        _cluster[LeaderOf("a")].Engine.ScriptLoader = null;

        Assert.Equal((1, 1), (Call(Proxy, "!a +a"), _loaders[Proxy].Runs));
    }

    [Fact]
    public void A_client_cannot_send_what_nodes_send_for_scripts()
    {
        Start();
        var batch = new BatchBuilder();
        batch.Add(new Request { Operation = Operation.Effects, Key = "a"u8, Value = new byte[ScriptEffects.HeaderBytes] });
        IRequestSession client = _cluster[0].Engine.Open(_sink);

        client.Submit(Fakes.Requests.Encode(new Request { Id = ++_lastId, Operation = Operation.Script, Value = "+a"u8 }));
        client.Submit(Fakes.Requests.Encode(batch.ToRequest("a"u8) with { Id = ++_lastId }));
        AllAnswered();

        Assert.All(
            _sink.Replies,
            reply => Assert.Equal((FaultCode.BadRequest, "only nodes can forward scripts"), (reply.Fault, reply.Payload)));
    }

    [Fact]
    public void Ten_times_as_much_data_in_the_declared_keys_takes_no_more_reads()
    {
        StartWithScriptsAtProxy();
        long bytes = 0;
        _cluster.Network.Loses = (_, _, frame) =>
        {
            bytes += PeerFrame.TryRead(frame, out PeerFrame header, out ReadOnlySpan<byte> body) && header.Kind == FrameKind.Replies
                ? body.Length
                : 0;
            return false;
        };

        Call(Proxy, $"!a +a {DeclareData(5_000)}");
        long few = bytes;
        Assert.Equal(2, Call(Proxy, $"!a +a {DeclareData(50_000)}"));

        Assert.InRange(bytes - few, 1, 2 * few);
    }

    [Fact]
    public void A_script_that_uses_its_last_declared_keys_one_after_the_other_does_not_run_again_for_each()
    {
        StartWithScriptsAtProxy();
        string[] keys = [.. Enumerable.Range(0, 50).Select(static i => $"k{i}")];
        Call(Proxy, string.Join(' ', keys.Select(static key => $"!{key} +{key}")));
        _cluster.Steps(100);
        int before = Runs;

        long sum = Call(Proxy, $"{DeclareData(5_000)} {string.Join(' ', keys.Select(static key => $"!{key} ?{key} ."))}");

        Assert.Equal(((long)keys.Length, 2), (sum, Runs - before));
    }

    [Fact]
    public void A_scan_of_other_nodes_takes_growing_pages()
    {
        const int Keys = 6_000;
        Start();
        Call(LeaderOf("a"), "!a " + string.Join(' ', Enumerable.Range(0, Keys).Select(static i => $"+{{a}}{i}")));
        int before = Runs;

        Assert.Equal(Keys, Call(Proxy, "#"));

        // The pages have 1,000, 2,000 and 4,000 keys.
        Assert.Equal(4, Runs - before);
    }

    private static string DeclareData(int count) => string.Join(' ', Enumerable.Range(0, count).Select(static i => $"!{i}"));

    // A leader that can't load a script hands it back.
    private void StartWithScriptsAtProxy()
    {
        Start();
        foreach (TestNode node in _cluster.Nodes)
        {
            node.Engine.ScriptLoader = null;
        }
    }

    private PartitionId PartitionOf(string key) => _ranges.PartitionOf(SlotHash.Of(Encoding.UTF8.GetBytes(key), PartitionBy.Key));

    private string[] KeyOfEachPartition() =>
        [.. Enumerable.Range(0, 1_000).Select(i => $"k{i}").DistinctBy(PartitionOf).OrderBy(key => PartitionOf(key).Value)];

    private IEnumerable<uint> HoldersOf(string key) => _loaders.Keys.Where(node => node != Proxy
        && _cluster[node].Engine.Replicas.OfType<PartitionReplica>().Any(replica => replica.Group.Partition == PartitionOf(key)));

    private void Start(int nodes = 3, int partitions = Partitions)
    {
        _ranges = new SlotLayout(partitions);
        _cluster = TestCluster.Formed(nodes, partitions);
        _proxy = _cluster.StartProxy("proxy:1", join: 0);
        _cluster.Until(() => _proxy.WaitingFor is null);
        _cluster.Steps(1_100);
        foreach (uint node in Enumerable.Range(0, nodes).Select(node => (uint)node).Append(Proxy))
        {
            EngineOf(node).ScriptLoader = _loaders[node] = new CountingLoader();
        }
    }

    private IEngine EngineOf(uint node) => node == Proxy ? _proxy.Engine : _cluster[node].Engine;

    private uint LeaderOf(string key) => _cluster.LeaderOf((int)PartitionOf(key).Value)!.Value;

    private PartitionReplica ReplicaOf(string key) =>
        _cluster[LeaderOf(key)].Engine.Replicas.OfType<PartitionReplica>().Single(replica => replica.Group.Partition == PartitionOf(key));

    /// <summary>The entries in the log of the key <c>a</c>, without those that move time or compare replicas.</summary>
    private int Batches() => ReplicaOf("a").Raft.EntriesFrom(new LogIndex(2)).ToArray().Count(entry => entry.Kind == EntryKind.Command
        && (CommandKind)entry.Data.Span[1]
            is not (CommandKind.Advance or CommandKind.Compare or CommandKind.Level or CommandKind.ValueLimit));

    private CountingScript Begin(uint node, params string[] texts)
    {
        CountingScript script = CountingScript.Parse(_loaders[node], texts);
        Assert.True(EngineOf(node).Open(_sink).TryRun(++_lastId, script, [.. script.Keys], timeoutMs: 0));
        return script;
    }

    private long Call(uint node, string text)
    {
        CountingScript script = Begin(node, text);
        AllAnswered();
        Assert.True(_sink.Replies[^1].IsDone, _sink.Replies[^1].Payload);
        return script.Result;
    }

    private void AllAnswered() => _cluster.Until(() => _sink.Replies.Count == (int)_lastId);
}
