using Holdfast.Primitives;

namespace Holdfast.Api;

/// <summary>
/// Who serves which keys at this moment, as the node knows it: a hint, since leadership may move at any time; what is sent to
/// the gate is brought to the leader in any case. Cheap. Used on the engine's thread alone, but for <see cref="SlotOf"/> and
/// <see cref="PartitionOf"/>, which are thread-safe; and not before
/// <see cref="IRequestGate.PartitionCount"/> was seen above zero.
/// </summary>
public interface IRouteMap
{
    /// <summary>This node.</summary>
    NodeId Self { get; }

    /// <summary>The slot of a key, 0..16383. Any thread may ask.</summary>
    int SlotOf(ReadOnlySpan<byte> key);

    /// <summary>The partition that a slot, 0..16383, is in now. Thread-safe.</summary>
    PartitionId PartitionOf(int slot);

    /// <summary>Which of this node's engines, from 0, carries out the requests for a partition.</summary>
    int EngineOf(PartitionId partition) => 0;

    /// <summary>The node that leads a partition; null when none is known.</summary>
    NodeId? LeaderOf(PartitionId partition);

    /// <summary>
    /// Whether a client may still look for a partition's keys here: this node has led one of its slots within the last hour,
    /// possibly in another partition. In its first hour, a node counts as having led all that it holds.
    /// </summary>
    bool HasLedLately(PartitionId partition);

    /// <summary>
    /// Whether this node has led one of a partition's slots within the last 30 seconds. A client that visits one node after the other
    /// may have passed their new leader before they got there.
    /// </summary>
    bool HasJustLed(PartitionId partition) => LeaderOf(partition) == Self;

    /// <summary>Whether this node has a replica of a partition, which can answer stale reads.</summary>
    bool HasReplica(PartitionId partition);
}
