using Holdfast.Api;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Data.Drafts;

/// <summary>Which scripts run while the commit of an earlier round is in flight.</summary>
public sealed class OverlappingRoundTests : IDisposable
{
    private const int CommitMs = 40;

    private readonly TestCluster _cluster = TestCluster.Formed(nodes: 3, partitions: 1);
    private readonly CountingLoader _loader = new();
    private readonly RecordingSink _sink = new();
    private readonly List<CountingScript> _scripts = [];
    private readonly uint _leader;

    public OverlappingRoundTests()
    {
        _cluster.Steps(1_100);
        _leader = _cluster.LeaderOf(0)!.Value;
        _cluster.Network.DelayMs = (_, _) => CommitMs / 2;
    }

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public void A_script_on_other_keys_runs_during_a_commit_but_a_third_round_waits()
    {
        Begin("!a +a", "!b +b", "!c +c", "!d +d");

        Assert.Equal((2, 0), (_loader.Runs, _sink.Replies.Count));
        AssertResults(runs: 4, 1, 1, 1, 1);
    }

    [Fact]
    public void A_script_that_shares_a_key_waits_for_the_commit_and_is_not_overtaken()
    {
        Begin("!a +a", "!a !b +a +b", "!b +b");

        Assert.Equal(1, _loader.Runs);
        AssertResults(runs: 3, 1, 2 + 1, 2);
    }

    [Fact]
    public void No_script_runs_during_a_commit_that_uses_undeclared_keys()
    {
        Begin("!a +total", "!b +total");

        Assert.Equal(1, _loader.Runs);
        AssertResults(runs: 2, 1, 2);
    }

    [Fact]
    public void A_script_that_writes_an_undeclared_key_of_the_commit_runs_again()
    {
        Begin("!a +a", "!b +a");

        Assert.Equal(2, _loader.Runs);
        AssertResults(runs: 3, 1, 2);
    }

    [Fact]
    public void Overlapping_scripts_take_effect_once_if_their_leader_is_replaced()
    {
        _cluster.Network.CutOff(TestCluster.AddressOf(_leader));
        Begin("!a +a", "!b +b");
        Assert.Equal(2, _loader.Runs);

        _cluster.Until(() => _cluster[(_leader + 1) % 3].LeaderOf(0) is { } next && next != _leader);
        _cluster.Network.Reconnect(TestCluster.AddressOf(_leader));
        _cluster.Until(() => _sink.Replies.Count == _scripts.Count);
        Begin("!a !b ?a ?b");
        _cluster.Until(() => _sink.Replies.Count == _scripts.Count);

        Assert.All(_sink.Replies, static reply => Assert.True(reply.IsDone, reply.Payload));
        Assert.Equal([1, 1, 2], _scripts.Select(static script => script.Result));
    }

    /// <summary>Sends each script on a connection of its own, in a later turn than the one before.</summary>
    private void Begin(params string[] texts)
    {
        foreach (string text in texts)
        {
            CountingScript script = CountingScript.Parse(_loader, [text]);
            _scripts.Add(script);
            Assert.True(_cluster[_leader].Engine.Open(_sink).TryRun((ulong)_scripts.Count, script, [.. script.Keys], timeoutMs: 0));
            _cluster.Steps(2);
        }
    }

    private void AssertResults(int runs, params long[] results)
    {
        _cluster.Until(() => _sink.Replies.Count == _scripts.Count);
        Assert.All(_sink.Replies, static reply => Assert.Equal(FaultCode.None, reply.Fault));
        Assert.Equal(results, _scripts.Select(static script => script.Result));
        Assert.Equal(runs, _loader.Runs);
    }
}
