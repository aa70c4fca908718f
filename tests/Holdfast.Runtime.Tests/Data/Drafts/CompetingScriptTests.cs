using System.Buffers;
using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Tests.Fakes;
using static Holdfast.Runtime.Tests.Fakes.Requests;

namespace Holdfast.Runtime.Tests.Data.Drafts;

/// <summary>Many workers call the same script, and only the first finds much work. The others must not repeat that work.</summary>
public sealed class CompetingScriptTests : IDisposable
{
    private const int Workers = 20;
    private const int Jobs = 16;

    // Only results above 4 MiB count as long queries.
    private const int JobBytes = 300 << 10;

    private readonly TestCluster _cluster = TestCluster.Formed(nodes: 3, partitions: 1, WithShortSlices, segmentBytes: 16 << 20);
    private readonly RecordingSink _sink = new();
    private readonly DrainLoader _loader = new();
    private ulong _lastId;

    public CompetingScriptTests()
    {
        byte[] push = Call(1, Function.RPush, ["list", new string('j', JobBytes)]);
        var client = new BatchClient(_cluster);
        for (int i = 0; i < Jobs; i++)
        {
            Assert.Equal(FaultCode.None, client.Exchange(_cluster.LeaderOf(0)!.Value, push).Fault);
        }

        foreach (TestNode node in _cluster.Nodes)
        {
            (node.Engine.ScriptLoader, node.TakesOneTurn) = (_loader, true);
        }

        _cluster.Steps(200);
    }

    private TestNode Leader => _cluster[_cluster.LeaderOf(0)!.Value];

    private TestNode Follower => _cluster[(_cluster.LeaderOf(0)!.Value + 1) % 3];

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public void Only_one_of_many_calls_of_a_long_script_processes_the_backlog()
    {
        Drain[] workers = [.. Enumerable.Range(0, Workers).Select(_ => Begin(Leader.Engine, "list"))];
        AssertAllSucceed();

        Assert.Equal([Jobs, .. new long[Workers - 1]], workers.Select(static worker => worker.Taken));
        Assert.Equal(1, _loader.LongRuns);
    }

    [Fact]
    public void A_leader_sends_the_result_of_a_long_query_only_to_the_long_script()
    {
        TestProxy proxy = _cluster.StartProxy("proxy:1", join: 0, WithShortSlices);
        _cluster.Until(() => proxy.WaitingFor is null);
        _cluster.Network.Sent.Clear();

        Drain[] workers = [.. Enumerable.Range(0, Workers).Select(_ => Begin(proxy.Engine))];
        AssertAllSucceed();

        Assert.Equal([Jobs, .. new long[Workers - 1]], workers.Select(static worker => worker.Taken));

        // The long script needs a few runs, and gets the result for each.
        Assert.InRange(_cluster.Network.Sent.Sum(static frame => frame.Length), Jobs * JobBytes, 4 * Jobs * JobBytes);
    }

    [Fact]
    public void A_script_whose_result_is_too_large_to_forward_runs_once_more_although_its_key_keeps_changing()
    {
        IEngine follower = Follower.Engine;
        Drain[] workers = [.. Enumerable.Range(0, Workers).Select(_ => Begin(follower, "list"))];
        IRequestSession producer = Leader.Engine.Open(new RecordingSink());
        for (ulong id = 1; _sink.Replies.Count == 0; id++)
        {
            producer.Submit(Call(id, Function.RPush, ["list", "job"]));
            _cluster.Steps(5);
        }

        Assert.InRange(workers[0].Taken, Jobs, long.MaxValue);
        Assert.Equal(1, workers[0].LongRuns);
        AssertAllSucceed();
    }

    [Fact]
    public void Another_script_on_the_same_key_does_not_wait_for_long_calls()
    {
        Begin(Leader.Engine, "list", keepsJobs: true);
        Begin(Leader.Engine, "list", keepsJobs: true);
        _cluster.Until(() => _loader.InterruptedQueries >= 1);
        _cluster.Steps(5);
        var sink = new RecordingSink();

        Assert.True(Leader.Engine.Open(sink).TryRun(1, CountingScript.Parse(new CountingLoader(), ["-list"]), [], timeoutMs: 0));
        _cluster.Until(() => sink.Find(1) is not null);

        Assert.True(sink.Find(1)!.IsDone);
        Assert.Empty(_sink.Replies);
    }

    [Fact]
    public void Long_calls_that_follow_each_other_do_not_starve_a_waiting_call()
    {
        Begin(Leader.Engine, "list", keepsJobs: true);
        _cluster.Until(() => _loader.InterruptedQueries >= 1);
        _cluster.Steps(5);
        var sink = new RecordingSink();
        Assert.True(Leader.Engine.Open(sink).TryRun(1, new Drain(_loader, keepsJobs: false), [], timeoutMs: 0));

        while (sink.Find(1) is null)
        {
            _cluster.Step();
            if (_sink.Replies.Count == (int)_lastId)
            {
                Assert.InRange(_lastId, 1UL, 3UL);
                Begin(Leader.Engine, "list", keepsJobs: true);
            }
        }

        Assert.True(sink.Find(1)!.IsDone);
        Assert.NotEmpty(_sink.Replies);
    }

    [Fact]
    public void A_new_leader_serves_other_keys_while_it_runs_a_script_that_it_had_forwarded()
    {
        (TestNode former, TestNode next) = (Leader, Follower);
        _loader.SlicesPerJob = 100;
        Drain worker = Begin(next.Engine, "list");
        _cluster.Until(() => _loader.InterruptedQueries >= 1);
        Assert.True(former.Engine.TryTransfer(ReplicaOf(former), ReplicaOf(next).Raft.Id));
        _cluster.Until(() => ReplicaOf(next).Serves && _loader.InterruptedQueries >= 2);

        var sink = new RecordingSink();
        long sentMs = _cluster.NowMs;
        next.Engine.Open(sink).Submit([.. Put(1, "other", "value"), .. Get(2, "other")]);
        _cluster.Until(() => sink.Find(2) is not null);

        Assert.Equal("value", sink.Find(2)!.Payload);
        Assert.InRange(_cluster.NowMs - sentMs, 0, 50);
        AssertAllSucceed();
        Assert.Equal(Jobs, worker.Taken);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Requests_behind_large_calls_that_fill_the_window_succeed(bool becomesLeader)
    {
        (TestNode former, TestNode entry) = (Leader, Follower);
        _loader.SlicesPerJob = 100;
        Begin(entry.Engine, "list");
        _cluster.Until(() => _loader.InterruptedQueries >= 1);
        for (int i = 0; i < Workers; i++)
        {
            Begin(entry.Engine, "list", argumentBytes: 400_000);
            _cluster.Step();
        }

        if (becomesLeader)
        {
            Assert.True(former.Engine.TryTransfer(ReplicaOf(former), ReplicaOf(entry).Raft.Id));
            _cluster.Until(() => ReplicaOf(entry).Serves && _loader.InterruptedQueries >= 2);
        }

        var sink = new RecordingSink();
        entry.Engine.Open(sink).Submit([.. Put(1, "other", "value"), .. Get(2, "other")]);
        _cluster.Until(() => sink.Find(2) is not null);

        Assert.Equal("value", sink.Find(2)!.Payload);
        AssertAllSucceed();
    }

    [Fact]
    public void A_new_leader_keeps_the_order_of_a_pipeline_whose_earlier_requests_it_retries()
    {
        (TestNode former, TestNode next) = (Leader, Follower);
        _loader.SlicesPerJob = 100;
        Begin(next.Engine, "list");
        _cluster.Until(() => _loader.InterruptedQueries >= 1);
        var sink = new RecordingSink();
        IRequestSession pipeline = next.Engine.Open(sink);
        Assert.True(former.Engine.TryTransfer(ReplicaOf(former), ReplicaOf(next).Raft.Id));

        ulong sent = 0;
        _cluster.Until(() =>
        {
            pipeline.Submit(Encode(new Request { Id = ++sent, Operation = Operation.Increment, Key = "count"u8, Argument = 1 }));
            return _sink.Replies.Count > 0;
        });

        Assert.InRange((ulong)sink.Replies.Count, sent - 50, sent);
        _cluster.Until(() => sink.Replies.Count == (int)sent);
        Assert.All(sink.Replies, static reply => Assert.Equal((long)reply.Id, reply.Number));
    }

    private static EngineOptions WithShortSlices(EngineOptions options) => options with { SliceSteps = 5_000 };

    private static PartitionReplica ReplicaOf(TestNode node) => (PartitionReplica)node.Engine.FindReplica(new PartitionId(0).Group)!;

    private Drain Begin(IEngine engine, string? declared = null, bool keepsJobs = false, int argumentBytes = 0)
    {
        var script = new Drain(_loader, keepsJobs) { ArgumentBytes = argumentBytes };
        Assert.True(engine.Open(_sink).TryRun(++_lastId, script, declared is null ? [] : [Encoding.UTF8.GetBytes(declared)], timeoutMs: 0));
        return script;
    }

    private void AssertAllSucceed()
    {
        _cluster.Until(() => _sink.Replies.Count == (int)_lastId);
        Assert.All(_sink.Replies, static reply => Assert.True(reply.IsDone, reply.Payload));
    }

    /// <summary>Counts the work of all engines.</summary>
    private sealed class DrainLoader : IProgramLoader
    {
        public int SlicesPerJob { get; set; } = 10;

        public int InterruptedQueries { get; set; }

        /// <summary>The runs that have processed the whole backlog.</summary>
        public int LongRuns { get; set; }

        public IPortableProgram? Load(ReadOnlySpan<byte> call, List<byte[]> keys)
        {
            keys.Add("list"u8.ToArray());
            return new Drain(this, keepsJobs: false);
        }
    }

    /// <summary>Returns all jobs of the list, and deletes it.</summary>
    private sealed class Drain(DrainLoader loader, bool keepsJobs) : IPortableProgram
    {
        private const long SliceCost = 4_000_000;

        public int ArgumentBytes { get; init; }

        public long Taken { get; private set; }

        /// <summary>The same as <see cref="DrainLoader.LongRuns"/>, at the node of its client.</summary>
        public int LongRuns { get; private set; }

        public void Run(IKeyCopies copies)
        {
            var replies = new ArrayBufferWriter<byte>();
            copies.CarryOut(Call(0, Function.LRange, ["list", "0", "-1"]), replies);
            _ = Reply.TryRead(replies.WrittenSpan, out Reply reply, out _);
            if (copies.LacksKey)
            {
                loader.InterruptedQueries += reply.Fault == FaultCode.Unsupported ? 0 : 1;
                return;
            }

            _ = new ResultReader(reply.Payload).TryRead(out ResultNode array);
            Taken = array.Number;
            for (long slice = 0; Taken >= Jobs && slice < Jobs * loader.SlicesPerJob; slice++)
            {
                if (!copies.MayContinue(slice * SliceCost))
                {
                    return;
                }
            }

            loader.LongRuns += Taken >= Jobs ? 1 : 0;
            LongRuns += Taken >= Jobs ? 1 : 0;
            if (Taken > 0 && !keepsJobs)
            {
                copies.CarryOut(Call(0, Function.LTrim, ["list", "1", "0"]), replies);
            }
        }

        public bool TryWriteCall(IBufferWriter<byte> output, bool withSource)
        {
            output.Write(new byte[ArgumentBytes]);
            return true;
        }

        public bool TryWriteResult(IBufferWriter<byte> output)
        {
            output.Write(BitConverter.GetBytes(Taken));
            return Taken < Jobs;
        }

        public void ReadResult(ReadOnlySpan<byte> result) => Taken = BitConverter.ToInt64(result);
    }
}
