using Holdfast.Api;
using Holdfast.Lua;

namespace Holdfast.Resp.Scripts;

/// <summary>A script or one of its commands exceeded a limit. The script can't catch that, and has no effect.</summary>
internal sealed class ScriptLimitException(string message) : Exception(message);

/// <summary>The run ends and is discarded, because it lacks a key or the engine has interrupted it. A script can't catch that.</summary>
internal sealed class RunDiscardedException : Exception;

/// <summary>
/// Holds one run of a script to its <see cref="ScriptLimits"/>; the scripts of a transaction share one budget. The interpreter adds the
/// memory of Lua values to <see cref="HeldBytes"/> (docs/adr/0050).
/// </summary>
/// <param name="limits">The limits.</param>
/// <param name="clock">Measures CPU time. Without one that does, the estimated cost stands in, which is deterministic.</param>
/// <param name="copies">Learns of the cost as it grows, and may pause or interrupt the run.</param>
internal sealed class ScriptBudget(ScriptLimits limits, IRespClock? clock, IKeyCopies? copies = null) : ILuaMeter
{
    /// <summary>Commands, results and messages are copied on their way, so their bytes count this often.</summary>
    public const int CopiesInTransit = 2;

    // Reading the CPU time is a system call, which short scripts never make.
    private const long FirstCpuCheckMicros = 10_000;

    // Shorter than a time slice, so that a slice also ends in time if the estimated cost is too low.
    private const long CpuCheckMicros = 1_000;

    private const int ReportedCost = 500_000;
    private const int CommandCost = 300;
    private const int MessageCost = 2_000;
    private const int BytesPerNanosecond = 8;
    private const int LargeCopyBytes = 16 << 20;

    private static readonly long MaxReplyBytes = new RespOptions().MaxGatheredBytes;

    private readonly long _maxNanos = limits.CpuTime.Ticks * TimeSpan.NanosecondsPerTick;
    private readonly IRespClock? _cpuClock = clock is { MeasuresCpuTime: true } ? clock : null;
    private long _nextCheckMicros = (clock?.MonotonicMicros ?? 0) + FirstCpuCheckMicros;
    private long? _cpuStartMicros;
    private long _cpuNanos;
    private long _costAtCheck;
    private long _reportAtCost = ReportedCost;
    private long _dataBytes;
    private long _outputBytes;
    private HashSet<ScriptRun>? _streamReaders;

    /// <summary>The nanoseconds that the run has taken so far. Each stretch counts as estimated, or as measured if that is more.</summary>
    public long Cost { get; private set; }

    /// <summary>The memory of the changes and the output so far.</summary>
    public long HeldBytes => CountedDataBytes + (CopiesInTransit * _outputBytes);

    /// <summary>The interpreter, while it runs a script.</summary>
    public LuaState? Lua { get; set; }

    private long CountedDataBytes => Math.Max(0, _dataBytes - limits.UncountedDataBytes);

    /// <summary>Ends the script if so many bytes of output don't fit beside its changes, or into a reply.</summary>
    public void RequireOutputFits(long bytes)
    {
        if (CountedDataBytes + (CopiesInTransit * bytes) > limits.MemoryBytes)
        {
            throw new ScriptLimitException(limits.MemoryError);
        }

        if (bytes > MaxReplyBytes)
        {
            throw new ScriptLimitException(FormattableString.Invariant(
                $"the script's result and published messages exceed the limit of {MaxReplyBytes >> 20} MiB for a reply"));
        }
    }

    /// <inheritdoc/>
    public void Charge(long cost)
    {
        Cost += cost;
        if (_cpuClock is not null && _cpuClock.MonotonicMicros is var nowMicros && nowMicros >= _nextCheckMicros)
        {
            _nextCheckMicros = nowMicros + CpuCheckMicros;
            MeasureCpuTime(_cpuClock.ThreadCpuMicros);
        }

        if ((_cpuClock is null ? Cost : _cpuNanos) > _maxNanos)
        {
            throw new ScriptLimitException(limits.CpuError);
        }

        if (Cost >= _reportAtCost && copies is not null)
        {
            _reportAtCost = Cost + ReportedCost;
            long heapBytes = Math.Min(limits.MemoryBytes, (Lua?.AllocatedBytes ?? 0) + (CopiesInTransit * _outputBytes));
            if (!copies.TryHold(heapBytes + Math.Max(0, _dataBytes)) || !copies.MayContinue(Cost))
            {
                throw new RunDiscardedException();
            }
        }
    }

    /// <summary>Charges a large copy to new memory in advance, so that the run pauses between the copies of a value.</summary>
    public void BeforeCopy(long bytes)
    {
        if (bytes >= LargeCopyBytes)
        {
            Charge(bytes);
        }
    }

    /// <summary>Counts a command.</summary>
    /// <param name="bytes">The bytes of the command and its reply.</param>
    /// <param name="keyspaceCost">What it cost the keyspace.</param>
    /// <param name="addedBytes">By how much it grew the memory of the keys and of the record of their changes.</param>
    public void ChargeCommand(long bytes, long keyspaceCost, long addedBytes)
    {
        _dataBytes += addedBytes;
        RequireOutputFits(_outputBytes);
        Charge(CommandCost + (bytes / BytesPerNanosecond) + keyspaceCost);
    }

    /// <summary>Counts a message that is published once the script has taken effect.</summary>
    public void ChargeMessage(long bytes)
    {
        ChargeOutput(bytes);
        Charge(MessageCost);
    }

    /// <summary>Counts bytes of the result.</summary>
    public void ChargeOutput(long bytes)
    {
        _outputBytes += bytes;
        RequireOutputFits(_outputBytes);
        Charge(bytes);
    }

    /// <summary>Records a script that has read streams up to the size of a whole reply.</summary>
    public void AddStreamReader(ScriptRun run) => (_streamReaders ??= []).Add(run);

    /// <summary>
    /// Restarts a run that has exceeded a limit, with smaller reads of streams. An error would keep a consumer from ever getting past its
    /// backlog. False if there is no such read to make smaller.
    /// </summary>
    public bool TryRestartWithSmallerReads()
    {
        if (_streamReaders is null || copies?.TryRestart() != true)
        {
            return false;
        }

        foreach (ScriptRun run in _streamReaders)
        {
            _ = run.TryHalveStreamReads();
        }

        return true;
    }

    private void MeasureCpuTime(long threadMicros)
    {
        long nanos = (threadMicros - (_cpuStartMicros ??= threadMicros)) * 1_000;
        _costAtCheck = Cost = Math.Max(Cost, _costAtCheck + nanos - _cpuNanos);
        _cpuNanos = nanos;
    }
}
