using Microsoft.Win32.SafeHandles;

namespace Holdfast.Disk;

/// <summary>Creates files and folders that only their owner can open, whatever the umask is.</summary>
public static class PrivateFiles
{
    internal const UnixFileMode Mode = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    /// <summary>COR_E_IO. When .NET creates a file, only a failed reservation comes without the system's error code.</summary>
    private const int NoErrorCode = unchecked((int)0x80131620);

    /// <summary>Creates a folder. One that exists keeps its permissions.</summary>
    public static void CreateFolder(string path) => _ = OperatingSystem.IsWindows()
        ? Directory.CreateDirectory(path)
        : Directory.CreateDirectory(path, Mode | UnixFileMode.UserExecute);

    /// <summary>Creates an empty file with space reserved for it, and fails if it exists.</summary>
    internal static SafeFileHandle CreateFile(string path, long reservedBytes)
    {
        try
        {
            return Open(path, FileMode.CreateNew, FileShare.ReadWrite | FileShare.Delete, reservedBytes);
        }
        catch (IOException error) when (reservedBytes > 0 && error.GetType() == typeof(IOException) && error.HResult == NoErrorCode)
        {
            throw new IOException(error.Message, NativeMethods.NoSpace);
        }
    }

    /// <summary>Opens or creates a file that no other handle may share.</summary>
    internal static SafeFileHandle OpenExclusively(string path) => Open(path, FileMode.OpenOrCreate, FileShare.None, reservedBytes: 0);

    private static SafeFileHandle Open(string path, FileMode mode, FileShare share, long reservedBytes)
    {
        var options = new FileStreamOptions
        {
            Mode = mode,
            Access = FileAccess.ReadWrite,
            Share = share,
            BufferSize = 0,
            PreallocationSize = reservedBytes,
        };
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = Mode;
        }

        // File.OpenHandle takes no mode. An unbuffered stream owns nothing but the handle.
#pragma warning disable CA2000
        return new FileStream(path, options).SafeFileHandle;
#pragma warning restore CA2000
    }
}
