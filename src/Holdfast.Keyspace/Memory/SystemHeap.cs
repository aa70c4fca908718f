using System.Runtime.InteropServices;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>The allocator behind <see cref="NativeMemory"/>, which keeps for itself what is freed between pieces that are in use.</summary>
public static partial class SystemHeap
{
    private static bool _cannotTrim = Backend.IsPortable;

    /// <summary>Lets the system have the pages back that hold nothing. Takes time by how many there are.</summary>
    public static void Trim()
    {
        if (_cannotTrim)
        {
            return;
        }

        try
        {
            _ = TrimAll(0);
        }
        catch (EntryPointNotFoundException)
        {
            // Not every C library has it; others give pages back by themselves.
            _cannotTrim = true;
        }
    }

    [LibraryImport("libc", EntryPoint = "malloc_trim")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int TrimAll(nuint keptBytes);
}
