using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.Time;
using Holdfast.Runtime.Control.Views;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Peers.InterEngine;

/// <summary>The part of <see cref="LocalNode"/> that only the controller knows at first hand.</summary>
internal readonly record struct NodeFacts(
    Manifest Manifest,
    uint FeatureLevel,
    uint SupportedLevel,
    bool Participates,
    long CampaignFromMicros,
    bool IsCurrent,
    bool IsDiskBehind,
    MemorySettings Memory)
{
    /// <summary>A manifest is replaced when it changes, so comparing references avoids a deep comparison.</summary>
    public bool IsSameAs(in NodeFacts other) => ReferenceEquals(Manifest, other.Manifest) && this == other;
}

/// <summary>The state of the node, which the controller sends to the other engines when it changes and ten times a second.</summary>
internal sealed class NodeStatus(NodeFacts facts, ClockReading time) : EngineMessage
{
    public NodeFacts Facts => facts;

    public ClockReading Time => time;
}

/// <summary>What an engine contributes to the node's report.</summary>
/// <param name="Led">The groups that it leads.</param>
/// <param name="NewStates">The checksums that are new.</param>
/// <param name="AllStates">All checksums, for a node that may have missed some.</param>
/// <param name="Problems">The problems of its groups.</param>
internal sealed record GroupDetails(GroupReport[] Led, StateReport[] NewStates, StateReport[] AllStates, NodeProblem[] Problems)
{
    public static readonly GroupDetails None = new([], [], [], []);
}

/// <summary>An engine's own state, which it sends to the others when it changes and ten times a second.</summary>
internal sealed class EngineStatus : EngineMessage
{
    /// <summary>When it was sent.</summary>
    public required long AtMicros { get; init; }

    /// <summary>The last durable batch of its log.</summary>
    public required ulong Written { get; init; }

    /// <summary>Whether other nodes should get a report immediately.</summary>
    public bool IsUrgent { get; init; }

    /// <summary>Whether it has started its partitions.</summary>
    public bool KnowsMap { get; init; }

    /// <inheritdoc cref="NodeTotals.OwnDrainedMove"/>
    public uint DrainedMove { get; init; }

    public ReplicaFacts[] Replicas { get; init; } = [];

    public GroupDetails Groups { get; init; } = GroupDetails.None;

    public long ElectionsWon { get; init; }

    public long ElectionsStarted { get; init; }

    public ElectionTimeoutView ElectionTimeout { get; init; }

    /// <summary>The latest timestamp in any of its partitions.</summary>
    public ulong StampedMs { get; init; }

    public ulong WatchedAgoMs { get; init; } = ulong.MaxValue;

    public long MemoryBytes { get; init; }

    public long AppliedWrites { get; init; }

    /// <inheritdoc cref="Data.LongWork.WorkProgress.OwnCount"/>
    public ulong WorkCount { get; init; }

    public long EvictedKeys { get; init; }

    /// <summary>When a key of its replicas was last evicted.</summary>
    public long EvictedMicros { get; init; }

    public bool HasEvictable { get; init; }

    /// <summary>The part of its memory that compaction of spaces can free.</summary>
    public long SpareHistoryBytes { get; init; }

    /// <summary>The disk space that the snapshots of its groups need.</summary>
    public long ReservedBytes { get; init; }

    public DiskState DiskState { get; init; }

    public DiskHealth Disk { get; init; }

    public long UsualSyncMicros { get; init; }

    public long SyncInProgressMicros { get; init; }
}

/// <summary>Another node's report, which the controller received.</summary>
internal sealed class PeerReported(Member node, NodeReport report) : EngineMessage
{
    public Member Node => node;

    public NodeReport Report => report;
}

/// <summary>A connection on which another node sent replies has ended. The lost replies may have been for any engine.</summary>
internal sealed class RepliesLost(NodeId node) : EngineMessage
{
    public NodeId Node => node;
}

/// <summary>What another node's replicas had acknowledged to the sender's leaders when the connection broke.</summary>
internal sealed class PeerConfirmed(NodeId node, GroupReport[] led) : EngineMessage
{
    public NodeId Node => node;

    public GroupReport[] Led => led;
}

/// <summary>The sender has found that the node's data directory is an older copy.</summary>
internal sealed class OlderCopyDetected(string evidence) : EngineMessage
{
    public string Evidence => evidence;
}

/// <summary>A request to the first engine to change the manifest.</summary>
/// <param name="change">Runs on the first engine's thread.</param>
/// <param name="onWritten">Runs on the sender's thread, with the failure if there was one.</param>
internal sealed class ManifestChange(Action<Manifest> change, Action<DiskException?> onWritten) : EngineMessage
{
    public Action<Manifest> Change => change;

    public Action<DiskException?> OnWritten => onWritten;
}

/// <summary>The reply to a <see cref="ManifestChange"/>. A <see cref="NodeStatus"/> with the new manifest precedes it.</summary>
internal sealed class ManifestChanged(ManifestChange request, DiskException? failure) : EngineMessage
{
    public void Complete() => request.OnWritten(failure);
}

/// <summary>The sender is applying an entry that takes long, and that entry is advancing.</summary>
internal sealed class WorkAdvanced : EngineMessage;
