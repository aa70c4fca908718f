using System.Text;
using Holdfast.Api;
using Holdfast.Placement;
using Holdfast.Primitives;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Data.Drafts;

/// <summary>Two of five nodes fail, so that partition 0 loses its quorum. A step of the cluster is one millisecond.</summary>
public sealed class LostPartitionTests : IDisposable
{
    private const int Nodes = 5;
    private const int Partitions = 8;
    private const int MaxDelaySteps = 600;

    // A lost partition is noticed within this time.
    private const int DetectionSteps = 2_500;

    private readonly TestCluster _cluster = TestCluster.Formed(Nodes, Partitions);
    private readonly CountingLoader _loader = new();
    private readonly string _lost = KeyIn(0);
    private string _a = "";
    private string _b = "";
    private uint[] _down = [];
    private uint _survivor;

    public LostPartitionTests()
    {
        foreach (TestNode node in _cluster.Nodes)
        {
            node.Engine.ScriptLoader = _loader;
        }
    }

    private IEnumerable<uint> LiveNodes => AllNodes.Except(_down);

    private static IEnumerable<uint> AllNodes => Enumerable.Range(0, Nodes).Select(static node => (uint)node);

    public void Dispose() => _cluster.Dispose();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_script_does_not_wait_for_others_that_need_a_lost_partition(bool leaderSurvives)
    {
        Crash(leaderSurvives);
        _cluster.Steps(DetectionSteps);
        List<RecordingSink> stuck = [];
        foreach (uint node in LiveNodes)
        {
            foreach (string shape in (string[])["!A !X +A +X", "!A +A +X", "+A +X", "+X +A", "?A ?X", "!A !X ?A ?X"])
            {
                string text = shape.Replace("A", _a, StringComparison.Ordinal);
                StartStuck();
                RecordingSink healthy = Begin(node, text.Replace("X", _b, StringComparison.Ordinal)).Sink;
                StartStuck();
                for (int step = 1; step <= MaxDelaySteps && healthy.Replies.Count == 0; step++)
                {
                    _cluster.Step();
                    if (step % 20 == 0)
                    {
                        StartStuck();
                    }
                }

                Assert.True(healthy.Replies is [{ IsDone: true }], $"{shape} at node {node}");

                void StartStuck()
                {
                    stuck.Add(Begin(node, text.Replace("X", _lost, StringComparison.Ordinal)).Sink);
                    stuck.Add(Begin(node, text.Replace("X", _b, StringComparison.Ordinal) + " *k").Sink);
                }
            }
        }

        _cluster.Until(() => stuck.TrueForAll(static sink => sink.Replies.Count > 0));
        Assert.All(stuck, static sink => Assert.Equal(Outcome.NotApplied, Assert.Single(sink.Replies).Outcome));
        Assert.Equal(4 * LiveNodes.Count(), Call(_survivor, $"?{_a}"));
    }

    [Theory]
    [InlineData('+')]
    [InlineData('?')]
    public void A_script_leaves_a_shared_commit_that_includes_a_partition_whose_loss_was_not_yet_noticed(char access)
    {
        Crash(leaderSurvives: false);

        // The local follower lets the second script run.
        RecordingSink healthy = Begin(_survivor, $"{access}{_a} {access}{_b}").Sink;
        RecordingSink stuck = Begin(_survivor, $"{access}{_a} {access}{_lost}").Sink;
        _cluster.Steps(DetectionSteps);

        Assert.True(Assert.Single(healthy.Replies).IsDone);
        Assert.Empty(stuck.Replies);
        Assert.Equal(access == '+' ? 2 : 0, Call(_survivor, $"?{_a} ?{_b}"));
    }

    [Theory]
    [InlineData(true, "+A", 1)]
    [InlineData(false, "+A", 1)]
    [InlineData(true, "?A", 0)]
    [InlineData(false, "?A", 0)]
    [InlineData(true, ".", 0)]
    [InlineData(false, ".", 0)]
    public void A_script_leaves_a_shared_commit_whose_home_is_lost(bool leaderSurvives, string shape, int count)
    {
        Crash(leaderSurvives, whereLed: leader => leader != _survivor);

        RecordingSink stuck = Begin(_survivor, $"+{_lost}").Sink;
        RecordingSink healthy = Begin(_survivor, shape.Replace("A", _a, StringComparison.Ordinal)).Sink;
        _cluster.Until(() => healthy.Replies.Count > 0);

        Assert.True(healthy.Replies[0].IsDone, healthy.Replies[0].Payload);
        Assert.Empty(stuck.Replies);
        Array.ForEach(_down, node => _cluster.Restart(node).Engine.ScriptLoader = _loader);
        _cluster.Until(() => stuck.Replies.Count > 0);
        Assert.Equal((count, 1), (Call(_survivor, $"?{_a}"), Call(_survivor, $"?{_lost}")));
    }

    [Fact]
    public void A_shared_commit_is_decided_in_the_partition_that_all_its_scripts_use()
    {
        Choose(leaderSurvives: true, whereLed: leader => leader == _survivor);
        _ = Begin(_survivor, $"+{_lost} +{_a}");
        RecordingSink healthy = Begin(_survivor, $"+{_a}").Sink;
        _cluster.Until(() => _cluster[_survivor].Engine.OpenTransactions > 0);

        CrashChosen();
        _cluster.Until(() => healthy.Replies.Count > 0);

        Assert.True(healthy.Replies[0].IsDone, healthy.Replies[0].Payload);
        Assert.Equal(2, Call(_survivor, $"?{_a}"));
    }

    [Fact]
    public void A_script_does_not_share_the_commit_of_a_large_one_that_needs_a_lost_partition()
    {
        Crash(leaderSurvives: false, whereLed: leader => leader == _survivor);

        RecordingSink healthy = Begin(_survivor, $"+{_a}").Sink;
        _ = Begin(_survivor, $"={_lost}");
        _cluster.Steps(MaxDelaySteps);

        Assert.True(Assert.Single(healthy.Replies).IsDone);
        Assert.Equal(1, Call(_survivor, $"?{_a}"));
    }

    [Fact]
    public void A_transaction_leaves_no_locks_if_its_home_was_lost_before_it_started()
    {
        Crash(leaderSurvives: true);

        BatchSink stuck = new CommandClient(_cluster).Begin(_survivor, "", $"Put {_lost} 1", $"Put {_a} 1");
        _cluster.Until(() => stuck.Reply is not null);

        Assert.Equal(1, Call(_survivor, $"+{_a}"));
        Assert.Equal(Outcome.NotApplied, stuck.Reply!.Outcome);
    }

    [Fact]
    public void Scripts_that_wait_for_a_partition_take_effect_once_when_it_returns()
    {
        Crash(leaderSurvives: true);
        _cluster.Steps(DetectionSteps);
        string[] texts = [$"!{_lost} +{_lost}", $"!{_a} +{_lost}", $"+{_lost}"];
        (CountingScript Script, RecordingSink Sink)[] calls = [.. LiveNodes.SelectMany(node => texts.Select(text => Begin(node, text)))];
        _cluster.Steps(300);

        Array.ForEach(_down, node => _cluster.Restart(node).Engine.ScriptLoader = _loader);
        _cluster.Until(() => calls.All(static call => call.Sink.Replies.Count > 0));

        Assert.All(calls, static call => Assert.True(call.Sink.Replies[0].IsDone, call.Sink.Replies[0].Payload));
        Assert.Equal(Enumerable.Range(1, calls.Length), calls.Select(static call => (int)call.Script.Result).Order());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_script_does_not_need_the_partition_of_a_declared_key_that_it_never_uses(bool leaderSurvives)
    {
        Crash(leaderSurvives);
        _cluster.Steps(DetectionSteps);

        long count = 0;
        foreach (uint node in LiveNodes)
        {
            Assert.Equal(++count, Call(node, $"!{_lost} +{_a}"));
            Assert.Equal(++count, Call(node, $"!{_lost} !{_a} +{_a}"));
        }
    }

    [Theory]
    [InlineData("Put A v|Put X v")]
    [InlineData("LMove A X LEFT LEFT")]
    [InlineData("SUnionStore A X")]
    public void A_transaction_does_not_wait_for_one_that_shares_a_key_and_needs_a_lost_partition(string shape)
    {
        Crash(leaderSurvives: false);
        _cluster.Steps(DetectionSteps);
        var client = new CommandClient(_cluster);
        client.Wait(client.Begin(_survivor, "", $"RPush {_a} 1 2 3 4 5 6"));
        foreach (uint node in LiveNodes)
        {
            BatchSink stuck = Start(node, _lost);
            BatchSink healthy = Start(node, _b);
            _cluster.Steps(MaxDelaySteps);

            Assert.Equal(FaultCode.None, healthy.Reply?.Fault);
            Assert.Null(stuck.Reply);
        }

        BatchSink Start(uint node, string other) =>
            client.Begin(node, "", [.. shape.Split('|').Select(command => string.Join(' ', command.Split(' ').Select(
                word => word switch { "A" => _a, "X" => other, _ => word })))]);
    }

    private static string KeyIn(int partition)
    {
        var ranges = new SlotLayout(Partitions);
        return Enumerable.Range(0, 1_000).Select(static i => $"{{k{i}}}")
            .First(key => ranges.PartitionOf(SlotHash.Of(Encoding.UTF8.GetBytes(key))).Value == partition);
    }

    private IEnumerable<uint> HoldersOf(int partition) =>
        AllNodes.Where(node => _cluster[node].Engine.FindReplica(new PartitionId((uint)partition).Group) is not null);

    [Fact]
    public void A_failed_transaction_releases_its_locks_before_its_lost_home_has_stored_the_failure()
    {
        Choose(leaderSurvives: true, whereLed: null);
        var client = new BatchClient(_cluster);
        client.Put(_b, "no number", _survivor);
        CrashChosen();

        client.Add(Operation.Put, _lost).Add(Operation.Put, _a).Add(Operation.Increment, _b);
        BatchSink failed = client.Begin(_survivor, _lost, token: "once");
        _cluster.Until(() => failed.Reply is not null);

        Assert.Equal(1, Call(_survivor, $"+{_a}"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_script_that_waits_for_a_locked_key_does_not_stall_scripts_on_other_keys_of_that_partition(bool declaresIt)
    {
        Choose(leaderSurvives: true, whereLed: null);
        new CommandClient(_cluster).Begin(_survivor, "", $"Put {_lost} 1", $"Put {_a} 1");
        _cluster.Until(() => _cluster.Nodes.Any(static node => node.Engine.OpenTransactions > 0));
        CrashChosen();
        _cluster.Steps(DetectionSteps);

        foreach (uint node in LiveNodes)
        {
            RecordingSink stuck = Begin(node, $"!{_a}{(declaresIt ? "" : "other")} !{_b} +{_a} +{_b}").Sink;
            RecordingSink healthy = Begin(node, $"!{_a}own !{_b}own +{_a}own +{_b}own").Sink;
            _cluster.Steps(MaxDelaySteps);

            Assert.True(healthy.Replies is [{ IsDone: true }], $"node {node}");
            _cluster.Until(() => stuck.Replies.Count > 0);
            Assert.Equal(Outcome.NotApplied, stuck.Replies[0].Outcome);
        }
    }

    [Fact]
    public void Scripts_that_wait_for_a_locked_key_do_not_take_turns_at_blocking_their_other_key()
    {
        Choose(leaderSurvives: true, whereLed: null);
        new CommandClient(_cluster).Begin(_survivor, "", $"Put {_lost} 1", $"Put {_a} 1");
        _cluster.Until(() => _cluster.Nodes.Any(static node => node.Engine.OpenTransactions > 0));
        CrashChosen();
        _cluster.Steps(DetectionSteps);

        for (int wave = 0; wave < 8; wave++)
        {
            Assert.All(LiveNodes, node => Begin(node, $"+{_b} +{_a}"));
            _cluster.Steps(300);
            long sentMs = _cluster.NowMs;

            BatchSink write = new CommandClient(_cluster).Begin(_survivor, "", $"Put {_b} 1");
            _cluster.Until(() => write.Reply is not null);

            Assert.Equal(Outcome.Done, write.Reply!.Outcome);
            Assert.InRange(_cluster.NowMs - sentMs, 0, MaxDelaySteps);
        }
    }

    [Theory]
    [InlineData("+B +A", "+B", 300, false)]
    [InlineData("+B +A", "!B +B", 300, false)]
    [InlineData("!B +B +A", "+B", 300, false)]
    [InlineData("!B +B +A", "!B +B", 20, false)]
    [InlineData("!B +B +A", "!B +B", 28, true)]
    [InlineData("!B !A +B +A", "!B +B", 28, true)]
    [Trait("Tier", "Extended")]
    public void Scripts_on_a_free_key_pass_a_stream_of_scripts_that_also_need_a_locked_key(
        string stuck, string free, int intervalMs, bool isOnePartition)
    {
        Choose(leaderSurvives: true, whereLed: null);
        _b = isOnePartition ? $"{_a}other" : _b;
        new CommandClient(_cluster).Begin(_survivor, "", $"Put {_lost} 1", $"Put {_a} 1");
        _cluster.Until(() => _cluster.Nodes.Any(static node => node.Engine.OpenTransactions > 0));
        CrashChosen();
        _cluster.Steps(DetectionSteps);
        List<(RecordingSink Sink, int SentMs)> healthy = [];
        int longestWaitMs = 0;

        for (int ms = 0; ms < 8_000; ms += intervalMs)
        {
            Assert.All(LiveNodes, node => Start(node, stuck));
            _cluster.Steps(intervalMs / 4);
            healthy.AddRange(LiveNodes.Select(node => (Start(node, free), ms)));
            _cluster.Steps(intervalMs - (intervalMs / 4));
            longestWaitMs = Math.Max(longestWaitMs, healthy.Max(call => call.Sink.Replies.Count == 0 ? ms - call.SentMs : 0));
        }

        _cluster.Until(() => healthy.TrueForAll(static call => call.Sink.Replies.Count > 0));
        Assert.InRange(longestWaitMs, 0, 1_000);
        Assert.All(healthy, static call => Assert.True(call.Sink.Replies[0].IsDone, call.Sink.Replies[0].Payload));
        Assert.Equal(healthy.Count, Call(_survivor, $"?{_b}"));

        RecordingSink Start(uint node, string shape) =>
            Begin(node, shape.Replace("A", _a, StringComparison.Ordinal).Replace("B", _b, StringComparison.Ordinal)).Sink;
    }

    private void Crash(bool leaderSurvives, Predicate<uint>? whereLed = null)
    {
        Choose(leaderSurvives, whereLed);
        CrashChosen();
    }

    private void Choose(bool leaderSurvives, Predicate<uint>? whereLed)
    {
        uint leader = _cluster.LeaderOf(0)!.Value;
        _survivor = HoldersOf(0).First(node => (node == leader) == leaderSurvives);
        _down = [.. HoldersOf(0).Where(node => node != _survivor)];
        int[] healthy = [.. Enumerable.Range(0, Partitions).Where(partition => HoldersOf(partition).Intersect(_down).Count() < 2)
            .OrderBy(partition => _down.Contains(_cluster.LeaderOf(partition)!.Value))];
        int first = healthy.First(partition => whereLed?.Invoke(_cluster.LeaderOf(partition)!.Value) != false);
        (_a, _b) = (KeyIn(first), KeyIn(healthy.First(partition => partition != first)));
    }

    private void CrashChosen()
    {
        foreach (uint node in _down)
        {
            _cluster.Crash(node);
            _cluster.Network.Break(TestCluster.AddressOf(node));
        }
    }

    private (CountingScript Script, RecordingSink Sink) Begin(uint node, string text)
    {
        (CountingScript script, RecordingSink sink) = (CountingScript.Parse(_loader, [text]), new RecordingSink());
        Assert.True(_cluster[node].Engine.Open(sink).TryRun(1, script, [.. script.Keys], timeoutMs: 0));
        return (script, sink);
    }

    private long Call(uint node, string text)
    {
        (CountingScript script, RecordingSink sink) = Begin(node, text);
        _cluster.Until(() => sink.Replies.Count > 0);
        Assert.True(sink.Replies[0].IsDone, sink.Replies[0].Payload);
        return script.Result;
    }
}
