using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Holdfast.Cli.Tests.Support;
using Holdfast.Server;
using Holdfast.Server.Logging;

namespace Holdfast.Cli.Tests.Logging;

public sealed class DevLogTests
{
    [Fact]
    public async Task A_node_of_a_dev_cluster_logs_that_it_is_stopping_and_that_it_has_stopped()
    {
        using var directory = new TemporaryDirectory();
        var ids = new ConcurrentQueue<int>();
        using var output = new ProcessLog("dev", new LogOptions(Format: LogFormat.Json), line =>
        {
            ids.Enqueue((int)JsonNode.Parse(line)!["event_id"]!);
            return true;
        });
        int port = PortRange.Default.FindFree();
        var options = new DevOptions { Nodes = 1, Port = port, RespClusterPort = 0, Data = directory.PathOf("data") };

        Assert.Equal(0, await DevProgram.RunAsync(options, output, new CancellationToken(canceled: true)));

        Assert.True(SpinWait.SpinUntil(() => ids.Contains(1005), ServedNode.Patience));
        Assert.Equal([1004, 1005], ids.Where(static id => id is 1004 or 1005));
    }
}
