namespace Holdfast.Simulation;

/// <summary>Runs the async code of one process as inputs of its host: it waits during a pause, and is dropped by a crash.</summary>
internal sealed class ProcessContext(World world, SimHost host) : SynchronizationContext
{
    private readonly int _boot = host.Boot;
    private readonly int _thread = Environment.CurrentManagedThreadId;

    public bool IsAlive => host.Boot == _boot;

    /// <inheritdoc/>
    public override void Post(SendOrPostCallback d, object? state)
    {
        if (Environment.CurrentManagedThreadId == _thread)
        {
            After(0, () => d(state));
        }
        else
        {
            world.Fail("async code stays off the thread pool, so that a seed repeats", Environment.StackTrace);
        }
    }

    /// <summary>Runs an action in this context after a delay in µs.</summary>
    public void After(long delay, Action action) => world.After(delay, () => Run(action));

    /// <summary>Runs an action in this context now, or at the end of a pause.</summary>
    public void Run(Action action) => host.Input(_boot, _ =>
    {
        SynchronizationContext? outer = Current;
        SetSynchronizationContext(this);
        try
        {
            action();
        }
        finally
        {
            SetSynchronizationContext(outer);
        }
    });
}
