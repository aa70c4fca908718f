using Holdfast.Buffers;

namespace Holdfast.Server.Hosting;

/// <summary>What reading a large directory leaves in the collected heap, which would keep that memory for as long as the process runs.</summary>
internal static class RecoveryGarbage
{
    /// <summary>Less is not worth the time of a full collection.</summary>
    private const long LeastBytes = 48 << 20;

    /// <summary>Gives it back to the system. It stops all threads, so it comes before the node serves.</summary>
    public static void Release()
    {
        if (GC.GetTotalAllocatedBytes() > LeastBytes)
        {
            LargeArrays.Compact();
        }
    }
}
