using Holdfast.Consensus;
using Holdfast.Runtime.Data.Routing;
using Holdfast.Runtime.Peers;

namespace Holdfast.Runtime.Data.PubSub;

/// <summary>
/// Detects nodes that stop sending without closing their links. Such a node may have crashed after a commit, before it sent the commit's
/// messages. It may also still be publishing while its connection is broken.
/// </summary>
internal sealed class SilenceMonitor(PeerTable nodes, RaftClock clock, Deadlines deadlines, bool isProxy)
{
    private const long SilentMicros = 3_000_000;
    private const long SilentDuringLargeWorkMicros = 10_000_000;

    /// <summary>After this engine has stalled for this long, frames from other nodes may still be unread.</summary>
    private const long PauseMicros = 1_000_000;

    private readonly long _startedMicros = clock.Micros;
    private long _tickMicros = clock.Micros;
    private long _nextCheckMicros;
    private long _nextIsolationMicros;

    /// <summary>Whether most nodes are silent. They may continue without this node, and neither side gets the other's messages.</summary>
    public bool IsIsolated { get; private set; }

    /// <summary>True if messages may have been lost: once when a node becomes silent, and repeatedly while this one is isolated.</summary>
    public bool Tick()
    {
        long nowMicros = clock.Micros;
        _nextCheckMicros = nowMicros - _tickMicros > PauseMicros ? nowMicros + PauseMicros : _nextCheckMicros;
        _tickMicros = nowMicros;
        if (nowMicros < _nextCheckMicros)
        {
            return false;
        }

        long limitMicros = (deadlines.MayExtend(nowMicros) ? SilentDuringLargeWorkMicros : SilentMicros) + clock.Timing.ExtraElectionMicros;
        (int silent, bool isLost) = (0, false);
        for (int i = 0; i < nodes.All.Count; i++)
        {
            Peer node = nodes.All[i];
            if (nowMicros - Math.Max(node.LastHeardMicros, _startedMicros) >= limitMicros && node.Incoming.State != LinkState.Closed)
            {
                silent++;
                isLost |= node.Incoming.TakeSilence(node.LastHeardMicros);
            }
        }

        IsIsolated = 2 * silent > nodes.All.Count + (isProxy ? 0 : 1);
        isLost |= IsIsolated && nowMicros >= _nextIsolationMicros;
        _nextIsolationMicros = isLost ? nowMicros + SilentMicros : _nextIsolationMicros;
        return isLost;
    }
}
