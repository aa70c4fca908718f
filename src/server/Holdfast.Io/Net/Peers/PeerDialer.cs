using Holdfast.Net.Loop;
using Holdfast.Primitives;

namespace Holdfast.Net.Peers;

/// <summary>What the connections to peers that share a loop have in common. Only the loop's thread uses it.</summary>
internal sealed class PeerDialer(EventLoop loop, PeerTransportOptions options, IPeerObserver observer)
{
    // Jitter needs no quality, only that nodes which started together don't agree.
    private readonly SeededRandom _random = new((ulong)Environment.TickCount64 ^ ((ulong)Environment.ProcessId << 32));

    internal EventLoop Loop => loop;

    internal PeerTransportOptions Options => options;

    internal IPeerObserver Observer => observer;

    /// <summary>How long to wait after so many failures: doubling up to the limit, and between half and all of that.</summary>
    internal long Backoff(int failures)
    {
        long full = options.BackoffMinMicros;
        for (int i = 1; i < failures && full < options.BackoffMaxMicros; i++)
        {
            full *= 2;
        }

        full = Math.Min(full, options.BackoffMaxMicros);
        return (full / 2) + (long)(_random.NextDouble() * (full / 2));
    }
}
