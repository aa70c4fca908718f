namespace Holdfast.EtcdSnapshot;

/// <summary>Creates temporary files for a keyspace's data, which no other user can open and no crash leaves behind.</summary>
public static class ScratchFile
{
    /// <summary>Creates an unbuffered file that is freed when it is closed.</summary>
    public static FileStream Create(string directory, FileOptions flags = FileOptions.None)
    {
        string path = Path.Combine(directory, $"etcd-snapshot-{Guid.NewGuid():N}.tmp");
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.ReadWrite, BufferSize = 0, Options = flags };
        if (OperatingSystem.IsWindows())
        {
            options.Options |= FileOptions.DeleteOnClose;
            return new FileStream(path, options);
        }

        options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        var file = new FileStream(path, options);
        File.Delete(path);
        return file;
    }
}
