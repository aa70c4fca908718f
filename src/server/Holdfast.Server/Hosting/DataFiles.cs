using Holdfast.Primitives;

namespace Holdfast.Server.Hosting;

/// <summary>Small files that the front ends keep in a node's data directory. The calls block, so no event loop may make them.</summary>
internal sealed class DataFiles(string directory, IDisk disk)
{
    /// <summary>The data directory.</summary>
    public string Directory => directory;

    /// <summary>The content of a file; null if it doesn't exist.</summary>
    /// <exception cref="IOException">The file can't be read.</exception>
    public byte[]? Read(string name) => Path.Combine(directory, name) is var path && File.Exists(path) ? File.ReadAllBytes(path) : null;

    /// <summary>Replaces a file durably. After a crash, it has either its old or its new content.</summary>
    /// <exception cref="IOException">The file can't be written.</exception>
    public void Replace(string name, ReadOnlySpan<byte> content)
    {
        string draft = name + ".new";
        try
        {
            disk.Delete(draft);
            using (IDiskFile file = disk.Create(draft))
            {
                file.Write(0, content);
                file.Sync();
            }

            disk.Rename(draft, name);
            disk.SyncFolder("");
        }
        catch (DiskException failure)
        {
            throw new IOException(failure.Message, failure);
        }
    }
}
