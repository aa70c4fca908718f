using System.Runtime.InteropServices;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>The allocator behind <see cref="NativeMemory"/>, which keeps for itself what is freed between pieces that are in use.</summary>
public static partial class SystemHeap
{
    private const int ArenaMaxOption = -8;
    private const int MaxArenas = 2;

    // Only glibc has these calls. Other C libraries have no arena per thread, and return memory by themselves.
    private static bool _isGlibc = !Backend.IsPortable;

    /// <summary>
    /// Limits the arenas, each of which keeps megabytes of freed values. By default, each thread of a long call gets its own, up to eight
    /// per core of the host. Call it before more than eight threads have allocated memory.
    /// </summary>
    public static void LimitArenas() => Call(static () => SetOption(ArenaMaxOption, MaxArenas));

    /// <summary>Lets the system have the pages back that hold nothing. Takes time by how many there are.</summary>
    public static void Trim() => Call(static () => TrimAll(0));

    private static void Call(Func<int> function)
    {
        try
        {
            _ = _isGlibc ? function() : 0;
        }
        catch (EntryPointNotFoundException)
        {
            _isGlibc = false;
        }
    }

    [LibraryImport("libc", EntryPoint = "mallopt")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int SetOption(int option, int value);

    [LibraryImport("libc", EntryPoint = "malloc_trim")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int TrimAll(nuint keptBytes);
}
