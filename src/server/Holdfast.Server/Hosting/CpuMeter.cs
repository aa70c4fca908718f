using System.Diagnostics;
using Holdfast.Net.Linux;

namespace Holdfast.Server.Hosting;

/// <summary>
/// Measures how close an engine is to the CPU time that it can get. It counts CPU time and not busy time, because an engine that waits
/// for other processes on its machine would gain nothing by handing work to them.
/// </summary>
/// <param name="cores">The cores that the process may use.</param>
internal sealed class CpuMeter(double cores)
{
    private Reading? _last;

    /// <summary>The cores of this process, within its quota.</summary>
    public static double FindCores() => Math.Min(Environment.ProcessorCount, CpuQuota.Find() ?? double.MaxValue);

    /// <summary>Returns the CPU use since the last call, in percent. Call it on the engine's thread.</summary>
    public uint Measure() =>
        Add(new Reading(Stopwatch.GetElapsedTime(0), TimeSpan.FromMicroseconds(ThreadClock.CpuMicros), Environment.CpuUsage.TotalTime));

    /// <summary>Returns the thread's share of one core, or the process's share of its cores if that is larger.</summary>
    internal uint Add(Reading now)
    {
        Reading last = _last ?? now;
        _last = now;
        double seconds = Math.Max((now.Thread - last.Thread).TotalSeconds, (now.Process - last.Process).TotalSeconds / cores);
        return now.Time > last.Time ? (uint)Math.Round(100 * seconds / (now.Time - last.Time).TotalSeconds) : 0;
    }

    /// <summary>The monotonic time, and the CPU time that the thread and the process have used.</summary>
    internal readonly record struct Reading(TimeSpan Time, TimeSpan Thread, TimeSpan Process);
}
