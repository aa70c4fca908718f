using System.Buffers;
using Holdfast.Api;
using Holdfast.Consensus;
using Holdfast.Runtime.Peers;

namespace Holdfast.Runtime.Data.PubSub;

/// <summary>
/// The messages that wait, in order, for room in the queue to another node or proxy. A burst thus slows its publishers down, and is not
/// lost. A peer whose queue stays full is late: it delays messages once, and then misses those that don't fit.
/// </summary>
/// <param name="clock">The time.</param>
/// <param name="timeoutMicros">How long one message waits for room.</param>
/// <param name="maxRelayedBytes">How much may wait for proxies. The messages of this process's clients count in its budget.</param>
/// <param name="peers">The receivers.</param>
internal sealed class MessageBacklog(RaftClock clock, long timeoutMicros, long maxRelayedBytes, IReadOnlyList<Peer>[] peers)
{
    private readonly Queue<(Asker Sender, ReadOnlyMemory<byte> Encoded)> _waiting = new();
    private long _relayedBytes;
    private long _dueMicros;

    /// <summary>Keeps a request that can't be sent yet; false if it can.</summary>
    public bool TryAdd(in Asker sender, in Request request)
    {
        if (_waiting.Count == 0)
        {
            if (FindFull(sender, request.EncodedBytes) is null)
            {
                return false;
            }

            RestartTimeout();
        }

        var encoded = new ArrayBufferWriter<byte>(request.EncodedBytes);
        request.Write(encoded);
        _waiting.Enqueue((sender, encoded.WrittenMemory));
        _relayedBytes += sender.Peer is null ? 0 : encoded.WrittenCount;
        return true;
    }

    /// <summary>Takes the first request, if it can be sent now.</summary>
    public bool TryTake(out Asker sender, out Request request)
    {
        sender = default;
        request = default;
        if (!_waiting.TryPeek(out (Asker Sender, ReadOnlyMemory<byte> Encoded) first))
        {
            return false;
        }

        while (FindFull(first.Sender, first.Encoded.Length) is { } full)
        {
            if (clock.Micros < _dueMicros && _relayedBytes <= maxRelayedBytes)
            {
                return false;
            }

            full.MessageAcks.MarkLate();
        }

        _waiting.Dequeue();
        _relayedBytes -= first.Sender.Peer is null ? 0 : first.Encoded.Length;
        RestartTimeout();
        sender = first.Sender;
        _ = Request.TryRead(first.Encoded.Span, out request, out _);
        return true;
    }

    private void RestartTimeout() => _dueMicros = clock.Micros + clock.Timing.Extend(timeoutMicros, roundTrips: 1);

    private Peer? FindFull(in Asker sender, int bytes)
    {
        foreach (IReadOnlyList<Peer> some in peers)
        {
            for (int i = 0; i < some.Count; i++)
            {
                if (some[i] != sender.Peer && some[i] is { TakesMessages: true, MessageAcks.IsLate: false } peer
                    && peer.HasRoomForMessage(bytes) == false)
                {
                    return peer;
                }
            }
        }

        return null;
    }
}
