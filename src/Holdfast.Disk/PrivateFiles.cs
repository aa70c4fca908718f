using Microsoft.Win32.SafeHandles;

namespace Holdfast.Disk;

/// <summary>Creates files and folders that only their owner can open, whatever the umask is.</summary>
public static class PrivateFiles
{
    internal const UnixFileMode Mode = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    /// <summary>Creates a folder. One that exists keeps its permissions.</summary>
    public static void CreateFolder(string path) => _ = OperatingSystem.IsWindows()
        ? Directory.CreateDirectory(path)
        : Directory.CreateDirectory(path, Mode | UnixFileMode.UserExecute);

    /// <summary>Creates a file, and fails if it exists.</summary>
    internal static SafeFileHandle CreateFile(string path)
    {
        var options = new FileStreamOptions
        {
            Mode = FileMode.CreateNew,
            Access = FileAccess.ReadWrite,
            Share = FileShare.ReadWrite | FileShare.Delete,
            BufferSize = 0,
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
