using Holdfast.Api;
using Holdfast.Rest.Problems;

namespace Holdfast.Rest.Sessions;

/// <summary>
/// Hashes passwords, which keeps a core busy for a tenth of a second or more. That has threads of its own, so that calls which wait for a thread of the pool
/// don't wait for passwords; and only a few, so that whoever tries many keeps no more of the machine busy. Thread-safe.
/// </summary>
#pragma warning disable CA1001 // a semaphore without a wait handle owns nothing
internal sealed class PasswordWork
#pragma warning restore CA1001
{
    /// <summary>How many may wait: the last of them for some seconds.</summary>
    private const int MostOpen = 16;

    private readonly SemaphoreSlim _turns = new(Math.Clamp(Environment.ProcessorCount / 4, 1, 4));
    private int _open;

    /// <summary>Does some work in its turn; refuses it when too much waits already.</summary>
    public async Task<Problem?> RunAsync(Action work, CancellationToken cancellation)
    {
        try
        {
            if (Interlocked.Increment(ref _open) > MostOpen)
            {
                return Problem.Of(FaultCode.TooManyRequests, "Too many logins are in progress. Try again shortly.");
            }

            await _turns.WaitAsync(cancellation);
            try
            {
                await Task.Factory.StartNew(work, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
                return null;
            }
            finally
            {
                _turns.Release();
            }
        }
        finally
        {
            Interlocked.Decrement(ref _open);
        }
    }
}
