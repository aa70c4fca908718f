using Holdfast.Primitives;

namespace Holdfast.Runtime.Control.QuorumRecovery;

/// <summary>Discards writes, so that inspecting a directory doesn't repair or clean it up. The node's next start does that.</summary>
internal sealed class ReadOnlyDisk(IDisk disk) : IDisk
{
    public long FreeBytes => disk.FreeBytes;

    public IDiskFile Create(string name, long allocate = 0) => new UntouchedFile(null);

    public IDiskFile Open(string name) => new UntouchedFile(disk.Open(name));

    public bool Exists(string name) => disk.Exists(name);

    public IReadOnlyList<string> List(string folder) => disk.List(folder);

    public void Rename(string from, string to)
    {
        // Left out, like all changes.
    }

    public void Delete(string name)
    {
        // Left out, like all changes.
    }

    public void SyncFolder(string folder)
    {
        // There is nothing to make durable.
    }

    private sealed class UntouchedFile(IDiskFile? file) : IDiskFile
    {
        public long Length => file?.Length ?? 0;

        public int Read(long offset, Span<byte> buffer) => file?.Read(offset, buffer) ?? 0;

        public void Write(long offset, ReadOnlySpan<byte> data)
        {
            // Left out, like all changes.
        }

        public void SetLength(long length)
        {
            // Left out, like all changes.
        }

        public void Sync()
        {
            // There is nothing to make durable.
        }

        public void Dispose() => file?.Dispose();
    }
}
