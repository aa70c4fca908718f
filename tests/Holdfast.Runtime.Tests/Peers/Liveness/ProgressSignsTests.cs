using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Tests.Fakes;
using Holdfast.Wire.Frames;

namespace Holdfast.Runtime.Tests.Peers.Liveness;

public sealed class ProgressSignsTests
{
    private const string ProxyAddress = "proxy:1";
    private const int StepMs = 10;

    [Fact]
    public void Requests_at_a_follower_and_a_proxy_outlast_their_timeout_while_a_long_entry_advances()
    {
        using TestCluster cluster = TestCluster.Formed(nodes: 3, partitions: 1);
        cluster.StepMicros = StepMs * 1_000;
        TestProxy proxy = cluster.StartProxy(ProxyAddress, join: 0);
        cluster.Until(() => proxy.WaitingFor is null);
        cluster.Steps(200);
        TestNode leader = cluster[cluster.LeaderOf(0)!.Value];
        TestNode follower = cluster.Nodes.First(node => node != leader);
        string push = $"RPush {{a}}list {string.Join(' ', Enumerable.Range(0, 20_000))}";

        new CommandClient(cluster).Run([push, .. Enumerable.Repeat("Sort {a}list LIMIT 0 1", 60)]);

        (string To, byte[] Frame)[] signs = [.. leader.ProgressSigns.Where(static sign => sign.Frame.Length > 0)];
        Assert.Equal(3, signs.Length);
        Assert.Equal(3, leader.ProgressSigns.Skip(3).Count(static sign => sign.Frame.Length == 0));

        // Nodes can't stall within a turn here. So the leader gets no requests, and the test repeats its signs.
        cluster.Steps((Limits.DefaultTimeoutMs + 1_000) / StepMs);
        cluster.Network.Loses = static (_, _, frame) => TestNetwork.KindOf(frame) == FrameKind.Requests;
        BatchSink[] sinks = [new(), new()];
        follower.Engine.Open(sinks[0]).Submit(Fakes.Requests.Put(1, "one", "value"));
        proxy.Engine.Open(sinks[1]).Submit(Fakes.Requests.Put(1, "two", "value"));
        for (int ms = 0; ms < 2 * Limits.DefaultTimeoutMs; ms += 20 * StepMs)
        {
            Array.ForEach(signs, sign => cluster.Network.Send(leader, sign.To, TransportLane.Liveness, sign.Frame));
            cluster.Steps(20);
        }

        cluster.Network.Loses = static (_, _, _) => false;
        cluster.Until(() => Array.TrueForAll(sinks, static sink => sink.Reply is not null));
        Assert.All(sinks, static sink => Assert.Equal(FaultCode.None, sink.Reply!.Fault));
    }
}
