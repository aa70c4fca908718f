namespace Holdfast.Workbench.Verify.Testbeds;

/// <summary>The directory for the data and logs of a local cluster. Disposing deletes it unless it is to be kept.</summary>
internal sealed class RunFolder : IDisposable
{
    public const string Prefix = "holdfast-verify-";

    private const string InMemory = "tmpfs";

    /// <param name="path">A directory that is empty or not there; null makes one.</param>
    /// <exception cref="WorkbenchException">It has something in it.</exception>
    public RunFolder(string? path)
    {
        if (path is not null && Directory.Exists(path) && Directory.EnumerateFileSystemEntries(path).Any())
        {
            throw new WorkbenchException(
                $"--data {path} is not empty: use an empty or new directory", WorkbenchFailure.InvalidOption);
        }

        Path = Directory.CreateDirectory(path ?? NewPath()).FullName;
    }

    public string Path { get; }

    /// <summary>Whether it stays.</summary>
    public bool IsKept { get; set; }

    public void Dispose()
    {
        if (!IsKept)
        {
            Directory.Delete(Path, recursive: true);
        }
    }

    /// <summary>Avoids a temporary directory in memory, where a run would not test the disk.</summary>
    private static string NewPath()
    {
        string temporary = System.IO.Path.GetTempPath();
        string parent = new DriveInfo(temporary).DriveFormat == InMemory ? Directory.GetCurrentDirectory() : temporary;
        return System.IO.Path.Combine(parent, Prefix + System.IO.Path.GetRandomFileName());
    }
}
