using System.Diagnostics;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Rest.Gate;

/// <summary>The layout of a call on all keys. After <see cref="FaultCode.Moved"/>, it takes the next (docs/adr/0085).</summary>
internal sealed class LayoutRetry(IRequestGate gate, uint timeoutMs = 0)
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    private readonly TimeSpan _timeout = TimeSpan.FromMilliseconds(timeoutMs == 0 ? Limits.DefaultTimeoutMs : timeoutMs);
    private long? _stuckSince;

    public SlotLayout Layout { get; private set; } = gate.Layout ?? throw Invariant.Unreachable("a node that serves calls has a layout");

    /// <summary>Whether to repeat a request that had this fault. It gives up if no newer layout arrives within the timeout.</summary>
    public async ValueTask<bool> ShouldRetryAsync(FaultCode fault, CancellationToken cancellation)
    {
        if (fault != FaultCode.Moved)
        {
            return false;
        }

        if (gate.Layout!.Version == Layout.Version)
        {
            if (Stopwatch.GetElapsedTime(_stuckSince ??= Stopwatch.GetTimestamp()) >= _timeout)
            {
                return false;
            }

            await Task.Delay(Pause, cancellation);
        }

        SlotLayout next = gate.Layout!;
        (Layout, _stuckSince) = (next, next.Version == Layout.Version ? _stuckSince : null);
        return true;
    }
}
