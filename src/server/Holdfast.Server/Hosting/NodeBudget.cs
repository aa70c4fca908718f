using System.Globalization;
using Holdfast.Api;
using Holdfast.Buffers;

namespace Holdfast.Server.Hosting;

/// <summary>Divides the memory that a process may use among keys, the heap and data in flight (docs/operations/memory.md).</summary>
internal static class NodeBudget
{
    /// <summary>The program, its threads and the heap of an idle node.</summary>
    private const long ProcessBytes = 64 << 20;

    /// <summary>The heap of an idle node, the young generations, and what the collector can't use.</summary>
    private const long FixedHeapBytes = 42 << 20;

    /// <summary>All that a busy node needs beside its heap, keys and history: the executable, stacks, results and free space.</summary>
    private const long NativeBytes = 88 << 20;

    private const string GivenMemoryVariable = "DOTNET_GCTotalPhysicalMemory";

    /// <summary>The container's limit, or the one that .NET was given instead; null if the process may use the whole machine.</summary>
    public static MemoryLimit? FindContainerLimit() =>
        FindGivenBytes() is { } given ? new MemoryLimit(given, GivenMemoryVariable) : ContainerMemory.FindLimit();

    /// <summary>
    /// The limit of <c>--max-memory auto</c>. The keys and their history, which is an eighth of their size, get what the heap and the
    /// program leave. The keys get at least an eighth of the container, and at most half.
    /// </summary>
    public static long KeyBytesOf(long containerBytes)
    {
        long left = containerBytes - HeapBytesOf(containerBytes) - NativeBytes;
        return Math.Clamp(left / 9 * 8 >> 20 << 20, containerBytes / 8, containerBytes / 2);
    }

    /// <summary>The size of the keys that a node can hold beside its heap and its program.</summary>
    public static long KeyCapacityOf(FrontOptions options) => KeyBytesOf(FindProcessLimit() ?? FindMachineBytes()) / options.NodesInProcess;

    /// <summary>The budget of a node or proxy.</summary>
    public static BufferBudget Of(FrontOptions options) => new(BytesOf(options));

    /// <summary>The size of that budget.</summary>
    public static long BytesOf(FrontOptions options)
    {
        if (options.MaxBufferBytes is { } given)
        {
            return given;
        }

        long keyBytes = options is ServerOptions server ? server.MaxMemoryBytes ?? 0 : 0;
        return Derive(FindProcessLimit() ?? FindMachineBytes(), FindHeapBytes(), keyBytes, options.NodesInProcess);
    }

    /// <summary>The memory for the .NET heap. In a container, .NET's default limit would leave too little for the keys.</summary>
    public static long FindHeapBytes() =>
        Math.Min(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes, FindProcessLimit() is { } limit ? HeapBytesOf(limit) : long.MaxValue);

    /// <summary>
    /// The error text for a node that ran out of memory. At worst, all of its log is read, kept and copied at once, or else its largest
    /// value is.
    /// </summary>
    public static string DescribeOutOfMemory(long logBytes, long heapBytes)
    {
        long neededBytes = Math.Max(FixedHeapBytes + (3 * Math.Max(logBytes, Limits.DefaultMaxValueBytes)), 2 * heapBytes);
        long neededMiB = (neededBytes >> 20) + 1;
        return string.Create(
            CultureInfo.InvariantCulture,
            $"the node ran out of memory with a .NET heap of {heapBytes >> 20} MiB; no acknowledged write was lost; if it fails again "
                + $"at startup, its log or values were written when it had more, and it needs a heap of up to {neededMiB} MiB to start, "
                + $"so give it {((neededMiB * 5) + 1) / 2} MiB of memory");
    }

    /// <summary>Data in flight is copied and leaves garbage. So the budget is half of the free memory, or 35% of the free heap.</summary>
    /// <param name="processBytes">The memory that the process may use.</param>
    /// <param name="heapBytes">The limit of the .NET heap.</param>
    /// <param name="keyBytes">The node's limit for keys. Half of the memory is assumed for them, unless this is more.</param>
    /// <param name="nodes">How many nodes share the process.</param>
    internal static long Derive(long processBytes, long heapBytes, long keyBytes, int nodes)
    {
        long ofKeys = Math.Clamp(keyBytes * nodes, processBytes / 2, processBytes - (processBytes / 8));
        long bytes = Math.Min((processBytes - ofKeys - ProcessBytes) / 2, (heapBytes - FixedHeapBytes) * 35 / 100) / nodes;
        return Math.Max(FrontOptions.MinBufferBytes, bytes >> 20 << 20);
    }

    /// <summary>The same as <see cref="FindContainerLimit"/>, unless the machine has less.</summary>
    private static long? FindProcessLimit()
    {
        long machineBytes = FindMachineBytes();
        return FindGivenBytes()
            ?? (ContainerMemory.FindLimit() is { } limit ? Math.Min(limit.Bytes, machineBytes + (machineBytes / 64)) : null);
    }

    private static long? FindGivenBytes()
    {
        string? text = Environment.GetEnvironmentVariable(GivenMemoryVariable);
        text = text is ['0', 'x' or 'X', .. string digits] ? digits : text;
        return long.TryParse(text, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out long given) && given > 0
            ? given
            : null;
    }

    private static long HeapBytesOf(long processBytes) => processBytes / 5 * 2;

    /// <summary>The collector's threshold is 90% of the memory, or a little more on a very large machine.</summary>
    private static long FindMachineBytes() => GC.GetGCMemoryInfo().HighMemoryLoadThresholdBytes / 9 * 10;
}
