using Holdfast.Runtime.Data.Drafts;
using Holdfast.Runtime.Data.Drafts.Copies;

namespace Holdfast.Runtime.Data.LongWork;

/// <summary>The turn and the current run of a round with one long script. An engine runs one at a time (docs/adr/0052).</summary>
internal sealed class LongScript(ScriptServices services) : IDisposable
{
    private SlicedRun? _run;

    /// <summary>Whether its run has waited for keys, and so only serves to find them.</summary>
    public bool IsSearching => _run?.Workspace.Waits is { HasWaited: true };

    /// <summary>Whether it is this script's turn.</summary>
    public bool TryClaim() => services.Scheduler.TryAdmit(this);

    /// <summary>Prepares a run in slices.</summary>
    public void Start(Workspace workspace, List<ScriptCall> calls) => _run = new SlicedRun(services, workspace, calls);

    /// <summary>Continues the run, and returns it once it has ended.</summary>
    public SlicedRun? Step()
    {
        SlicedRun run = _run!;
        if (!run.Step())
        {
            return null;
        }

        EndRun();
        return run;
    }

    /// <summary>Lets the next long script start, if this one only waits.</summary>
    public void YieldUnlessRunning()
    {
        if (_run is null)
        {
            services.Scheduler.Release(this);
        }
    }

    /// <summary>Ends the run, if any, and lets the next long script start.</summary>
    public void Dispose()
    {
        EndRun();
        services.Scheduler.Release(this);
    }

    private void EndRun()
    {
        _run?.Dispose();
        _run = null;
    }
}
