using Holdfast.Primitives;
using Holdfast.Runtime.Peers;
using Holdfast.Runtime.Peers.InterEngine;
using Holdfast.Wire.Control;
using Holdfast.Wire.Frames;

namespace Holdfast.Runtime;

/// <summary>
/// How an engine deals with what concerns the whole node. The first engine decides it (<see cref="Control.NodeController"/>), and
/// the others defer to the first (<see cref="ControllerClient"/>).
/// </summary>
internal interface INodeRole
{
    /// <inheritdoc cref="IEngine.View"/>
    ClusterViewSource View { get; }

    /// <summary>Resumes from the manifest. Called once, when the engine is complete.</summary>
    void Start();

    /// <inheritdoc cref="IEngine.SetWallClock"/>
    void SetWallClock(long unixMs);

    /// <summary>Handles a frame other than the partition traffic of a known peer. Returns the sender, if the frame was accepted.</summary>
    /// <param name="frame">The complete frame.</param>
    /// <param name="header">Its decoded header.</param>
    /// <param name="body">The part after the header.</param>
    /// <param name="isRelayed">Whether another engine of this node received it.</param>
    PeerHandle? Receive(ReadOnlySpan<byte> frame, in PeerFrame header, ReadOnlySpan<byte> body, bool isRelayed);

    /// <summary>Handles a control message from another engine.</summary>
    void Receive(EngineMessage message);

    /// <summary>Something changed that other nodes should learn before the next regular report.</summary>
    void ReportNow();

    /// <summary>Keeps what a peer had acknowledged to this engine's leaders, to detect if it comes back with less.</summary>
    void RememberConfirmed(Peer peer, GroupReport[] led);

    /// <summary>This engine's contribution to the node's report, for its <see cref="EngineStatus"/>.</summary>
    GroupDetails DescribeGroups();

    /// <summary>Runs the role's tasks that are due once a second.</summary>
    void EverySecond();
}
