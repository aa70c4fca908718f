using Holdfast.Buffers;

namespace Holdfast.Runtime.Data.Scripting;

/// <summary>
/// What one round holds in <see cref="BufferBudget.Scripts"/> while it waits: fetched data, and its commit and results. A round whose data
/// doesn't fit drops all of it, and reserves the most that it may fetch before its next attempt. So no round waits while it holds data.
/// </summary>
internal sealed class RoundMemory(ScriptServices services) : IDisposable
{
    /// <summary>A round may fetch this much without waiting, and output of this size is not counted.</summary>
    private const int SmallBytes = 16 << 10;

    private Reservation? _fetched;
    private Reservation? _output;
    private Claim? _claim;
    private bool _needsClaim;

    /// <summary>Whether scripts may run. They wait while the output of this engine's earlier rounds fills its part of the share.</summary>
    public bool HasRoomForOutput => services.OutputBytes < Share.LimitBytes / services.Options.Engines;

    private BudgetShare Share => services.Options.Budget.Scripts;

    private Reservation Fetched => _fetched ??= new Reservation(Share);

    /// <summary>Whether the next attempt may start.</summary>
    public bool TryReserve() => !_needsClaim || (_claim ??= Fetched.Claim(services.Limits.FetchedBytes, onGranted: null)).IsGranted;

    /// <summary>Counts fetched data, within <see cref="RoundLimits.FetchedBytes"/>. False if the attempt must end.</summary>
    public bool TryAddFetched(int bytes)
    {
        if (_claim is not null)
        {
            return true;
        }

        if (Fetched.Bytes + bytes <= SmallBytes)
        {
            Fetched.Add(bytes);
            return true;
        }

        bool fits = Fetched.TryAdd(bytes);
        _needsClaim |= !fits;
        return fits;
    }

    /// <summary>Counts the commit and the results of a run.</summary>
    public void AddOutput(long bytes)
    {
        if (bytes > SmallBytes)
        {
            (_output ??= new Reservation(Share)).Add(bytes);
            services.OutputBytes += bytes;
        }
    }

    /// <summary>The fetched data is gone.</summary>
    public void ReleaseFetched()
    {
        _fetched?.Dispose();
        (_fetched, _claim) = (null, null);
    }

    /// <summary>The run was committed or discarded.</summary>
    public void ReleaseOutput()
    {
        services.OutputBytes -= _output?.Bytes ?? 0;
        _output?.Dispose();
        _output = null;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        ReleaseFetched();
        ReleaseOutput();
    }
}
