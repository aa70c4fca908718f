using Holdfast.Backup.Restoring;
using Holdfast.Backup.Stores;

namespace Holdfast.Backup.Standby.Applying;

/// <summary>
/// Holds the files of replies until they are complete, so that a link that breaks leaves the standby's data as it was. All but the first
/// few go to a temporary file. One caller.
/// </summary>
internal sealed class FileSpool(TableStorage storage) : IFileSink, IFileSource, IDisposable
{
    private readonly Dictionary<string, (byte[]? Content, long Offset, int Length)> _files = [];
    private FileStream? _overflow;
    private long _heapBytes;
    private long _diskBytes;

    /// <summary>Is called for each file.</summary>
    public required Action OnFile { get; init; }

    /// <summary>The size of all files.</summary>
    public long Bytes => _heapBytes + _diskBytes;

    /// <inheritdoc/>
    public Task WriteAsync(string name, ReadOnlyMemory<byte> content, CancellationToken cancellation)
    {
        OnFile();
        if (_heapBytes + content.Length <= Math.Min(storage.MaxHeapBytes, 16 << 20))
        {
            _heapBytes += content.Length;
            _files[name] = (content.ToArray(), 0, content.Length);
            return Task.CompletedTask;
        }

        try
        {
            _overflow ??= storage.CreateFile(preallocatedBytes: 0);
            RandomAccess.Write(_overflow.SafeFileHandle, content.Span, _diskBytes);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw new BackupStoreException($"the copy of the primary needs a temporary file in {storage.Directory}: {failure.Message}");
        }

        _files[name] = (null, _diskBytes, content.Length);
        _diskBytes += content.Length;
        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    public Task<byte[]?> ReadAsync(string name, CancellationToken cancellation) => Task.FromResult(Read(name));

    /// <inheritdoc/>
    public void Dispose() => _overflow?.Dispose();

    private byte[]? Read(string name)
    {
        if (_files.TryGetValue(name, out (byte[]? Content, long Offset, int Length) file) && file.Content is null)
        {
            file.Content = new byte[file.Length];
            _overflow!.Position = file.Offset;
            _overflow.ReadExactly(file.Content);
        }

        return file.Content;
    }
}
