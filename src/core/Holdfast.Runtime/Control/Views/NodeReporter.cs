using Holdfast.Api;
using Holdfast.Runtime.Control.Metrics;
using Holdfast.Runtime.Control.SystemGroup;
using Holdfast.Runtime.Data.Replication;
using Holdfast.Runtime.Durability.Recovery;
using Holdfast.Runtime.Durability.Space;
using Holdfast.Runtime.Peers;
using Holdfast.Runtime.Peers.InterEngine;
using Holdfast.Wire.Control;
using Holdfast.Wire.Frames;

namespace Holdfast.Runtime.Control.Views;

/// <summary>
/// Describes this node, with all its engines: in reports to peers and proxies, and in its own cluster view. Reports are sent every
/// second, at the start of a connection, and when something important changes.
/// </summary>
internal sealed class NodeReporter(EngineParts parts, DirectoryMarks marks, LevelTally levels, LoadHistory loads, NodeProblems problems)
{
    private readonly LocalNode _node = parts.Node;
    private readonly NodeTotals _totals = parts.Totals;
    private readonly MemoryManager _memory = parts.Memory;

    private uint ClusterPort => parts.Requests.HasRedisSlots ? (uint)parts.Host.RespClusterPort : 0;

    // The firewall of a cluster from before 0.4.0 may not let clients reach a port that its operator hasn't chosen.
    private int ReplicaPort =>
        parts.Options.IsReplicaPortChosen || _node.Manifest.Map is not { FoundingLevel: 0 } ? parts.Host.ReplicaPort : 0;

    /// <summary>Sends a report to all peers.</summary>
    public void Broadcast() => Send(parts.Peers.All);

    /// <summary>Sends the first report on new connections. While the directory is in doubt, it requests the peers' reports.</summary>
    public void Greet(IReadOnlyList<Peer> peers) => Send(peers, requestsReply: !_node.Participates, isFull: true);

    /// <summary>Sends a report, unless the node has no cluster yet.</summary>
    /// <param name="recipients">Peers or proxies.</param>
    /// <param name="requestsReply">Whether they should reply with their own reports.</param>
    /// <param name="isFull">Whether to include the checksums that earlier reports had, since the recipients may have missed them.</param>
    public void Send(IReadOnlyList<Peer> recipients, bool requestsReply = false, bool isFull = false)
    {
        if (_node.ClusterTag == 0)
        {
            return;
        }

        NodeReport report = BuildReport(requestsReply, isFull);
        loads.Hear(_node.Id, report, parts.Clock.Micros);
        if (recipients is [var only])
        {
            report.Confirmed.Add(only.Confirmed);
        }

        if (isFull)
        {
            report.Addresses.Add(parts.Peers.All.Select(static peer => peer.Member.Address).Prepend(_node.Manifest.Self.Address));
        }

        ReadOnlySpan<byte> frame = _node.Frame(FrameKind.Report, report);
        foreach (Peer recipient in recipients)
        {
            recipient.SendReport(frame);
        }
    }

    public NodeView DescribeSelf(Member member)
    {
        DiskHealth disk = _totals.Disk;
        return new NodeView
        {
            Id = member.Id,
            Address = _node.Manifest.Self.Address,
            State = NodeState.Up,
            Weight = 1,
            Version = _node.Options.Version,
            Leaders = _totals.Replicas.Count(static replica => replica.IsLeader),
            Replicas = _totals.ReplicaCount,
            Loading = _totals.LoadingCount,
            Engines = _node.EngineIndex.Count > 1 ? _node.EngineIndex.Count : null,
            MemoryBytes = _memory.Budget.UsedBytes,
            MaxMemoryBytes = _memory.Budget.MaxBytes,
            MaxmemoryPolicy = ClusterDescriber.NameOf(_memory.Evictor.Policy),
            EvictedKeys = _totals.EvictedKeys,
            MakesRoom = _memory.Evictor.MakesRoom,
            Disk = new DiskView(_totals.DiskState, disk.FreeBytes, disk.FsyncP99Us)
            {
                TotalBytes = disk.TotalBytes,
                Syncs = disk.Syncs,
                SyncMicros = disk.SyncMicros,
            },
            LastSeenMs = 0,
            RespClusterPort = (int)ClusterPort,
            SentinelPort = parts.Options.SentinelPort,
            ReplicaPort = ReplicaPort,
            EtcdPorts = parts.Options.EtcdPorts,
            ClientPort = parts.Options.ClientPort,
        };
    }

    private NodeReport BuildReport(bool requestsReply, bool isFull)
    {
        (EngineOptions options, OtherEngines others, long nowMicros) = (_node.Options, parts.OtherEngines, parts.Clock.Micros);
        DiskHealth disk = _totals.Disk;
        (long usualSyncMicros, long syncInProgressMicros) = _totals.SyncMicros;
        var report = new NodeReport
        {
            Version = options.Version,
            MemoryBytes = _memory.Budget.UsedBytes,
            MaxMemoryBytes = _memory.Budget.MaxBytes,
            KeyCapacityBytes = options.KeyCapacityBytes,
            BufferBudgetBytes = options.ReportedBudgetBytes,
            SpareHistoryBytes = _memory.Budget.SpareBytes,
            EvictionPolicy = (uint)_memory.Evictor.Policy,
            EvictedKeys = _totals.EvictedKeys,
            MakesRoom = _memory.Evictor.MakesRoom,
            DiskFreeBytes = disk.FreeBytes,
            FsyncP99Us = disk.FsyncP99Us,
            DiskState = (uint)_totals.DiskState,
            Replicas = (uint)_totals.ReplicaCount,
            RespClusterPort = ClusterPort,
            UnixMs = parts.WallClock.OwnMs,
            ClusterMs = parts.WallClock.SettledMs,
            WatchedAgoMs = _memory.Watches.AgoMs(nowMicros),
            Led = { parts.Groups.DescribeLed(), others.Running.SelectMany(static other => other.Groups.Led) },
            Mark = UpdateOwnMark(),
            Known = { marks.Others },
            Asks = requestsReply,
            Problems = { problems.Own },
            Level = levels.Own,
            MapVersion = _node.Map?.Version ?? 0,
            OtherLevels = { levels.OthersAbove(_node.FeatureLevel) },
            States =
            {
                parts.Guard.Describe(all: isFull),
                others.Statuses.SelectMany(other => isFull ? other.Groups.AllStates : other.Groups.NewStates),
            },
            Load = ReportedLoad.Tell(parts.Requests.Counts, _node.StartedMicros, nowMicros),
            DiskTotalBytes = disk.TotalBytes,
            Backup = NodeReports.Tell(parts.Host.Backup),
            Standby = StandbyReports.Write(parts.Host.Standby),
            TakesMessages = true,
            TakesBroadcasts = true,
            SyncUs = Math.Max(usualSyncMicros, syncInProgressMicros),
            IsDiskBehind = _node.IsDiskBehind,
            LibraryVersion = parts.Requests.Records.Libraries.Version,
            UserVersion = parts.Requests.Records.Users.Version,
            SettingVersion = parts.Requests.Records.Settings.Version,
            SentinelPort = (uint)parts.Options.SentinelPort,
            ReplicaPort = (uint)ReplicaPort,
            EtcdPorts = { options.EtcdPorts.Select(static own => new EtcdPort { Space = own.Space, Port = (uint)own.Port }) },
            ClientPort = (uint)parts.Options.ClientPort,
            Engines = (uint)_node.EngineIndex.Count,
            DrainedMove = _totals.DrainedMove,
        };
        report.WorkCount = others.Statuses.Aggregate(parts.Groups.LongWork.Progress.OwnCount, static (sum, one) => sum + one.WorkCount);
        if (options.Zone is { } zone)
        {
            report.Zone = zone;
        }

        if (options.Weight is { } weight)
        {
            report.Weight = (uint)weight;
        }

        return report;
    }

    /// <summary>Advances the directory's mark to what the logs have durably, for peers to remember (docs/adr/0018).</summary>
    private DirectoryMark? UpdateOwnMark()
    {
        if (marks.Own is { IsTrial: false } own)
        {
            own.Written = Math.Max(own.Written, parts.Manifest.Next.Skipped + _totals.WrittenBatches);
        }

        return marks.Own;
    }
}
