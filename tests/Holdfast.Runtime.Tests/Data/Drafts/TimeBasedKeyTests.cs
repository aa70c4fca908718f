using Holdfast.Api;
using Holdfast.Placement;
using Holdfast.Primitives;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Data.Drafts;

/// <summary>A script derives key names from the time, so each attempt uses keys that the earlier ones did not.</summary>
public sealed class TimeBasedKeyTests
{
    private const int Partitions = 8;
    private const int DelayMs = 5;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Younger_writers_do_not_starve_a_script_that_uses_other_keys_in_each_attempt(bool isAtLeader)
    {
        // With five nodes, even the leader of the contended keys has to fetch some others. The writers get ahead meanwhile.
        using var cluster = TestCluster.Formed(nodes: 5, Partitions);
        TestProxy proxy = cluster.StartProxy("proxy:1", join: 0);
        cluster.Until(() => proxy.WaitingFor is null);
        cluster.Steps(1_100);
        cluster.Network.DelayMs = static (_, _) => DelayMs;
        uint leader = cluster.LeaderOf((int)new SlotLayout(Partitions).PartitionOf(SlotHash.Of("{a}"u8)).Value)!.Value;
        var client = new CommandClient(cluster);
        var script = new TimeBasedScript(cluster);
        var sink = new RecordingSink();
        List<BatchSink> writes = [];

        IEngine engine = isAtLeader ? cluster[leader].Engine : proxy.Engine;
        Assert.True(engine.Open(sink).TryRun(1, script, [], timeoutMs: 0));
        cluster.Until(() =>
        {
            if (script.Times is [.., long timeMs] && cluster.NowMs - timeMs > 2 * DelayMs)
            {
                writes.Add(client.Begin(leader, token: "", $"Append {{a}}{timeMs} x"));
            }

            return sink.Replies.Count > 0;
        });

        Assert.True(sink.Replies[0].IsDone, sink.Replies[0].Payload);
        Assert.InRange(script.Times.Count, 2, 4);
        Assert.All(writes, write => Assert.Equal(Outcome.Done, client.Wait(write).Reply!.Outcome));
    }

    private sealed class TimeBasedScript(TestCluster cluster) : IKeyProgram
    {
        private ulong? _version;

        /// <summary>The times that its runs have seen. As with TIME, runs on the same version of the copies see the same one.</summary>
        public List<long> Times { get; } = [];

        public void Run(IKeyCopies copies)
        {
            if (_version != copies.Version)
            {
                _version = copies.Version;
                Times.Add(cluster.NowMs);
            }

            string text = string.Join(' ', "abcdefgh".Select(tag => $">{{{tag}}}{Times[^1]}"));
            CountingScript.Parse(new CountingLoader(), [text]).Run(copies);
        }
    }
}
