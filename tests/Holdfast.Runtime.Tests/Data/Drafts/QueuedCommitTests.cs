using System.Buffers;
using System.Text;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Tests.Fakes;
using Holdfast.Wire.Frames;

namespace Holdfast.Runtime.Tests.Data.Drafts;

/// <summary>A script's commit doesn't wait behind requests that wait for the script.</summary>
public sealed class QueuedCommitTests : IDisposable
{
    private const int Partitions = 4;

    // Three of these fill a node's window for forwarded requests, and a quarter of a budget of 4 MiB.
    private static readonly string Large = new('v', 400_000);

    // Partition i of four begins with partition 4i of sixteen.
    private static readonly string[] Keys = [.. Enumerable.Range(0, Partitions).Select(i => $"{{{SpreadScene.KeyIn(4 * i)}}}")];
    private static readonly string LargeKey = $"{Keys[0]}large";

    private readonly Dictionary<uint, BufferBudget> _budgets = [];
    private readonly RecordingSink _sink = new();
    private readonly CountingLoader _loader = new();
    private TestCluster _cluster = null!;
    private ulong _lastId;
    private ulong _stuck;

    private TestNode Leader => _cluster[_cluster.LeaderOf(0)!.Value];

    private TestNode Follower => _cluster[(_cluster.LeaderOf(0)!.Value + 1) % 3];

    // A partition whose leader has to forward its requests for partition 0.
    private int Own => Enumerable.Range(0, Partitions).First(partition => _cluster.LeaderOf(partition) != _cluster.LeaderOf(0));

    private TestNode Runner => _cluster[_cluster.LeaderOf(Own)!.Value];

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public void A_queued_commit_does_not_keep_its_memory_from_a_script_that_the_new_leader_had_forwarded()
    {
        Form(options => options with { Budget = new BufferBudget(4 << 20) });
        (TestNode former, TestNode next) = (Leader, Follower);
        LoseRequestsOf(next);
        ulong forwarded = Run(next, $"!{Keys[0]} +{Keys[0]}");
        _cluster.Step();
        FillWindow(next.Engine.Open(_sink));
        QueueLargeCommits(next, count: 3);

        Assert.Null(_sink.Find(forwarded));
        Assert.True(former.Engine.TryTransfer(ReplicaOf(former), ReplicaOf(next).Raft.Id));

        AssertAllSucceed();
    }

    [Fact]
    public void A_queued_commit_does_not_keep_its_memory_from_the_scripts_of_other_nodes()
    {
        Form(options => options with { Budget = new BufferBudget(4 << 20) });
        TestNode runner = Runner;
        LoseRequestsOf(runner);
        _cluster.Network.Loses = (from, _, frame) =>
            from == runner && PeerFrame.TryRead(frame, out PeerFrame header, out ReadOnlySpan<byte> _) && header.Kind == FrameKind.Requests;
        FillWindow(runner.Engine.Open(_sink));
        QueueLargeCommits(runner, count: 3);

        ulong queued = _lastId;
        ulong forwarded = Run(Leader, $"!{Keys[Own]} +{Keys[Own]}");
        _cluster.Until(() => _sink.Find(forwarded) is not null);

        Assert.True(_sink.Find(forwarded)!.IsDone);
        Assert.Null(_sink.Find(queued - 2));
    }

    [Fact]
    public void A_queued_commit_does_not_keep_the_memory_of_its_fetched_keys()
    {
        FormWithStuckQueue();

        // The third has to overdraw the share, if the others still hold what they fetched.
        for (int i = 0; i < 3; i++)
        {
            RunAt(Runner, Fakes.Requests.Get(1, LargeKey), Fakes.Requests.Put(1, $"{Keys[0]}out{i}", "1"));
            _cluster.Steps(300);
        }

        AssertForwardedScriptCanFetch();
    }

    [Fact]
    public void A_script_that_waits_for_queued_commits_holds_no_memory()
    {
        FormWithStuckQueue(maxFetchCost: 1 << 20);
        QueueLargeCommits(Runner, count: 3);

        // A declared key is fetched before the first run.
        var reader = new Script(Fakes.Requests.Get(1, LargeKey));
        Assert.True(Runner.Engine.Open(_sink).TryRun(++_lastId, reader, [Encoding.UTF8.GetBytes(LargeKey)], 0));
        _cluster.Steps(300);

        Assert.Null(_sink.Find(_lastId));
        AssertForwardedScriptCanFetch();
    }

    [Fact]
    public void A_script_that_has_claimed_memory_does_not_wait_for_commits_that_are_queued_later()
    {
        FormWithStuckQueue();
        QueueLargeCommits(Runner, count: 2);
        BudgetShare share = _budgets[_cluster.LeaderOf(Own)!.Value].Scripts;
        RunAt(Runner, Fakes.Requests.Get(1, LargeKey), Fakes.Requests.Put(1, $"{Keys[Own]}out", "1"));
        _cluster.Until(() => share.UsedBytes > share.LimitBytes);

        // The declared key puts this script in another line.
        var writer = new Script(Fakes.Requests.Put(1, $"{Keys[0]}out", Large));
        Assert.True(Runner.Engine.Open(_sink).TryRun(++_lastId, writer, [Encoding.UTF8.GetBytes($"{Keys[0]}out")], 0));
        _cluster.Steps(300);

        AssertForwardedScriptCanFetch();
    }

    [Fact]
    public void A_forwarded_rename_across_partitions_does_not_wait_for_queued_commits()
    {
        FormWithStuckQueue();
        QueueLargeCommits(Runner, count: 3);
        var commands = new CommandClient(_cluster);
        uint sender = _cluster.LeaderOf(0)!.Value;
        commands.Wait(commands.Begin(sender, token: "", $"RPush {Keys[Own]}list first"));

        BatchSink rename = commands.Wait(commands.Begin(sender, token: "", $"Rename {Keys[Own]}list {Keys[0]}new"));

        Assert.Equal(FaultCode.None, rename.Reply!.Fault);
        AssertQueueWasStuck();
    }

    [Fact]
    public void The_commit_of_a_script_that_the_new_leader_had_forwarded_waits_for_room_in_the_log()
    {
        Form(options => options with { Raft = options.Raft with { MaxUncommittedBytes = 1_000 } });
        (TestNode former, TestNode next) = (Leader, Follower);
        LoseRequestsOf(next);
        string other = Keys[Enumerable.Range(1, Partitions - 1).First(partition => _cluster.LeaderOf(partition) >= _cluster.LeaderOf(0))];

        // The two run in different rounds, and the long key makes each commit fill the log.
        string key = Keys[0] + new string('k', 1_000);
        Run(next, $"!{key}1 +{key}1");
        Run(next, $"!{key}2 !{other} +{key}2");
        _cluster.Step();
        Assert.True(former.Engine.TryTransfer(ReplicaOf(former), ReplicaOf(next).Raft.Id));
        _cluster.Until(() => ReplicaOf(next).IsLeader);

        // This write competes with both commits for room in the log.
        Put(next, Keys[0], "1");

        AssertAllSucceed();
    }

    [Theory]
    [InlineData(16 << 20, 100_000)]
    [InlineData(16 << 20, 1)]
    [InlineData(1 << 30, 100_000)]
    public void A_commit_passes_the_writes_that_fill_the_window_and_wait_for_its_locks(int budgetBytes, int valueBytes)
    {
        Form(options => options with { Budget = new BufferBudget(budgetBytes) });
        TestProxy proxy = _cluster.StartProxy("proxy:1", join: 0);
        _cluster.Until(() => proxy.WaitingFor is null);
        Put(proxy, Keys[0], "0");
        AssertAllSucceed();
        int runs = 0;
        var script = new Script(Fakes.Requests.Get(1, Keys[0]), Fakes.Requests.Put(1, $"{Keys[0]}out", Large[..valueBytes]))
        {
            OnRun = () =>
            {
                Assert.InRange(++runs, 1, 8);
                IRequestSession session = proxy.Engine.Open(_sink);
                session.Submit(Fakes.Requests.Put(++_lastId, Keys[0], $"{runs}"));
                FillWindow(session);
            },
        };

        Assert.True(proxy.Engine.Open(_sink).TryRun(++_lastId, script, [Encoding.UTF8.GetBytes(Keys[0])], 0));

        AssertAllSucceed();
        Assert.InRange(runs, 2, 3);
    }

    [Fact]
    public void The_check_of_a_forwarded_script_that_only_reads_passes_the_requests_of_its_runner()
    {
        Form(options => options with { Replicas = 1 });
        (TestNode runner, TestNode sender) = (Leader, Follower);
        string remote = Keys[Enumerable.Range(0, Partitions).First(partition => _cluster.LeaderOf(partition) != _cluster.LeaderOf(0))];
        Put(sender, Keys[0], "0");
        AssertAllSucceed();

        // The runner forwards nothing to the partition while the first write of its session has no reply.
        LoseRequestsOf(runner, opensSession: false);
        ulong stuck = Put(runner, $"{remote}other", "0");
        _cluster.Step();
        _cluster.Network.Loses = (_, _, _) => false;
        ulong script = Run(sender, $"!{Keys[0]} ?{remote}");
        _cluster.Until(() => _sink.Find(script) is not null);

        Assert.True(_sink.Find(script)!.IsDone);
        Assert.Null(_sink.Find(stuck));
    }

    private static PartitionReplica ReplicaOf(TestNode node) => (PartitionReplica)node.Engine.FindReplica(new PartitionId(0).Group)!;

    private void Form(Func<EngineOptions, EngineOptions> change)
    {
        _cluster = TestCluster.Formed(nodes: 3, Partitions, change, segmentBytes: 16 << 20);
        foreach (TestNode node in _cluster.Nodes)
        {
            node.Engine.ScriptLoader = _loader;
        }
    }

    /// <summary>The runner can read from partition 0, but its writes to that partition wait behind one that is always lost.</summary>
    private void FormWithStuckQueue(int? maxFetchCost = null)
    {
        Form(options => options with
        {
            Replicas = 1,
            MaxFetchCost = maxFetchCost ?? options.MaxFetchCost,
            Budget = _budgets[options.Self.Value] = new BufferBudget(4 << 20),
        });
        Put(Leader, LargeKey, Large);
        Put(Leader, Keys[Own], "0");
        AssertAllSucceed();
        _cluster.Network.Loses = (_, _, frame) => frame.AsSpan().IndexOf("stuck"u8) >= 0;
        _stuck = Put(Runner, $"{Keys[0]}stuck", "0");
        _cluster.Step();
    }

    private void AssertForwardedScriptCanFetch()
    {
        ulong forwarded = Run(Leader, $"!{Keys[Own]} ?{LargeKey} +{Keys[Own]}");
        _cluster.Until(() => _sink.Find(forwarded) is not null);

        Assert.True(_sink.Find(forwarded)!.IsDone);
        AssertQueueWasStuck();
    }

    private void AssertQueueWasStuck()
    {
        Assert.Null(_sink.Find(_stuck));
        _cluster.Network.Loses = (_, _, _) => false;

        // The runner then sends the lost write again.
        _cluster.Network.Break(Runner.Address);
        AssertAllSucceed();
    }

    private void QueueLargeCommits(TestNode node, int count)
    {
        for (int i = 0; i < count; i++)
        {
            RunAt(node, Fakes.Requests.Put(1, $"{Keys[0]}out{i}", Large));
            _cluster.Steps(300);
        }
    }

    private void RunAt(TestNode node, params byte[][] requests) =>
        Assert.True(node.Engine.Open(_sink).TryRun(++_lastId, new Script(requests), [], 0));

    private void LoseRequestsOf(TestNode node, bool opensSession = true)
    {
        if (opensSession)
        {
            Put(node, Keys[0], "0");
            AssertAllSucceed();
        }

        _cluster.Network.Loses = (from, lane, _) => from == node && lane == TransportLane.Requests;
    }

    /// <summary>Sends so many bytes that the node holds back its next requests to partition 0.</summary>
    private void FillWindow(IRequestSession session)
    {
        for (int i = 0; i < 3; i++)
        {
            session.Submit(Fakes.Requests.Put(++_lastId, $"{Keys[0]}large{i}", Large));
        }
    }

    private ulong Put(TestMachine machine, string key, string value)
    {
        machine.Engine.Open(_sink).Submit(Fakes.Requests.Put(++_lastId, key, value));
        return _lastId;
    }

    private ulong Run(TestNode node, string text)
    {
        CountingScript script = CountingScript.Parse(_loader, [text]);
        Assert.True(node.Engine.Open(_sink).TryRun(++_lastId, script, [.. script.Keys], timeoutMs: 0));
        return _lastId;
    }

    private void AssertAllSucceed()
    {
        _cluster.Until(() => _sink.Replies.Count == (int)_lastId);
        Assert.All(_sink.Replies, reply => Assert.True(reply.IsDone, $"{reply}"));
    }

    private sealed class Script(params byte[][] requests) : IKeyProgram
    {
        public Action? OnRun { get; init; }

        public void Run(IKeyCopies copies)
        {
            Array.ForEach(requests, request => copies.CarryOut(request, new ArrayBufferWriter<byte>()));
            if (!copies.LacksKey)
            {
                OnRun?.Invoke();
            }
        }
    }
}
