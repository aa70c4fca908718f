namespace Holdfast.EtcdSnapshot;

/// <summary>Creates temporary files for a keyspace's data, which no other user can open and no crash leaves behind.</summary>
public static class ScratchFile
{
    /// <summary>Reads of this size bypass the buffer of the file.</summary>
    internal const int BufferBytes = 16 * 1024;

    /// <summary>Creates a file that is freed when it is closed.</summary>
    public static FileStream Create(string directory)
    {
        string path = Path.Combine(directory, $"etcd-snapshot-{Guid.NewGuid():N}.tmp");
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.ReadWrite, BufferSize = BufferBytes };
        if (OperatingSystem.IsWindows())
        {
            options.Options = FileOptions.DeleteOnClose;
            return new FileStream(path, options);
        }

        options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        var file = new FileStream(path, options);
        File.Delete(path);
        return file;
    }
}
