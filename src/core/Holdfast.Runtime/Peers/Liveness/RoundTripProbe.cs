using System.Buffers;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Wire.Frames;

namespace Holdfast.Runtime.Peers.Liveness;

/// <summary>
/// Measures the round trip to another node's engine, including the time that both wait for a CPU. A probe is a heartbeat frame without a
/// list, whose epoch is the send time. Nodes of all versions reply that they don't know that epoch, and thereby echo it.
/// </summary>
internal sealed class RoundTripProbe(ITransport transport, PeerHandle peer, PeerFrame header)
{
    private const int SamplesPerPeriod = 300;

    private readonly ArrayBufferWriter<byte> _frame = new(64);
    private readonly RecentMedian _samples = new();
    private long _lastReplyMicros;
    private long _count;
    private (long Previous, long Current) _shortest = (long.MaxValue, long.MaxValue);

    /// <summary>The recent round-trip time; zero until three probes have returned.</summary>
    public long Micros => _samples.Value;

    /// <summary>The shortest round trip of the last five to ten minutes; zero until a probe has returned.</summary>
    public long ShortestMicros => _count == 0 ? 0 : Math.Min(_shortest.Previous, _shortest.Current);

    /// <summary>All round-trip times since the start.</summary>
    public LatencyCounts Times { get; } = new();

    /// <summary>The number of probes that were sent while the node was down.</summary>
    public long Failures { get; private set; }

    public void Send(long nowMicros, bool isUp)
    {
        Failures += isUp ? 0 : 1;
        _frame.ResetWrittenCount();
        header.Write(_frame);
        HeartbeatFrame.Write(_frame, ((ulong)nowMicros * EngineIndex.MaxEngines) + (ulong)header.EngineIndex.Number, default);
        transport.Send(peer, TransportLane.Liveness, _frame.WrittenSpan);
    }

    /// <summary>The other node didn't know an epoch. The digest of a list is practically never a recent time, and is ignored.</summary>
    public void OnUnknownEpoch(ulong epoch, long nowMicros)
    {
        // A node that was paused replies to all waiting probes together. Only the first counts, so that one pause is one sample.
        long sentMicros = (long)(epoch / EngineIndex.MaxEngines);
        if (sentMicros > _lastReplyMicros && sentMicros <= nowMicros)
        {
            _samples.Add(nowMicros - sentMicros);
            Times.Add(nowMicros - sentMicros);
            _shortest = ++_count % SamplesPerPeriod == 0 ? (_shortest.Current, long.MaxValue) : _shortest;
            _shortest.Current = Math.Min(_shortest.Current, nowMicros - sentMicros);
            _lastReplyMicros = nowMicros;
        }
    }
}
