using System.Runtime.ExceptionServices;

namespace Holdfast.Primitives;

/// <summary>
/// A method that can be suspended halfway. It gets a thread only for its stack: the caller of <see cref="Resume"/> is blocked while the
/// method runs, so the two never run at once, need no locks, and stay deterministic (docs/adr/0052).
/// </summary>
/// <param name="body">The method. It calls <see cref="Yield"/> to give control back.</param>
public sealed class Coroutine(Action body) : IDisposable
{
    private readonly SemaphoreSlim _resumed = new(0);
    private readonly SemaphoreSlim _yielded = new(0);
    private ExceptionDispatchInfo? _failure;
    private bool _hasStarted;
    private bool _hasEnded;

    /// <summary>Whether the method has started and not yet returned.</summary>
    public bool IsSuspended => _hasStarted && !_hasEnded;

    /// <summary>Runs the method until it yields or returns; true if it has returned. Its exceptions are thrown here.</summary>
    public bool Resume()
    {
        Invariant.Require(!_hasEnded, "a coroutine that has ended is not resumed");
        if (_hasStarted)
        {
            _resumed.Release();
        }
        else
        {
#pragma warning disable RS0030 // the thread runs only while its caller waits
            new Thread(Run) { IsBackground = true, Name = "holdfast-long" }.Start();
#pragma warning restore RS0030
            _hasStarted = true;
        }

        _yielded.Wait();
        _failure?.Throw();
        return _hasEnded;
    }

    /// <summary>Called by the method: returns at the next <see cref="Resume"/>.</summary>
    public void Yield()
    {
        _yielded.Release();
        _resumed.Wait();
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        Invariant.Require(!IsSuspended, "a coroutine runs to its end before it is disposed");
        _resumed.Dispose();
        _yielded.Dispose();
    }

    private void Run()
    {
        try
        {
            body();
        }
        catch (Exception failure)
        {
            _failure = ExceptionDispatchInfo.Capture(failure);
        }

        _hasEnded = true;
        _yielded.Release();
    }
}
