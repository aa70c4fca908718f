using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using Holdfast.Disk;
using Holdfast.Net.Listening;
using Holdfast.Primitives;
using Holdfast.Runtime;
using Holdfast.Server.Hosting;
using Holdfast.Server.Logging;
using Holdfast.Storage;
using Endpoint = Holdfast.Client.Endpoint;

namespace Holdfast.Server.RedisData;

/// <summary>
/// Imports Redis's data before a node's first start. A private node receives it in a subdirectory, and renaming that commits the import.
/// After a crash, the next start therefore either begins again, or finishes moving the files into place.
/// </summary>
internal static class FirstImport
{
    private const string Unfinished = "import.tmp";
    private const string Finished = "import.done";

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);

    /// <exception cref="NodeStoppedException">The node has peers, and would start for the first time on Redis's data.</exception>
    public static void RefuseInCluster(ServerOptions options)
    {
        if (options.Peers.Count > 0 && !File.Exists(Path.Combine(options.Data, ManifestStore.FileName))
            && new RedisFiles(options).Choose() is { } source)
        {
            throw new NodeStoppedException($"{source} holds Redis data, which a node with --peers or --join doesn't import. "
                + "1. On every node, move the RDB file and the append-only file to another directory. 2. Start the nodes. "
                + "3. Unless the cluster has the data already, run 'holdfast import FILE' once, before clients connect");
        }
    }

    /// <summary>Does nothing unless the directory has Redis's data and none of a node.</summary>
    /// <exception cref="NodeStoppedException">The data can't be imported.</exception>
    /// <exception cref="IOException">The directory can't be used.</exception>
    /// <exception cref="SocketException">The node's port can't be bound.</exception>
    public static async Task RunAsync(
        NodeId self, ServerOptions options, NodeLog log, Action<Exception> exit, CancellationToken cancellationToken)
    {
        if (File.Exists(Path.Combine(options.Data, ManifestStore.FileName)))
        {
            return;
        }

        using var disk = new RealDisk(options.Data, options.Fsync);
        string finished = Path.Combine(options.Data, Finished);
        bool IsCommitted() => File.Exists(Path.Combine(finished, ManifestStore.FileName));
        if (!IsCommitted() && ManifestStore.Read(disk).State == ManifestState.Fresh)
        {
            DeleteFolder(Path.Combine(options.Data, Unfinished));
            DeleteFolder(finished);

            // A Redis that still has the port will save newer data, which a directory that was started once would not import.
            PortListener.CheckFree(ListenerOptions.AddressesFor(options.Bind, options.Port));
            var redis = new RedisFiles(options);
            if (redis.Choose() is { } source)
            {
                await StageAsync(self, options, redis, source, log, exit, cancellationToken);
                Directory.Move(Path.Combine(options.Data, Unfinished), finished);
                disk.SyncFolder("");
            }
        }

        if (IsCommitted())
        {
            MoveIntoPlace(disk, finished);
        }
    }

    private static async Task StageAsync(
        NodeId self, ServerOptions options, RedisFiles redis, string source, NodeLog log, Action<Exception> exit,
        CancellationToken cancellationToken)
    {
        string folder = Path.Combine(options.Data, Unfinished);
        string stamps = redis.StampAll();
        var manager = ServiceManager.OfProcess(log);
        await using var monitor = new StatusMonitor(now => manager.Look($"the import of {source}", now, isLoading: true));
        log.ImportStarted(source);
        try
        {
            ServerOptions hidden = PrivateOptionsOf(options, folder);
            var request = new RedisImportRequest(
                source, IsAppendOnly: source != redis.Dump, options.RedisFiles.LoadsTruncated, new Endpoint("127.0.0.1", hidden.Port),
                hidden.PrivateSecret!)
            {
                AcceptedLoss = options.RedisFiles.AcceptedLoss,
            };
            RedisImporter import = options.RedisImporter ?? throw new IOException("this program has no importer");
            string summary = await WithNodeAsync(self, hidden, log, exit, () => import(request, cancellationToken), cancellationToken);
            if (redis.StampAll() != stamps)
            {
                throw new IOException("it changed during the import, so Redis seems to be running");
            }

            // The file may have the only copy of what was left out, so saving must not replace it.
            if (request.AcceptedLoss is null)
            {
                using var staged = new RealDisk(folder, options.Fsync);
                new DataFiles(folder, staged).Replace(DumpFile.RecordName, Encoding.UTF8.GetBytes(RedisFiles.StampOf(redis.Dump)));
            }

            log.ImportFinished(source, summary);
        }
        catch (IOException failure)
        {
            DeleteFolder(folder);
            throw new NodeStoppedException(
                $"can't import {source}: {failure.Message}. Nothing was imported, and Redis's files are unchanged. To start without them, "
                + "move them to another directory; 'holdfast import FILE' then copies what it can, and lists the rest",
                failure);
        }
    }

    private static async Task<string> WithNodeAsync(
        NodeId self, ServerOptions options, NodeLog log, Action<Exception> exit, Func<Task<string>> import,
        CancellationToken cancellationToken)
    {
        await using NodeHost host = await NodeHost.StartAsync(self, options, DescriptorBudget.ClientsOf([options]), log, exit);
        _ = host.Failed.ContinueWith(failed => exit(failed.Result), TaskScheduler.Default);
        try
        {
            // Most types need a feature level, which a new cluster reaches just after it has formed.
            uint level = Math.Min((uint?)options.MaxFeatureLevel ?? uint.MaxValue, FeatureLevels.Newest);
            while (host.View.Latest is not { WaitingFor: null, FeatureLevel.Active: { } active } || active < level)
            {
                await Task.Delay(PollInterval, cancellationToken);
            }

            return await import();
        }
        finally
        {
            await host.StopAsync();
        }
    }

    /// <summary>The settings that shape a new cluster or limit its memory, without any that open a port or define a user.</summary>
    private static ServerOptions PrivateOptionsOf(ServerOptions options, string folder)
    {
        using var free = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        free.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        return new ServerOptions
        {
            Data = folder,
            Bind = [IPAddress.Loopback],
            Port = ((IPEndPoint)free.LocalEndPoint!).Port,
            RespClusterPort = 0,
            PrivateSecret = RandomNumberGenerator.GetHexString(64),
            Partitions = options.Partitions,
            Replicas = options.Replicas,
            PartitionBy = options.PartitionBy,
            MaxValueBytes = options.MaxValueBytes,
            MaxFeatureLevel = options.MaxFeatureLevel,
            Engines = options.Engines,
            Fsync = options.Fsync,
            MaxBufferBytes = options.MaxBufferBytes,
            MaxMemoryBytes = options.MaxMemoryBytes,
            IsMaxMemoryAuto = options.IsMaxMemoryAuto,
            EvictionPolicy = options.EvictionPolicy,
            WatchHistory = options.WatchHistory,
        };
    }

    /// <summary>The manifest goes last, because it marks the directory as complete.</summary>
    private static void MoveIntoPlace(RealDisk disk, string finished)
    {
        string[] names =
        [
            .. Directory.GetFiles(finished, "*", SearchOption.AllDirectories).Select(path => Path.GetRelativePath(finished, path))
                .Where(static name => name is not (ManifestStore.FileName or RealDisk.LockFileName)),
        ];
        foreach (string name in names)
        {
            disk.Rename(Path.Combine(Finished, name), name);
        }

        // Also those of an earlier, interrupted move.
        foreach (string folder in Directory.GetDirectories(finished, "*", SearchOption.AllDirectories))
        {
            disk.SyncFolder(Path.GetRelativePath(finished, folder));
        }

        disk.SyncFolder("");
        disk.Rename(Path.Combine(Finished, ManifestStore.FileName), ManifestStore.FileName);
        disk.SyncFolder("");
        DeleteFolder(finished);
    }

    private static void DeleteFolder(string path)
    {
        if (Directory.Exists(path))
        {
            Directory.Delete(path, recursive: true);
        }
    }
}
