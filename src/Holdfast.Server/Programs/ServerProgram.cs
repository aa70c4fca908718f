using System.Net.Sockets;
using Holdfast.Api;
using Holdfast.Net.Listening;
using Holdfast.Primitives;
using Holdfast.Runtime;
using Holdfast.Server.Hosting;

namespace Holdfast.Server;

/// <summary>Runs one node as a program.</summary>
public static class ServerProgram
{
    /// <summary>Runs a node until it is told to stop or can't go on. Gives the exit status: 0 stopped as asked, 1 failed.</summary>
    public static async Task<int> RunAsync(ServerOptions options, CancellationToken cancellationToken)
    {
        if (options is { OpenAddress: { } bind, Insecure: false, IsGuarded: false })
        {
            return Fail(null,
                $"--bind {bind} would expose the data to the network without encryption or authentication: add --tls-cert and "
                + $"--cluster-secret-file, or add --insecure to accept the risk");
        }

        NodeId self;
        try
        {
            self = await NodeIdentity.FindAsync(options, cancellationToken);
        }
        catch (Exception failure) when (failure is NodeStoppedException or DiskException or SocketException)
        {
            return Fail(options.Id, failure.Message);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            return 0;
        }

        using var log = new NodeLog($"node {self}");
        if (options.TakesHalfOfMemory && ContainerMemory.FindLimit() is { } limit)
        {
            options = options with { MaxMemoryBytes = ContainerMemory.ShareForKeys(limit) };
            log.Say(
                $"limiting keys and values to {options.MaxMemoryBytes >> 20} MiB, half of the container's {limit >> 20} MiB; set "
                + $"--max-memory to change this");
        }

        NodeHost host;
        try
        {
            ClientLimit clients = DescriptorBudget.ClientsOf([options]);
            if (clients.Most < options.MaxClients)
            {
                log.Say($"maxclients was lowered from {options.MaxClients} to {clients.Most} because of the open file limit (ulimit -n)");
            }

            host = await NodeHost.StartAsync(self, options, clients, log);
        }
        catch (NodeStoppedException removed) when (removed.IsRemoved)
        {
            log.Say(removed.Message);
            return 0;
        }
        catch (Exception failure) when (failure is NodeStoppedException or DiskException or SocketException)
        {
            log.Dispose();
            return Fail(self.Value, failure.Message);
        }

        string cluster = host.ClusterAddress is { } address ? $", for cluster-aware Redis clients on {address}" : "";
        Console.WriteLine($"holdfast node {self} listens on {host.Address}{cluster}; data in {Path.GetFullPath(options.Data)}");
        log.Say($"started with the data in {Path.GetFullPath(options.Data)}: {host.RecoveryReport}");
        var story = new ClusterStory(log.Say);
        var manager = ServiceManager.OfProcess(log.Say);
        log.Watch(now =>
        {
            ClusterView view = host.View.Latest;
            story.Look(view, now);
            manager.Look(view.WaitingFor, now, view.IsLoading);
        });
        await using CancellationTokenRegistration told = cancellationToken.Register(() =>
        {
            manager.Stops();
            log.Say("stopping: finishing requests in flight and transferring leadership");
        });
        int status = await RunAsync(host, log, cancellationToken);
        log.Say("stopped");
        return status;
    }

    internal static async Task<int> RunAsync(IHost host, NodeLog log, CancellationToken cancellationToken)
    {
        var stop = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using CancellationTokenRegistration registration = cancellationToken.Register(stop.SetResult);
        if (await Task.WhenAny(stop.Task, host.Failed) == host.Failed)
        {
            Exception failure = await host.Failed;
            log.Say(Describe(failure));
            if (failure is not NodeStoppedException { IsRemoved: true })
            {
                // What is in memory can't be trusted any more, or the disk can't: end at once, as in a crash.
                log.Dispose();
                Environment.Exit(1);
            }
        }

        await host.StopAsync();
        await host.DisposeAsync();
        return 0;
    }

    private static string Describe(Exception failure) => failure is NodeStoppedException or DiskException ? failure.Message : failure.ToString();

    private static int Fail(uint? id, string message)
    {
        Console.Error.WriteLine(id is null ? $"holdfast server: {message}" : $"holdfast node {id}: {message}");
        return 1;
    }
}
