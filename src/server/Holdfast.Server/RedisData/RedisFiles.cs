using Holdfast.Runtime;

namespace Holdfast.Server.RedisData;

/// <summary>Finds the files that a Redis has left for a node.</summary>
internal sealed class RedisFiles(ServerOptions options)
{
    private readonly RedisFileOptions _names = options.RedisFiles;
    private readonly string _folder = Path.GetFullPath(options.RedisFiles.Folder ?? options.Data);

    /// <summary>The place of the RDB file.</summary>
    public string Dump => Path.Combine(_folder, _names.DumpName);

    private string AppendFolder => Path.Combine(_folder, _names.AppendFolderName);

    /// <summary>Identifies the current content of a file; empty if there is none.</summary>
    public static string StampOf(string path) => new FileInfo(path) is { Exists: true } file
        ? FormattableString.Invariant($"{file.Length} {file.LastWriteTimeUtc.Ticks}")
        : "";

    /// <summary>The files that make up the append-only file.</summary>
    public string[] ListAppendOnly() =>
    [
        .. _names.AppendFolderName.Length > 0 && Directory.Exists(AppendFolder) ? Directory.GetFiles(AppendFolder) : [],
        .. new[] { Path.Combine(_folder, _names.AppendFileName) }.Where(File.Exists),
    ];

    /// <summary>Changes whenever one of the files does.</summary>
    public string StampAll() => string.Join(',', ListAppendOnly().Append(Dump).Order(StringComparer.Ordinal).Select(StampOf));

    /// <summary>The file that has Redis's data; null if there is none.</summary>
    /// <exception cref="NodeStoppedException">It is not clear which one has.</exception>
    public string? Choose()
    {
        string? dump = File.Exists(Dump) ? Dump : null;
        string[] parts = ListAppendOnly();
        if (parts.Length == 0 && dump is null && FindUnderOtherName() is { } other)
        {
            throw new NodeStoppedException($"{other} looks like Redis data, but doesn't have the default name. To import it, set "
                + "dbfilename, or appenddirname and appendfilename, as Redis had them. To start empty, move it to another directory");
        }

        if (parts.Length == 0 || (_names.AppendOnly == false && dump is not null))
        {
            return dump;
        }

        string[] known = [Path.Combine(AppendFolder, _names.AppendFileName + ".manifest"), Path.Combine(_folder, _names.AppendFileName)];
        string log = Array.Find(known, File.Exists) ?? throw new NodeStoppedException(
            $"{AppendFolder} holds Redis data, but not {Path.GetFileName(known[0])}; set appendfilename, or move the folder away");
        if (_names.AppendOnly ?? dump is null)
        {
            return log;
        }

        // CONFIG SET may have turned the append-only file on, or its flag was dropped because a node doesn't need it.
        // Redis 8 updates the manifest after its last save.
        return dump is not null && parts.All(part => part == known[0] || File.GetLastWriteTimeUtc(part) <= File.GetLastWriteTimeUtc(dump))
            ? dump
            : throw new NodeStoppedException(
                $"{log} has Redis's newest data, but appendonly is not on; add '--appendonly yes' to import it, or move it away");
    }

    // With configured names, other files belong to other servers that share the directory. Redis's temporary files are incomplete.
    private string? FindUnderOtherName()
    {
        var defaults = new RedisFileOptions();
        if (!Directory.Exists(_folder) || (_names.DumpName, _names.AppendFolderName, _names.AppendFileName)
            != (defaults.DumpName, defaults.AppendFolderName, defaults.AppendFileName))
        {
            return null;
        }

        var oneLevelDown = new EnumerationOptions { RecurseSubdirectories = true, MaxRecursionDepth = 1 };
        return Directory.EnumerateFiles(_folder, "*.rdb").Concat(Directory.EnumerateFiles(_folder, "*.aof"))
            .Concat(Directory.EnumerateFiles(_folder, "*.incr.aof", oneLevelDown))
            .FirstOrDefault(static path => !Path.GetFileName(path).StartsWith("temp-", StringComparison.Ordinal));
    }
}
