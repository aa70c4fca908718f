namespace Holdfast.Buffers;

/// <summary>
/// Allocates the arrays for values, requests and replies. At the heap's limit, .NET's collector keeps the regions that it has just emptied,
/// and fails a large allocation although a third of the heap is free. Only an aggressive collection returns them. Thread-safe.
/// </summary>
public static class LargeArrays
{
    private const int MinBytes = 64 << 10;

    /// <summary>Runs before each large allocation, so that the host can collect garbage before the heap reaches its limit.</summary>
    public static Action? BeforeAllocation { get; set; }

    /// <summary>An array with arbitrary contents.</summary>
    public static byte[] Allocate(int length)
    {
        if (length > MinBytes)
        {
            BeforeAllocation?.Invoke();
        }

        try
        {
            return GC.AllocateUninitializedArray<byte>(length);
        }
        catch (OutOfMemoryException)
        {
            Compact();
            return GC.AllocateUninitializedArray<byte>(length);
        }
    }

    /// <summary>Collects all garbage, and returns all free regions to the system. It stops the process meanwhile.</summary>
    public static void Compact() => GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
}
