using System.Collections.Concurrent;
using System.Text;
using Holdfast.Api;
using Holdfast.Cli.Tests.Support;
using Holdfast.Server;
using Holdfast.Server.Hosting;
using Holdfast.Server.Logging;

namespace Holdfast.Cli.Tests.Logging;

public sealed class ClusterStoryTests
{
    [Theory]
    [InlineData(300, 2, false)]
    [InlineData(300, 3, true)]
    [InlineData(10_000, 39, false)]
    [InlineData(10_000, 40, true)]
    public void A_missing_leader_is_logged_once_the_elections_have_had_time(int timeoutMs, int seconds, bool isLogged)
    {
        ConcurrentQueue<string> lines = new();
        using var output = new ProcessLog("server", new LogOptions(), line =>
        {
            lines.Enqueue(Encoding.UTF8.GetString(line));
            return true;
        });
        var view = new ClusterView
        {
            Self = 0,
            Epoch = 0,
            Version = "",
            Replicas = 3,
            PartitionBy = "key",
            WaitingFor = "leaders",
            Timing = new TimingView(new ElectionTimeoutView(timeoutMs, Reason: null), []),
            System = new SystemView(Leader: null, Term: 0, []),
            Problems = [new ProblemView("no-leader", DateTimeOffset.UnixEpoch, "16 partitions have no leader", "restart")],
            Nodes = [],
            Partitions = [],
        };

        new ClusterStory(output.For("node 0")).Look(view, DateTimeOffset.UnixEpoch.AddSeconds(seconds));
        output.For("node 0").Ready();

        Assert.True(SpinWait.SpinUntil(() => lines.Any(line => line.Contains("ready", StringComparison.Ordinal)), ServedNode.Patience));
        Assert.Equal(isLogged, lines.Any(line => line.Contains("no leader", StringComparison.Ordinal)));
    }
}
