using System.Net.Sockets;
using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Net.Listening;
using Holdfast.Primitives;
using Holdfast.Runtime;
using Holdfast.Server.Hosting;
using Holdfast.Server.Logging;
using Holdfast.Server.RedisData;
using Holdfast.Server.Users;
using Microsoft.Extensions.Logging;

namespace Holdfast.Server;

/// <summary>Runs one node as a program.</summary>
public static class ServerProgram
{
    private static readonly TimeSpan PrintTimeout = TimeSpan.FromSeconds(1);

    /// <summary>Runs a node until it is told to stop or can't go on. Gives the exit status: 0 stopped as asked, 1 failed.</summary>
    public static async Task<int> RunAsync(ServerOptions options, CancellationToken cancellationToken)
    {
        SystemHeap.LimitArenas();
        using var output = new ProcessLog("server", options.Log);
        foreach (string warning in options.Warnings)
        {
            output.For("server").ConfigurationWarning(warning);
        }

        if (options is { OpenAddress: { } bind, Insecure: false, IsGuarded: false })
        {
            return Fail(output, null,
                $"--bind {bind} would expose the data to the network without encryption or authentication: add --tls-cert and "
                + $"--cluster-secret-file, or add --insecure to accept the risk");
        }

        if (UserConfigurationCheck.RefuseNewCluster(options) is { } mistake)
        {
            return Fail(output, null, mistake);
        }

        NodeId self;
        try
        {
            FirstImport.RefuseInCluster(options);
            self = await NodeIdentity.FindAsync(options, output.For("new node"), cancellationToken);
        }
        catch (Exception failure) when (failure is NodeStoppedException or IOException or UnauthorizedAccessException or SocketException)
        {
            return Fail(output, options.Id, failure.Message);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            return 0;
        }

        NodeLog log = output.For($"node {self}");
        MemoryLimit? container = NodeBudget.FindContainerLimit();
        if (container is { } found)
        {
            log.MemoryLimitFound(found.Bytes >> 20, found.Source);
        }
        else if (options.IsMaxMemoryAuto)
        {
            log.MemoryLimitMissing();
        }

        if (options.IsMaxMemoryAuto && container?.Bytes is { } limit)
        {
            long keyBytes = NodeBudget.KeyBytesOf(limit);
            options = options with { MaxMemoryBytes = keyBytes, OlderClusterMaxMemoryBytes = limit / 2 };
            log.MemoryLimitChosen(keyBytes >> 20, limit >> 20);
        }

        using var stop = new ProcessStop(cancellationToken);
        int? failedStatus = null;
        void FailStart(string reason)
        {
            failedStatus = Fail(output, self.Value, reason);
            stop.Request();
        }

        options = options with { RequestStop = stop.Request, FailStart = FailStart };
        NodeHost host;
        try
        {
            ClientLimit clients = DescriptorBudget.ClientsOf([options]);
            if (clients.Most < options.MaxClients)
            {
                log.MaxClientsLowered(options.MaxClients.Value, clients.Most);
            }

            void ExitAtOnce(Exception failure) => Exit(output, log, failure);
            await FirstImport.RunAsync(self, options, log, ExitAtOnce, cancellationToken);
            host = await NodeHost.StartAsync(self, options, clients, log, ExitAtOnce);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            return 0;
        }
        catch (NodeStoppedException removed) when (removed.IsRemoved)
        {
            log.Removed(removed.Message);
            TerminationMessage.WriteRemoved(removed.Message);
            return 0;
        }
        catch (Exception failure) when (failure is NodeStoppedException or IOException or UnauthorizedAccessException or SocketException)
        {
            return Fail(output, self.Value, failure.Message);
        }

        LocalEndpoint.Write(options, log);
        string cluster = host.ClusterAddress is { } address ? $", for cluster-aware Redis clients on {address}" : "";
        string directory = Path.GetFullPath(options.Data);
        await PrintAsync($"holdfast node {self} listens on {host.Address}{cluster}; data in {directory}");
        log.Started(directory, host.RecoveryReport);
        int status = await RunMonitoredAsync(host, output, log, log.Stopping, stop.Token);
        return failedStatus ?? status;
    }

    /// <summary>Prints a line on standard output. If that is a full pipe, the process continues without waiting for it.</summary>
    internal static async Task PrintAsync(string line) =>
        await Task.Run(() => Console.WriteLine(line)).WaitAsync(PrintTimeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    /// <summary>Runs a node or a proxy, and reports its status to the log and the service manager.</summary>
    internal static async Task<int> RunMonitoredAsync(
        IHost host, ProcessLog output, ILogger log, Action? onStop, CancellationToken cancellationToken)
    {
        var story = new ClusterStory(log);
        var manager = ServiceManager.OfProcess(log);
        var trimmer = new HeapTrimmer([host]);
        void Check(DateTimeOffset now)
        {
            ClusterView view = host.View.Latest;
            story.Look(view, now);
            manager.Look(view.WaitingFor, now, view.IsLoading);
            trimmer.Check();
        }

        await using CancellationTokenRegistration stopping = cancellationToken.Register(manager.Stops);
        int status;
        await using (new StatusMonitor(Check))
        {
            status = await RunAsync(host, output, log, onStop, cancellationToken);
        }

        log.Stopped();
        return status;
    }

    internal static async Task<int> RunAsync(
        IHost host, ProcessLog output, ILogger log, Action? onStop, CancellationToken cancellationToken)
    {
        var stop = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using CancellationTokenRegistration registration = cancellationToken.Register(stop.SetResult);
        if (await Task.WhenAny(stop.Task, host.Failed) == host.Failed)
        {
            Exception failure = await host.Failed;
            if (failure is NodeStoppedException { IsRemoved: true })
            {
                log.Removed(failure.Message);
                TerminationMessage.WriteRemoved(failure.Message);
            }
            else
            {
                Exit(output, log, failure);
            }
        }
        else
        {
            onStop?.Invoke();
        }

        await host.StopAsync();
        await host.DisposeAsync();
        return 0;
    }

    /// <summary>Logs a failure and ends the process at once, as in a crash: the memory or the disk can't be trusted any more.</summary>
    internal static void Exit(ProcessLog output, ILogger log, Exception failure)
    {
        if (failure is NodeStoppedException or DiskException)
        {
            log.Failed(failure.Message);
        }
        else
        {
            log.Crashed(failure);
        }

        output.Dispose();
        Environment.Exit(1);
    }

    private static int Fail(ProcessLog output, uint? id, string message)
    {
        output.For(id is null ? "server" : $"node {id}").StartFailed(message);
        return 1;
    }
}
