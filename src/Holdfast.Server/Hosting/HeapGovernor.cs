using Holdfast.Buffers;

namespace Holdfast.Server.Hosting;

/// <summary>
/// Compacts the heap before it comes close to its limit. The collector lets the garbage of large values fill the whole limit, which
/// makes a small container exceed its memory. It then fails allocations although much of the heap is only fragmented. Thread-safe.
/// </summary>
internal static class HeapGovernor
{
    private static readonly long LimitBytes = NodeBudget.FindHeapBytes();
    private static readonly Lock Lock = new();
    private static long s_thresholdBytes = TargetBytes;
    private static long s_nextCheckAllocatedBytes;

    private static long TargetBytes => LimitBytes / 20 * 9;

    /// <summary>Call it in every iteration of an event loop. It is cheap until enough has been allocated to reach the threshold.</summary>
    public static void Check()
    {
        if (GC.GetTotalAllocatedBytes() >= Volatile.Read(ref s_nextCheckAllocatedBytes))
        {
            CollectIfFull();
        }
    }

    private static void CollectIfFull()
    {
        lock (Lock)
        {
            long used = GC.GetTotalMemory(forceFullCollection: false);
            if (used >= s_thresholdBytes)
            {
                BufferPool.Clear();
                GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
                used = GC.GetTotalMemory(forceFullCollection: false);

                // Otherwise, a heap that is really in use would be collected all the time.
                s_thresholdBytes = Math.Max(TargetBytes, used + (LimitBytes / 7));
            }

            Volatile.Write(ref s_nextCheckAllocatedBytes, GC.GetTotalAllocatedBytes() + Math.Max(s_thresholdBytes - used, LimitBytes / 64));
        }
    }
}
