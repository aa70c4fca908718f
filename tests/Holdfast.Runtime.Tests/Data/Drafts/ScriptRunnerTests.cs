using System.Buffers;
using System.Globalization;
using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Data.Drafts;

/// <summary>Programs on keys: each is as if it were alone, whatever others do meanwhile and wherever its keys lie.</summary>
public sealed class ScriptRunnerTests : IDisposable
{
    private const int Nodes = 3;

    /// <summary>The machine that is no node, by its number.</summary>
    private const uint Proxy = Nodes;

    private readonly TestProxy _proxy;
    private readonly RecordingSink _sink = new();
    private TestCluster _cluster = TestCluster.Formed(Nodes, partitions: 4);
    private ulong _lastId;

    public ScriptRunnerTests()
    {
        _proxy = _cluster.StartProxy("proxy:1", join: 0);
        _cluster.Until(() => _proxy.WaitingFor is null);
    }

    public void Dispose() => _cluster.Dispose();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Counters_that_all_nodes_and_a_proxy_raise_at_once_lose_no_step(bool namesKeys)
    {
        const int Rounds = 30;
        string[] keys = ["a", "b", "c", "d"];
        for (int i = 0; i < Rounds; i++)
        {
            for (uint node = 0; node <= Proxy; node++)
            {
                Run(node, new Raising(keys[i % 4], keys[(i + 1) % 4]), namesKeys ? [keys[i % 4], keys[(i + 1) % 4]] : []);
            }

            _cluster.Steps(3);
        }

        AllAnswered();
        Assert.All(_sink.Replies, reply => Assert.True(reply.IsDone));
        Assert.Equal(2 * Rounds * (Nodes + 1), keys.Sum(key => int.Parse(Get(key), CultureInfo.InvariantCulture)));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(Proxy)]
    public void A_key_lives_as_long_as_a_program_says_by_the_time_of_the_cluster(uint node)
    {
        const int Lifetime = 500;
        Run(node, new Setting("lock", Expiry.After(Lifetime)), ["lock"]);
        AllAnswered();
        _cluster.Steps(Lifetime - 100);
        Assert.Equal("set", Get("lock"));
        _cluster.Steps(200);
        Assert.Equal("", Get("lock"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_key_lives_no_shorter_than_a_program_says_after_a_restart_with_clocks_that_were_set_back(bool atProxy)
    {
        const int Lifetime = 10_000;
        Run(0, new Setting("lock", Expiry.After(1)), ["lock"]);
        AllAnswered();
        _cluster.Steps(100);
        _cluster.Kill(_proxy);
        uint[] ids = [0, 1, 2];
        Array.ForEach(ids, _cluster.Crash);
        Array.ForEach(ids, id => _cluster.Restart(id).ClockSetByMs = -3_600_000);
        TestProxy proxy = _cluster.StartProxy("proxy:2", join: 1);
        _cluster.Until(() => _cluster.HasLeaders(4) && proxy.WaitingFor is null);

        IEngine engine = atProxy ? proxy.Engine : _cluster[0].Engine;
        Assert.True(engine.Open(_sink).TryRun(++_lastId, new Setting("lock", Expiry.After(Lifetime)), ["lock"u8.ToArray()], timeoutMs: 0));
        AllAnswered();
        Assert.Equal("set", Get("lock"));
        _cluster[0].Engine.Open(_sink).Submit(Fakes.Requests.Encode(new Request { Id = ++_lastId, Operation = Operation.Deadline, Key = "lock"u8 }));
        AllAnswered();
        Assert.InRange(_sink.Replies[^1].TimeToLiveMs, Lifetime - 100UL, Lifetime + 100UL);
    }

    [Fact]
    public void A_proxy_that_has_just_begun_runs_programs_as_soon_as_it_knows_the_time()
    {
        TestProxy next = _cluster.StartProxy("proxy:2", join: 1);
        _cluster.Until(() => next.Engine.PartitionCount > 0);
        Assert.True(next.Engine.Open(_sink).TryRun(++_lastId, new Setting("lock", Expiry.After(60_000)), ["lock"u8.ToArray()], timeoutMs: 0));
        AllAnswered();
        Assert.Equal("set", Get("lock"));
    }

    [Fact]
    public void Other_writes_to_its_keys_and_a_program_see_each_other_whole()
    {
        for (int i = 0; i < 200; i++)
        {
            if (i % 2 == 0)
            {
                Run((uint)(i % 3), new Raising("a", "b"), ["a"]);
            }
            else
            {
                _cluster[(uint)(i % 3)].Engine.Open(_sink).Submit(Fakes.Requests.Encode(new Request { Id = ++_lastId, Operation = Operation.Increment, Key = "b"u8, Argument = 1 }));
            }

            _cluster.Step();
        }

        AllAnswered();
        Assert.Equal(("100", "200"), (Get("a"), Get("b")));
    }

    [Fact]
    public void A_program_without_keys_is_answered_and_one_whose_partition_has_no_leader_is_refused_at_its_deadline()
    {
        Run(0, new Raising(), []);
        AllAnswered();
        Assert.True(_sink.Replies[0].IsDone);

        _cluster.Crash(1);
        _cluster.Crash(2);
        _cluster.Steps(1_000);
        Run(0, new Raising("a"), ["a"], timeoutMs: 500);
        _cluster.Steps(1_000);
        Assert.Equal(Outcome.NotApplied, _sink.Replies[^1].Outcome);
        Assert.Equal((int)_lastId, _sink.Replies.Count);
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public void A_program_whose_changes_are_too_large_is_refused_and_those_that_arrive_with_it_are_not()
    {
        // With this budget, a commit has at most 24 MiB.
        _cluster.Dispose();
        _cluster = TestCluster.Formed(Nodes, partitions: 4, static options => options with { Budget = new(184 << 20) });
        Run(0, new Raising("n"), ["n"]);
        Run(0, new Raising("n") { Fills = ["a", "b"] }, ["n"]);
        Run(0, new Raising("n") { Fills = ["c", "d"] }, ["n"]);
        Run(0, new Raising("n") { Fills = ["a", "c", "e"] }, ["n"]);
        Run(0, new Raising("n"), ["n"]);

        AllAnswered();
        KeptReply refusal = Assert.Single(_sink.Replies, reply => !reply.IsDone);
        Assert.Equal((4UL, FaultCode.ValueTooLarge), (refusal.Id, refusal.Fault));
        Assert.Equal(("4", ""), (Get("n"), Get("e")));
    }

    [Fact]
    public void One_whose_time_is_over_takes_none_of_those_along_that_wait_with_it()
    {
        _cluster.Crash(1);
        _cluster.Crash(2);
        _cluster.Steps(1_000);
        Run(0, new Raising("a"), ["a"], timeoutMs: 60_000);
        Run(0, new Raising("a"), ["a"], timeoutMs: 500);
        Run(0, new Raising("a"), ["a"], timeoutMs: 60_000);
        _cluster.Steps(1_000);
        _cluster.Restart(1);
        AllAnswered();
        Assert.Equal(1, _sink.Replies.Count(reply => !reply.IsDone));
        Assert.Equal("2", Get("a"));
    }

    [Fact]
    public void Conditions_on_revisions_hold_or_fail_by_the_newest_state_and_not_by_an_old_copy()
    {
        for (int i = 0; i < 60; i++)
        {
            uint node = (uint)(i % 3);
            _cluster[node].Engine.Open(_sink).Submit(Fakes.Requests.Put(++_lastId, "watched", $"{i}"));
            AllAnswered();
            Revision revision = _sink.Replies[^1].Revision;
            var holds = new Conditional("watched", revision, $"{i} holds");
            Run((node + 1) % 3, holds, []);
            AllAnswered();
            Assert.True(holds.Held);

            var fails = new Conditional("watched", revision, "never");
            Run((node + 2) % 3, fails, []);
            AllAnswered();
            Assert.False(fails.Held);
            Assert.Equal($"{i} holds", Get("watched"));
        }
    }

    [Fact]
    public void A_large_list_that_nodes_borrow_and_a_proxy_leaves_at_its_leader_loses_no_element_and_leaves_no_memory_behind()
    {
        const int First = 3_000;
        const int Rounds = 15;
        Call(Function.RPush, ["list", .. Enumerable.Range(0, First).Select(i => $"{i}")]);
        for (int i = 0; i < Rounds; i++)
        {
            for (uint node = 0; node <= Proxy; node++)
            {
                Run(node, new Appending("list"), ["list"]);
            }

            _cluster.Steps(3);
        }

        AllAnswered();
        Assert.All(_sink.Replies, reply => Assert.True(reply.IsDone));
        var reading = new Appending("list") { Shows = true };
        Run(1, reading, []);
        AllAnswered();
        Assert.Equal(Enumerable.Range(0, First + (Rounds * (Nodes + 1))).Select(i => $"{i}"), reading.Elements);

        PartitionReplica[] replicas = [.. _cluster.Nodes.SelectMany(node => node.Engine.Replicas.OfType<PartitionReplica>())];
        Assert.All(replicas, replica => Assert.Equal(replica.Machine.State.Checksum, replica.Machine.State.RecomputeChecksum()));
        Call(Function.LTrim, ["list", "1", "0"]);
        _cluster.Until(() => replicas.All(replica => replica.Machine.State.UsedBytes == 0));
    }

    [Fact]
    public void A_list_that_is_too_large_to_copy_can_be_changed_with_and_without_a_replica()
    {
        for (int i = 0; i < 3; i++)
        {
            Call(Function.RPush, ["list", new string(' ', 9 << 20)]);
        }

        _cluster.Until(() => _cluster[1].Engine.Replicas.Sum(replica => replica.StateBytes) > 27 << 20);
        Run(1, new Appending("list"), ["list"]);
        AllAnswered();
        Assert.True(_sink.Replies[^1].IsDone);
        Run(Proxy, new Appending("list"), ["list"]);
        AllAnswered();
        Assert.True(_sink.Replies[^1].IsDone);
    }

    private void Call(Function function, string[] arguments)
    {
        _cluster[0].Engine.Open(_sink).Submit(Fakes.Requests.Call(++_lastId, function, arguments));
        AllAnswered();
    }

    private void Run(uint node, IKeyProgram program, string[] keys, uint timeoutMs = 0) =>
        Assert.True((node == Proxy ? _proxy.Engine : (IEngine)_cluster[node].Engine).Open(_sink).TryRun(++_lastId, program, [.. keys.Select(Encoding.UTF8.GetBytes)], timeoutMs));

    private void AllAnswered() => _cluster.Until(() => _sink.Replies.Count == (int)_lastId);

    private string Get(string key)
    {
        _cluster[0].Engine.Open(_sink).Submit(Fakes.Requests.Get(++_lastId, key));
        AllAnswered();
        return _sink.Replies[^1].Payload;
    }

    /// <summary>Reads each key, and writes one more.</summary>
    private sealed class Raising(params string[] keys) : IKeyProgram
    {
        /// <summary>Keys that it sets to 11 MiB.</summary>
        public string[] Fills { get; init; } = [];

        public void Run(IKeyCopies copies)
        {
            foreach (string key in Fills)
            {
                Ask(copies, new Request { Operation = Operation.Put, Key = Encoding.UTF8.GetBytes(key), Value = new byte[11 << 20] });
            }

            foreach (string key in copies.LacksKey ? [] : keys)
            {
                string text = Ask(copies, new Request { Operation = Operation.Get, Key = Encoding.UTF8.GetBytes(key) });
                if (copies.LacksKey)
                {
                    return;
                }

                int next = text.Length == 0 ? 1 : int.Parse(text, CultureInfo.InvariantCulture) + 1;
                Ask(copies, new Request { Operation = Operation.Put, Key = Encoding.UTF8.GetBytes(key), Value = Encoding.UTF8.GetBytes($"{next}") });
            }
        }

        private static string Ask(IKeyCopies copies, in Request request)
        {
            var replies = new ArrayBufferWriter<byte>();
            copies.CarryOut(Fakes.Requests.Encode(request), replies);
            Assert.Equal(OperationStatus.Done, Reply.TryRead(replies.WrittenSpan, out Reply reply, out int consumed));
            Assert.Equal(replies.WrittenCount, consumed);
            return Encoding.UTF8.GetString(reply.Payload);
        }
    }

    /// <summary>Adds a list's length to it, as its last element.</summary>
    private sealed class Appending(string key) : IKeyProgram
    {
        public bool Shows { get; init; }

        /// <summary>If it <see cref="Shows"/>: what the list had before.</summary>
        public string[] Elements { get; private set; } = [];

        public void Run(IKeyCopies copies)
        {
            if (Ask(copies, Function.LLen) is [string length])
            {
                Elements = Shows ? Ask(copies, Function.LRange, "0", "-1")[1..] : [];
                Ask(copies, Function.RPush, length);
            }
        }

        private string[] Ask(IKeyCopies copies, Function function, params string[] arguments)
        {
            var replies = new ArrayBufferWriter<byte>();
            copies.CarryOut(Fakes.Requests.Call(0, function, [key, .. arguments]), replies);
            Assert.Equal(OperationStatus.Done, Reply.TryRead(replies.WrittenSpan, out Reply reply, out _));
            List<string> nodes = [];
            for (var result = new ResultReader(reply.Payload); !copies.LacksKey && result.TryRead(out ResultNode node);)
            {
                nodes.Add(node.Kind == ResultKind.Bytes ? Encoding.UTF8.GetString(node.Bytes) : $"{node.Number}");
            }

            return [.. nodes];
        }
    }

    /// <summary>Sets a key for a while.</summary>
    private sealed class Setting(string key, Expiry expiry) : IKeyProgram
    {
        public void Run(IKeyCopies copies) =>
            copies.CarryOut(Fakes.Requests.Encode(new Request { Operation = Operation.Put, Key = Encoding.UTF8.GetBytes(key), Value = "set"u8, Expiry = expiry }), new ArrayBufferWriter<byte>());
    }

    /// <summary>Writes a key, provided that it has a revision, as one batch.</summary>
    private sealed class Conditional(string key, Revision revision, string value) : IKeyProgram
    {
        public bool Held { get; private set; }

        public void Run(IKeyCopies copies)
        {
            byte[] name = Encoding.UTF8.GetBytes(key);
            var batch = new BatchBuilder();
            batch.Add(new Request { Operation = Operation.Check, Key = name, Flags = RequestFlags.IfRevision, Revision = revision });
            batch.Add(new Request { Operation = Operation.Put, Key = name, Value = Encoding.UTF8.GetBytes(value) });
            var replies = new ArrayBufferWriter<byte>();
            copies.CarryOut(Fakes.Requests.Encode(batch.ToRequest(name, sequential: true)), replies);
            Assert.Equal(OperationStatus.Done, Reply.TryRead(replies.WrittenSpan, out Reply reply, out _));
            Held = reply.Fault == FaultCode.None;
            if (!Held && !copies.LacksKey)
            {
                Assert.Equal(FaultCode.ConditionFailed, reply.Fault);
                copies.GiveUp();
            }
        }
    }
}
