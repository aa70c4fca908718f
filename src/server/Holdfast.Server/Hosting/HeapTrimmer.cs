using System.Diagnostics;
using Holdfast.Buffers;
using Holdfast.Keyspace;

namespace Holdfast.Server.Hosting;

/// <summary>
/// Returns the free part of the managed heap to the system while the process is idle. The collector itself keeps all that a burst
/// made it take, which saves page faults under load. One per process.
/// </summary>
internal sealed class HeapTrimmer(IReadOnlyList<IHost> hosts)
{
    /// <summary>A smaller heap isn't worth a full collection.</summary>
    private const long MinHeapBytes = 16 << 20;

    /// <summary>Compacting more small objects would stop all threads for longer than a heartbeat interval.</summary>
    private const long MaxLiveBytes = 24 << 20;

    /// <summary>Large arrays have few references, so compacting them takes about this many times less per byte.</summary>
    private const int LargeObjectDiscount = 8;

    /// <summary>The collector would let the youngest generation grow to most of the CPU's cache size, which is tens of MB.</summary>
    private const long MaxYoungBytes = 2 << 20;

    /// <summary>The CPU time that marking may take without cancelling the compaction. Real load still cancels it.</summary>
    private static readonly TimeSpan MarkAllowance = TimeSpan.FromMilliseconds(200);

    private readonly long _started = Stopwatch.GetTimestamp();
    private readonly TrimSchedule _schedule = new();
    private long _allocatedBytes;
    private Step _next;

    private enum Step
    {
        Wait,
        Mark,
        Compact,
    }

    /// <summary>Call it every few seconds, or more often.</summary>
    public void Check()
    {
        TimeSpan allowance = _next == Step.Compact ? MarkAllowance : TimeSpan.Zero;
        _schedule.Advance(Stopwatch.GetElapsedTime(_started), Environment.CpuUsage.TotalTime, allowance);
        if (!_schedule.IsIdle)
        {
            _next = Step.Wait;
        }
        else if (_next == Step.Mark)
        {
            // It runs in the background, finds out how much is live, and makes the shared array pool drop old arrays.
            GC.Collect(GC.MaxGeneration, GCCollectionMode.Forced, blocking: false);
            _next = Step.Compact;
        }
        else if (_next == Step.Compact)
        {
            Compact();
            _next = Step.Wait;
        }
        else if (ResidentMemory.HeapBytes > MinHeapBytes && _schedule.TryStartTrim())
        {
            foreach (IHost host in hosts)
            {
                host.ReleaseBuffers();
            }

            _next = Step.Mark;
        }
        else if (GC.GetTotalAllocatedBytes() - _allocatedBytes > MaxYoungBytes)
        {
            GC.Collect(0);
            _allocatedBytes = GC.GetTotalAllocatedBytes();
        }
    }

    private static void Compact()
    {
        ReadOnlySpan<GCGenerationInfo> generations = GC.GetGCMemoryInfo().GenerationInfo;
        long live = 0;
        for (int i = 0; i < generations.Length; i++)
        {
            long bytes = generations[i].SizeAfterBytes - generations[i].FragmentationAfterBytes;
            live += i <= GC.MaxGeneration ? bytes : bytes / LargeObjectDiscount;
        }

        if (live <= MaxLiveBytes)
        {
            // Only this mode returns the memory.
            LargeArrays.Compact();
        }

        SystemHeap.Trim();
    }
}
