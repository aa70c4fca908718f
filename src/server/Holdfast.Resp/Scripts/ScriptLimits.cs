using System.Globalization;
using Holdfast.Buffers;

namespace Holdfast.Resp.Scripts;

/// <summary>The two limits of a running script. The scripts of a transaction share them.</summary>
public sealed record ScriptLimits
{
    /// <summary>The limits unless the operator sets others.</summary>
    public static ScriptLimits Default { get; } = new();

    /// <summary>The CPU time of one run.</summary>
    public TimeSpan CpuTime { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>The memory for its Lua values, its changes, its result and its messages together.</summary>
    public long MemoryBytes { get; init; } = 1L << 30;

    /// <summary>The error for exceeding <see cref="CpuTime"/>.</summary>
    internal string CpuError => string.Create(
        CultureInfo.InvariantCulture, $"the script exceeded its CPU time limit of {CpuTime.TotalMilliseconds} ms (--script-cpu-time)");

    /// <summary>The error for exceeding <see cref="MemoryBytes"/>.</summary>
    internal string MemoryError => IsLoweredByBudget
        ? BufferBudget.DescribeTooLarge("the script's memory", MemoryBytes)
        : string.Create(CultureInfo.InvariantCulture, $"the script exceeded its memory limit of {MemoryBytes} bytes (--script-memory)");

    /// <summary>How much its changes may take before they count toward <see cref="MemoryBytes"/>.</summary>
    internal long UncountedDataBytes { get; private init; }

    private bool IsLoweredByBudget { get; init; }

    /// <summary>These limits, lowered to what fits into a node's budget.</summary>
    internal ScriptLimits Within(BufferBudget budget)
    {
        // One script may overdraw the scripts' share, and a larger node has more headroom for that.
        long maxBytes = (2 * budget.Scripts.LimitBytes) + Math.Max(0, budget.Bytes - (128 << 20));

        // That limit protects the heap. Changes are outside of it, and take up to four times the size of their commit.
        long dataBytes = Math.Min(4 * budget.MaxRequestBytes, MemoryBytes - maxBytes);
        return maxBytes < MemoryBytes
            ? this with { MemoryBytes = maxBytes, UncountedDataBytes = dataBytes, IsLoweredByBudget = true }
            : this;
    }
}
