using Holdfast.Api;
using Holdfast.Backup.Cluster;

namespace Holdfast.Backup.Restoring;

/// <summary>Where a restore keeps what it knows about each key.</summary>
/// <param name="Directory">The directory for what is too large for the heap.</param>
internal sealed record TableStorage(string Directory)
{
    /// <summary>The size up to which a <see cref="KeyTable{T}"/> stays on the heap. A restore has up to four tables.</summary>
    public long MaxHeapBytes { get; init; } = Math.Min(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 32, 1 << 30);

    /// <summary>Creates an unbuffered file without a name, so that it also disappears after a crash.</summary>
    public FileStream CreateFile(long preallocatedBytes)
    {
        string path = Path.Combine(Directory, $"restore-{Guid.NewGuid():N}.tmp");
        var file = new FileStream(path, new FileStreamOptions
        {
            Mode = FileMode.CreateNew,
            Access = FileAccess.ReadWrite,
            Share = FileShare.Delete,
            BufferSize = 0,
            PreallocationSize = preallocatedBytes,
        });
        try
        {
            File.Delete(path);
            return file;
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    /// <summary>The error for a failure of such a file.</summary>
    public BackupRefusedException Refusal(long bytes, Exception failure) => new(new Fault(
        FaultCode.DiskFull, Outcome.NotApplied,
        $"reading the backup needs a temporary file of {bytes} bytes in {Directory}: {failure.Message}"));
}
