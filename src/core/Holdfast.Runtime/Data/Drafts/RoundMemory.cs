using Holdfast.Buffers;

namespace Holdfast.Runtime.Data.Drafts;

/// <summary>
/// One round's memory in <see cref="BufferBudget.Scripts"/>: fetched data, its run, and its commit and results. A round that doesn't
/// fit drops all of it, and claims the memory before its next attempt. So no round waits for memory while it holds data.
/// </summary>
internal sealed class RoundMemory(ScriptServices services) : IDisposable
{
    /// <summary>A round may fetch this much without waiting, and output of this size is not counted.</summary>
    private const int SmallBytes = 16 << 10;

    private Reservation? _fetched;
    private Reservation? _run;
    private Reservation? _output;
    private Claim? _claim;
    private long _claimBytes;
    private long _queuedBytes;

    /// <summary>Whether the next attempt waits for memory.</summary>
    public bool IsWaiting => _claim is { IsGranted: false };

    /// <summary>Whether each attempt claims its memory first, because an earlier one found none.</summary>
    public bool NeedsClaim => _claimBytes > 0;

    private BudgetShare Share => services.Options.Budget.Scripts;

    private bool HasOverdraft => _fetched?.Bytes > Share.LimitBytes;

    private Reservation Fetched => _fetched ??= new Reservation(Share);

    /// <summary>Whether scripts may run. They wait while the output of this engine's earlier rounds fills its part of the share.</summary>
    public bool HasRoomForOutput(bool ignoresQueued) =>
        services.OutputBytes - (ignoresQueued ? services.QueuedOutputBytes : 0) < Share.LimitBytes / services.Options.Engines;

    /// <summary>Whether the next attempt may start.</summary>
    public bool TryReserve() => !NeedsClaim || (_claim ??= Fetched.Claim(_claimBytes, onGranted: null)).IsGranted;

    /// <summary>Reserves memory for this much fetched data in total. False if the attempt must end.</summary>
    public bool TryHoldFetched(long bytes)
    {
        long missingBytes = bytes - Fetched.Bytes;
        if (missingBytes > 0 && bytes <= SmallBytes)
        {
            Fetched.Add(missingBytes);
        }
        else if (missingBytes > 0 && !Fetched.TryAdd(missingBytes))
        {
            _claimBytes = Math.Min(services.Limits.FetchedBytes, Math.Max(2 * bytes, Share.LimitBytes / 8));
            return false;
        }

        return true;
    }

    /// <summary>Sets the memory of the run. False if it may continue only after <see cref="TryClaimAll"/>.</summary>
    public bool TryHoldRun(long bytes)
    {
        _run ??= new Reservation(Share);
        _run.Add(bytes - _run.Bytes);
        return bytes <= Share.LimitBytes / 4 || Share.UsedBytes <= Share.LimitBytes || HasOverdraft;
    }

    /// <summary>
    /// Overdraws the share, which only one round of the node can do at a time. The heap has no room for a large run on each engine.
    /// False if the attempt must end.
    /// </summary>
    public bool TryClaimAll()
    {
        _claimBytes = Math.Max(_claimBytes, 2 * Share.LimitBytes);
        return HasOverdraft || Fetched.Claim(_claimBytes - Fetched.Bytes, onGranted: null).IsGranted;
    }

    /// <summary>The run has ended.</summary>
    public void ReleaseRun() => _run?.Add(-_run.Bytes);

    /// <summary>Counts the commit and the results of a run.</summary>
    public void AddOutput(long bytes)
    {
        if (bytes > SmallBytes)
        {
            (_output ??= new Reservation(Share)).Add(bytes);
            services.OutputBytes += bytes;
        }
    }

    /// <summary>
    /// The commit is queued for another node, possibly behind scripts that wait there for the same reason. So the scripts of other nodes
    /// must not wait for this output.
    /// </summary>
    public void QueueOutput()
    {
        long bytes = _output?.Bytes ?? 0;
        services.QueuedOutputBytes += bytes - _queuedBytes;
        _queuedBytes = bytes;
    }

    /// <summary>The fetched data is gone.</summary>
    public void ReleaseFetched()
    {
        _fetched?.Dispose();
        _run?.Dispose();
        (_fetched, _run, _claim) = (null, null, null);
    }

    /// <summary>The run was committed or discarded.</summary>
    public void ReleaseOutput()
    {
        services.OutputBytes -= _output?.Bytes ?? 0;
        services.QueuedOutputBytes -= _queuedBytes;
        _output?.Dispose();
        (_output, _queuedBytes) = (null, 0);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        ReleaseFetched();
        ReleaseOutput();
    }
}
