using Holdfast.Api;
using Holdfast.Lua;

namespace Holdfast.Resp.Scripts;

/// <summary>A script or one of its commands exceeded a limit. The script can't catch that, and has no effect.</summary>
internal sealed class ScriptLimitException(string message) : Exception(message);

/// <summary>The run ends and is discarded, because it lacks a key or the engine has interrupted it. A script can't catch that.</summary>
internal sealed class RunDiscardedException : Exception;

/// <summary>
/// Counts all that one run of a script causes besides Lua's own steps and memory; the scripts of a transaction share one. It knows nothing
/// of how scripts get at their keys (docs/adr/0050).
/// </summary>
/// <param name="limits">The limits on memory.</param>
/// <param name="clock">Limits CPU time, in case the cost is underestimated. Null where all nodes must reach the same verdict.</param>
/// <param name="copies">Learns of the cost as it grows, and may pause or interrupt the run.</param>
internal sealed class ScriptBudget(ScriptLimits limits, IRespClock? clock, IKeyCopies? copies = null) : ILuaMeter
{
    /// <summary>
    /// In estimated nanoseconds. The estimates are lower bounds, so no script that takes less than a second is ended by it.
    /// </summary>
    private const long MaxCost = 1_500_000_000;

    private const long MaxCpuMicros = 2_000_000;

    // Reading the CPU time is a system call, which short scripts never make.
    private const long CpuCheckMicros = 10_000;

    private const int ReportedCost = 500_000;
    private const int CommandCost = 300;
    private const int MessageCost = 2_000;
    private const int BytesPerNanosecond = 8;

    private long _nextCheckMicros = (clock?.MonotonicMicros ?? 0) + CpuCheckMicros;
    private long? _cpuStartMicros;
    private long _cpuMicros;
    private long _cost;
    private long _reportAtCost = ReportedCost;
    private long _dataBytes;
    private long _outputBytes;

    /// <summary>The nanoseconds that the run has taken so far: as estimated, or as measured if that is more.</summary>
    public long Cost => Math.Max(_cost, _cpuMicros * 1_000);

    /// <summary>Is told the bytes of the changes and the output so far, before the run may pause.</summary>
    public Action<long>? ReportMemory { get; set; }

    /// <summary>Ends the script if so many bytes of output are too many.</summary>
    public void RequireOutputFits(long bytes)
    {
        if (bytes > limits.Output.Bytes)
        {
            throw new ScriptLimitException(limits.Output.Describe(
                "the script's output", "the script's result and published messages exceed the limit of 128 MiB"));
        }
    }

    /// <inheritdoc/>
    public void Charge(long cost)
    {
        _cost += cost;
        if (_cost > MaxCost)
        {
            throw new ScriptLimitException(
                "the script exceeded its work limit for calls to Redis commands and Lua library functions");
        }

        if (clock is not null && clock.MonotonicMicros is var nowMicros && nowMicros >= _nextCheckMicros)
        {
            _nextCheckMicros = nowMicros + CpuCheckMicros;
            long cpuMicros = clock.ThreadCpuMicros;
            _cpuMicros = cpuMicros - (_cpuStartMicros ??= cpuMicros);
            if (_cpuMicros > MaxCpuMicros)
            {
                throw new ScriptLimitException("the script took more than 2 seconds of CPU time");
            }
        }

        if (Cost >= _reportAtCost && copies is not null)
        {
            _reportAtCost = Cost + ReportedCost;
            ReportMemory?.Invoke(Math.Max(0, _dataBytes) + _outputBytes);
            if (!copies.MayContinue(Cost))
            {
                throw new RunDiscardedException();
            }
        }
    }

    /// <summary>Counts a command.</summary>
    /// <param name="bytes">The bytes of the command and its reply.</param>
    /// <param name="keyspaceCost">What it cost the keyspace.</param>
    /// <param name="addedBytes">By how much it grew the memory of the keys and of the record of their changes.</param>
    public void ChargeCommand(long bytes, long keyspaceCost, long addedBytes)
    {
        _dataBytes += addedBytes;
        if (_dataBytes > limits.Data.Bytes)
        {
            throw new ScriptLimitException(limits.Data.Describe(
                "the memory for the script's changes", "the script's changes need more than 256 MiB of memory"));
        }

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
}
