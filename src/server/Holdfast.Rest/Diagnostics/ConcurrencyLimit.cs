using Holdfast.Api;
using Holdfast.Rest.Problems;

namespace Holdfast.Rest.Diagnostics;

/// <summary>Refuses a costly request while too many of its kind are running. Thread-safe.</summary>
internal sealed class ConcurrencyLimit(int max, string what)
{
    private int _running;

    /// <summary>Runs a handler, unless the limit is reached.</summary>
    public async ValueTask<Problem?> RunAsync(Func<ValueTask<Problem?>> handler)
    {
        try
        {
            return Interlocked.Increment(ref _running) <= max
                ? await handler()
                : Problem.Of(FaultCode.TooManyRequests, $"This node is already running {max} {what}. Try again when one has ended.");
        }
        finally
        {
            Interlocked.Decrement(ref _running);
        }
    }
}
