using System.Threading.Tasks.Sources;
using Holdfast.Net.Loop;

namespace Holdfast.Net.Kestrel;

/// <summary>
/// Whether one direction of a socket is worth a system call, and the one caller that waits for that. It has no lock, so the loop never waits for another thread.
/// A wait may end without a reason: the caller looks again.
/// </summary>
internal sealed class Readiness : IValueTaskSource, ILoopWork
{
    private const int NotReady = 0;
    private const int Ready = 1;
    private const int Waiting = 2;

    private ManualResetValueTaskSourceCore<bool> _wait;
    private CancellationTokenRegistration _cancellation;
    private int _state;

    /// <summary>Ends the wait, or the next one. The waiter goes on within this call if <paramref name="isInline"/>, else on the thread pool.</summary>
    internal void Set(bool isInline = false)
    {
        if (Interlocked.Exchange(ref _state, Ready) == Waiting)
        {
            _wait.RunContinuationsAsynchronously = !isInline;
            _wait.SetResult(true);
        }
    }

    /// <summary>Comes before the system call, so that an event during it isn't lost.</summary>
    internal void Clear() => Interlocked.Exchange(ref _state, NotReady);

    /// <summary>Completes once it is set, or the token is cancelled.</summary>
    internal ValueTask WaitAsync(CancellationToken cancellation)
    {
        _wait.Reset();
        if (Interlocked.CompareExchange(ref _state, Waiting, NotReady) != NotReady)
        {
            return ValueTask.CompletedTask;
        }

        _cancellation = cancellation.UnsafeRegister(static readiness => ((Readiness)readiness!).Set(), this);
        return new ValueTask(this, _wait.Version);
    }

    void ILoopWork.Execute() => Set();

    void IValueTaskSource.GetResult(short token)
    {
        _cancellation.Unregister();
        _wait.GetResult(token);
    }

    ValueTaskSourceStatus IValueTaskSource.GetStatus(short token) => _wait.GetStatus(token);

    void IValueTaskSource.OnCompleted(Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _wait.OnCompleted(continuation, state, token, flags);
}
