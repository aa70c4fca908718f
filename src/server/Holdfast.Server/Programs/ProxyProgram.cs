using System.Net.Sockets;
using Holdfast.Runtime;
using Holdfast.Server.Hosting;
using Holdfast.Server.Logging;

namespace Holdfast.Server;

/// <summary>Runs a proxy as a program.</summary>
public static class ProxyProgram
{
    /// <summary>Runs a proxy until it is told to stop or can't go on. Gives the exit status: 0 stopped as asked, 1 failed.</summary>
    public static async Task<int> RunAsync(ProxyOptions options, CancellationToken cancellationToken)
    {
        using var output = new ProcessLog("proxy", options.Log);
        NodeLog log = output.For("proxy");
        using var stop = new ProcessStop(cancellationToken);
        options = options with { RequestStop = stop.Request };
        ProxyHost host;
        try
        {
            host = await ProxyHost.StartAsync(options, DescriptorBudget.ClientsOf([options]), log);
        }
        catch (Exception failure) when (failure is NodeStoppedException or SocketException)
        {
            log.StartFailed(failure.Message);
            return 1;
        }

        LocalEndpoint.Write(options, log);
        await ServerProgram.PrintAsync(
            $"holdfast proxy listens on {host.Address} and forwards to the cluster at {string.Join(", ", options.Peers)}");
        return await ServerProgram.RunMonitoredAsync(host, output, log, onStop: null, stop.Token);
    }
}
