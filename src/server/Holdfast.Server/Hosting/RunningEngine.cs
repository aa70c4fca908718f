using Holdfast.Api;
using Holdfast.Net.Loop;
using Holdfast.Net.Peers;
using Holdfast.Runtime;

namespace Holdfast.Server.Hosting;

/// <summary>An engine of a node, or the one of a proxy, as front ends need it.</summary>
/// <param name="Loop">What it runs on.</param>
/// <param name="Engine">What answers.</param>
/// <param name="Frames">Takes what nodes send.</param>
/// <param name="Memory">The memory of the node's keys, for INFO and CONFIG; null where there are none.</param>
internal sealed record RunningEngine(EventLoop Loop, IEngine Engine, IFrameReceiver Frames, IMemoryControl? Memory)
{
    /// <summary>How long the writes and syncs of its log took. A proxy has none.</summary>
    public LatencyCounts LogSyncs { get; init; } = new();
}
