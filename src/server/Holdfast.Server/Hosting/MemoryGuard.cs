using System.Globalization;
using Holdfast.Buffers;
using Holdfast.Keyspace;
using Holdfast.Runtime;

namespace Holdfast.Server.Hosting;

/// <summary>
/// Stops a node whose data doesn't fit its container, before the kernel kills it without a word (docs/adr/0072). It measures the
/// process, because the sizes of the files don't predict the memory of their data. Thread-safe.
/// </summary>
/// <param name="limitBytes">The container's limit.</param>
/// <param name="measure">Returns the resident size, and its part that is neither code nor the .NET heap.</param>
/// <param name="release">Returns free memory to the system.</param>
/// <param name="exit">Logs a failure and ends the process.</param>
internal sealed class MemoryGuard(long limitBytes, Func<(long Resident, long Native)> measure, Action release, Action<Exception> exit)
{
    /// <summary>Room for what the process takes until the next check, such as the buffer that a large entry is read into.</summary>
    private const long MarginBytes = 24 << 20;

    /// <summary>A process that stays near the limit releases memory again only after it has grown by this much.</summary>
    private const long StepBytes = 4 << 20;

    /// <summary>Stacks, the runtime's own data, stored results and free space between keys.</summary>
    private const long OverheadBytes = 48 << 20;

    private readonly Lock _lock = new();
    private long _releasedToBytes;

    /// <summary>The guard of this process; null if it may use the whole machine.</summary>
    public static MemoryGuard? OfProcess(Action<Exception> exit) =>
        NodeBudget.FindContainerLimit() is { } limit ? new(limit.Bytes, Measure, Release, exit) : null;

    /// <summary>Frees memory if the process is near its limit, and exits if that doesn't help because there is too much data.</summary>
    /// <param name="maxKeyBytes">The node's limit for keys; zero if it has none. Keys within it don't count as too much.</param>
    /// <param name="comingBytes">The size of an allocation for keys that is about to be made.</param>
    public void Check(long maxKeyBytes, long comingBytes)
    {
        lock (_lock)
        {
            long keyBytes = maxKeyBytes == 0 ? limitBytes / 2 : Math.Min(maxKeyBytes, limitBytes);
            long allowedBytes = keyBytes + (keyBytes / 4) + OverheadBytes;
            (long resident, long native) = measure();
            _releasedToBytes = Math.Min(_releasedToBytes, resident);
            bool mayHelp = resident >= _releasedToBytes + StepBytes || native + comingBytes > allowedBytes;
            if (resident + comingBytes < limitBytes - MarginBytes || !mayHelp)
            {
                return;
            }

            release();
            (resident, native) = measure();
            if (resident + comingBytes >= limitBytes - MarginBytes - StepBytes && native + comingBytes > allowedBytes)
            {
                exit(new NodeStoppedException(string.Create(
                    CultureInfo.InvariantCulture,
                    $"the node's data does not fit into the {limitBytes >> 20} MiB of memory that its container or service allows; "
                        + $"no acknowledged write was lost; start the node with more memory, and delete keys before you lower it again")));
            }

            _releasedToBytes = resident;
        }
    }

    private static (long Resident, long Native) Measure()
    {
        (long resident, long mapped) = ResidentMemory.ReadProcess();
        return (resident, resident - mapped - ResidentMemory.HeapBytes);
    }

    private static void Release()
    {
        BufferPool.Clear();
        LargeArrays.Compact();
        SystemHeap.Trim();
    }
}
