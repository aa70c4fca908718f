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

    /// <summary>Whether compacting has not brought the heap down to its target.</summary>
    public static bool IsTight { get; private set; }

    private static long TargetBytes => LimitBytes / 20 * 9;

    /// <summary>Call it in every turn of a loop, and before large allocations. It is cheap while the heap has room.</summary>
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
                LargeArrays.Compact();
                used = GC.GetTotalMemory(forceFullCollection: false);

                // Otherwise, a heap that is really in use would be collected all the time.
                s_thresholdBytes = Math.Max(TargetBytes, used + (LimitBytes / 7));
                IsTight = true;
            }

            IsTight &= used >= TargetBytes;
            Volatile.Write(ref s_nextCheckAllocatedBytes, GC.GetTotalAllocatedBytes() + Math.Max(s_thresholdBytes - used, LimitBytes / 64));
        }
    }
}
