using System.Text;
using Holdfast.Disk;
using Holdfast.Resp.Saving;
using Holdfast.Server.Hosting;
using Holdfast.Server.Logging;
using Microsoft.Extensions.Logging;

namespace Holdfast.Server.RedisData;

/// <summary>Replaces the RDB file in a node's directory. A file whose data the node may not have is copied first.</summary>
internal sealed class DumpFile : IRedisFiles
{
    /// <summary>Has the stamp of the RDB file that the node last imported or wrote.</summary>
    public const string RecordName = "redis-dump";

    private readonly RedisFiles _redis;
    private readonly DataFiles _files;
    private readonly ILogger _log;
    private volatile string? _ownStamp;

    /// <summary>Warns of files that the node has not imported.</summary>
    public DumpFile(ServerOptions options, DataFiles files, ILogger log)
    {
        (_redis, _files, _log, SavePoints) = (new RedisFiles(options), files, log, options.RedisFiles.SavePoints);
        _ownStamp = files.Read(RecordName) is { } record ? Encoding.UTF8.GetString(record) : null;
        if ((IsForeign ? _redis.Dump : _ownStamp is null ? _redis.ListAppendOnly().FirstOrDefault() : null) is { } path)
        {
            log.ConfigurationWarning($"{path} holds Redis data, which a node loads only at its first start; "
                + "import it with 'holdfast import' if you haven't already");
        }
    }

    /// <inheritdoc/>
    public bool HasAppendOnlyFile => _redis.ListAppendOnly().Length > 0;

    /// <inheritdoc/>
    public bool OwnsDump => _ownStamp is not null && !IsForeign;

    /// <inheritdoc/>
    public IReadOnlyList<(int Seconds, int Changes)> SavePoints { get; }

    private bool IsForeign => RedisFiles.StampOf(_redis.Dump) is { Length: > 0 } stamp && stamp != _ownStamp;

    /// <inheritdoc/>
    public DateTimeOffset? FindDumpTime() =>
        new FileInfo(_redis.Dump) is { Exists: true } file ? new DateTimeOffset(file.LastWriteTimeUtc) : null;

    /// <inheritdoc/>
    public async Task ReplaceDumpAsync(IAsyncEnumerable<byte[]> content)
    {
        try
        {
            await WriteAsync(_redis.Dump, content);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            _log.DumpNotSaved(_redis.Dump, failure.Message);
            throw new IOException(failure.Message, failure);
        }
    }

    private async Task WriteAsync(string path, IAsyncEnumerable<byte[]> content)
    {
        AtomicFile.DeleteLeftovers(path);
        await using AtomicFile file = AtomicFile.Create(path);
        await foreach (byte[] chunk in content)
        {
            await file.Stream.WriteAsync(chunk);
        }

        if (IsForeign)
        {
            string kept = FormattableString.Invariant($"{path}.{FindDumpTime():yyyyMMdd-HHmmss}");
            await using FileStream old = File.OpenRead(path);
            await using AtomicFile copy = AtomicFile.Create(kept);
            await old.CopyToAsync(copy.Stream);
            copy.Commit();
            _log.ConfigurationWarning($"kept the old {path} as {kept}, because this node neither imported nor wrote it");
        }

        file.Commit();
        Durability.SyncFolder(Path.GetDirectoryName(path)!);
        string stamp = _ownStamp = RedisFiles.StampOf(path);
        _files.Replace(RecordName, Encoding.UTF8.GetBytes(stamp));
    }
}
