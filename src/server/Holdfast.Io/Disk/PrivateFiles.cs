using Holdfast.Disk.Portable;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Disk;

/// <summary>Creates files and folders that only their owner can open, whatever the umask or the parent folder allows.</summary>
public static class PrivateFiles
{
    internal const UnixFileMode Mode = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    /// <summary>COR_E_IO. When .NET creates a file, only a failed reservation comes without the system's error code.</summary>
    private const int NoErrorCode = unchecked((int)0x80131620);

    /// <summary>Creates a folder. One that exists keeps its permissions.</summary>
    public static void CreateFolder(string path)
    {
        if (OperatingSystem.IsWindows())
        {
            WindowsPermissions.CreatePrivateFolder(path);
        }
        else
        {
            Directory.CreateDirectory(path, Mode | UnixFileMode.UserExecute);
        }
    }

    /// <summary>Opens a file in a mode that may create it. One that exists keeps its permissions. The options may be changed.</summary>
    public static FileStream Open(string path, FileStreamOptions options)
    {
        if (OperatingSystem.IsWindows())
        {
            return WindowsPermissions.OpenPrivate(path, options);
        }

        options.UnixCreateMode = Mode;
        return new FileStream(path, options);
    }

    /// <summary>Creates or overwrites a small file. One that exists keeps its permissions.</summary>
    public static void WriteAllBytes(string path, ReadOnlySpan<byte> content)
    {
        using FileStream file = Open(path, new FileStreamOptions { Mode = FileMode.Create, Access = FileAccess.Write });
        file.Write(content);
    }

    /// <summary>Opens a file. A new one gets the permissions of the file that it is going to replace.</summary>
    public static FileStream OpenReplacement(string path, FileStreamOptions options, string replaced)
    {
        if (OperatingSystem.IsWindows())
        {
            return WindowsPermissions.OpenLike(path, options, replaced);
        }

        options.UnixCreateMode = File.GetUnixFileMode(replaced);
        return new FileStream(path, options);
    }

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

        // File.OpenHandle takes no mode. An unbuffered stream owns nothing but the handle.
#pragma warning disable CA2000
        return Open(path, options).SafeFileHandle;
#pragma warning restore CA2000
    }
}
