using System.Globalization;
using Holdfast.Api;
using Holdfast.Runtime;

namespace Holdfast.Server.Hosting;

/// <summary>Divides the resident memory of the process by what it holds (docs/operations/memory.md). Thread-safe.</summary>
internal sealed class ResidentMemory(IReadOnlyList<Engine> engines)
{
    /// <summary>The memory of the managed heap. The collector knows how much it has committed only as of its last run.</summary>
    public static long HeapBytes => Math.Max(GC.GetGCMemoryInfo().TotalCommittedBytes, GC.GetTotalMemory(forceFullCollection: false));

    public IReadOnlyList<MemoryPart> Measure()
    {
        (long resident, long mapped) = ReadProcess();
        return Divide(resident, mapped, HeapBytes, [.. engines.Select(static engine => engine.MeasuredMemory)]);
    }

    /// <summary>The parts add up to the resident size. Memory can be allocated but not resident, so the last parts may be cut.</summary>
    internal static MemoryPart[] Divide(long resident, long mapped, long heap, EngineMemory[] engines)
    {
        long left = resident;
        MemoryPart Take(string name, long bytes)
        {
            long taken = Math.Clamp(bytes, 0, left);
            left -= taken;
            return new MemoryPart(name, taken);
        }

        long log = engines.Sum(static engine => engine.Log);
        return
        [
            Take("code", mapped),
            Take("keys", engines.Sum(static engine => engine.Keys)),
            Take("history", engines.Sum(static engine => engine.History)),
            Take("results", engines.Sum(static engine => engine.Results)),
            Take("log", log),
            Take("heap", heap - log),
            Take("unused", engines.Sum(static engine => engine.Unused)),
            Take("other", left),
        ];
    }

    /// <summary>The resident size, and how much of it is mapped from files. The JIT compiler's output counts as a file.</summary>
    internal static (long Resident, long Mapped) ReadProcess()
    {
        if (!OperatingSystem.IsLinux())
        {
            return (Environment.WorkingSet, 0);
        }

        try
        {
            string[] pages = File.ReadAllText("/proc/self/statm").Split(' ');
            long BytesAt(int field) => long.Parse(pages[field], CultureInfo.InvariantCulture) * Environment.SystemPageSize;
            return (BytesAt(1), BytesAt(2));
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // For example, the process has no descriptor left.
            return (Environment.WorkingSet, 0);
        }
    }
}
