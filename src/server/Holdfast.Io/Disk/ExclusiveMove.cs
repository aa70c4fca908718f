using Holdfast.Disk.Portable;

namespace Holdfast.Disk;

/// <summary>
/// Moves a file to a name that must not exist. On Unix, <see cref="File.Move(string, string)"/> checks and renames in two steps, so
/// two processes can both succeed, and the second replaces the file of the first.
/// </summary>
public static class ExclusiveMove
{
    /// <summary>Moves the file.</summary>
    /// <exception cref="IOException">The name exists, or the move failed.</exception>
    public static void Run(string from, string to)
    {
        if (!OperatingSystem.IsWindows() && PosixFiles.Link(from, to) == 0)
        {
            File.Delete(from);
            return;
        }

        // This reports the error, and also works on file systems without hard links.
        BusyFiles.Retry(() => File.Move(from, to, overwrite: false));
    }
}
