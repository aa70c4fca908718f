using Google.Protobuf;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.Membership;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Durability.Recovery;
using Holdfast.Runtime.Peers;
using Holdfast.Runtime.Peers.InterEngine;
using Holdfast.Wire.Control;
using Holdfast.Wire.Frames;

namespace Holdfast.Runtime;

/// <summary>
/// What an engine knows about its node and cluster. Only the engine's <see cref="INodeRole"/> writes it: the controller from what it
/// finds out, and the other engines from the controller's <see cref="NodeStatus"/>.
/// </summary>
internal sealed class LocalNode(EngineOptions options, RecoveredNode recovered, ManifestKeeper manifest, GroupSet groups, long nowMicros)
{
    private volatile int _partitionCount;
    private long? _heldUntilMicros;

    // Stand in for the replica of group 0 on engines that don't have it.
    private uint _publishedLevel;
    private bool _publishedIsCurrent;

    public EngineOptions Options => options;

    public NodeId Id => options.Self;

    public Incarnation Incarnation { get; } = recovered.Incarnation;

    /// <summary>Which of the node's engines this is.</summary>
    public EngineIndex EngineIndex { get; } = recovered.EngineIndex;

    /// <summary>When the engine was created.</summary>
    public long StartedMicros { get; } = nowMicros;

    /// <summary>The manifest as it is on disk.</summary>
    public Manifest Manifest => manifest.Current;

    /// <summary>Identifies the cluster in frames; zero until the node belongs to one.</summary>
    public ulong ClusterTag { get; set; }

    /// <summary>The newest map that is durable here; null until there is one.</summary>
    public ClusterMap? Map { get; set; }

    /// <summary>Zero until clients can be served. Set last, since other threads read it before they look up where keys are.</summary>
    public int PartitionCount
    {
        get => _partitionCount;
        set => _partitionCount = value;
    }

    /// <summary>The cluster's limit for values, or this node's until the cluster is known. Thread-safe.</summary>
    public int MaxValueBytes => ValueLimits.Of(Manifest) ?? options.MaxValueBytes;

    /// <summary>The cluster's feature level, which limits what may be written to logs, snapshots, peers and this node's disk.</summary>
    public uint FeatureLevel => Math.Max(groups.System?.State.FeatureLevel ?? _publishedLevel, Manifest.FeatureLevel);

    /// <summary>Whether the cluster has reached <see cref="FeatureLevels.Oldest"/>. Until then it serves no clients or proxies.</summary>
    public bool IsOpen => FeatureLevel >= FeatureLevels.Oldest;

    /// <summary>The feature level that all nodes support, and that the cluster therefore reaches soon.</summary>
    public uint SupportedLevel { get; set; }

    /// <summary>Whether the node has caught up with group 0, so that its map is recent.</summary>
    public bool IsCurrent => groups.System?.IsCurrent ?? _publishedIsCurrent;

    /// <summary>Whether replicas may vote and acknowledge: the data directory is known not to be an older copy (docs/adr/0018).</summary>
    public bool Participates { get; set; }

    /// <summary>Replicas start no election before this time.</summary>
    public long CampaignFromMicros { get; set; }

    /// <summary>Whether the disk hangs or is far slower than most others, so that other nodes should lead.</summary>
    public bool IsDiskBehind { get; set; }

    /// <summary>Whether <see cref="EngineOptions.FirstStartDelayMicros"/> lasts. It starts at the first call, with the port open.</summary>
    public bool IsInFirstStartDelay(long nowMicros) => nowMicros < (_heldUntilMicros ??= nowMicros + options.FirstStartDelayMicros);

    /// <summary>Whether a group must not serve clients yet, because this is the node's first start.</summary>
    public bool IsHeld(Replica replica, long nowMicros) =>
        IsInFirstStartDelay(nowMicros) && (replica.BeganEmpty || options.RepeatsFirstStart);

    /// <summary>The engine of this node that is responsible for a group.</summary>
    public int EngineOf(GroupId group) => EngineIndex.EngineOf(group, (int)(Manifest.Formation?.Settings.Partitions ?? 0));

    /// <summary>Whether this engine is responsible for a group, whether or not the node has a replica of it.</summary>
    public bool Owns(GroupId group) => EngineOf(group) == EngineIndex.Number;

    /// <summary>Whether a frame belongs to this node's cluster.</summary>
    public bool IsSameCluster(in PeerFrame header) => ClusterTag != 0 && header.ClusterTag == ClusterTag;

    /// <summary>The header of a frame from this node.</summary>
    public PeerFrame Header(FrameKind kind) => new(kind, Id, Incarnation, ClusterTag);

    /// <summary>Encodes a control message as a frame from this node.</summary>
    public ReadOnlySpan<byte> Frame(FrameKind kind, IMessage message) => ControlFrames.Encode(Header(kind), message);

    /// <summary>The state that the controller publishes to the other engines.</summary>
    public NodeFacts Describe(MemorySettings memory) =>
        new(Manifest, FeatureLevel, SupportedLevel, Participates, CampaignFromMicros, IsCurrent, IsDiskBehind, memory);

    /// <summary>Copies the state that the controller published, except for the manifest and the memory settings.</summary>
    public void Adopt(in NodeFacts facts)
    {
        _publishedLevel = facts.FeatureLevel;
        _publishedIsCurrent = facts.IsCurrent;
        SupportedLevel = facts.SupportedLevel;
        Participates = facts.Participates;
        CampaignFromMicros = facts.CampaignFromMicros;
        IsDiskBehind = facts.IsDiskBehind;
    }
}
