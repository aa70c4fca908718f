using System.Buffers;
using System.Buffers.Binary;
using Holdfast.Api;

namespace Holdfast.Backup.Restoring;

/// <summary>
/// Keeps the early changes of keys in a temporary file until their last one is read. A key's value and its edits can be a whole backup
/// apart. A staging key for that long would take memory for its longer name, and besides the value that it replaces. Not thread-safe.
/// </summary>
internal sealed class DeferredChanges(TableStorage storage) : IDisposable
{
    private const int BufferBytes = 64 << 10;

    // A record has the offset and length of the key's previous record, whether the change continues that one, and the change.
    private const int HeaderBytes = sizeof(long) + sizeof(int) + 1;

    private readonly KeyTable<Chain> _chains = new(storage);
    private readonly ArrayBufferWriter<byte> _unwritten = new();
    private FileStream? _file;
    private long _written;

    /// <summary>Keeps a change.</summary>
    /// <exception cref="Cluster.BackupRefusedException">The temporary file can't be written.</exception>
    public void Add(in ChangeItem change, bool continues)
    {
        _chains.TryGet(change.Key, out Chain chain);
        int start = _unwritten.WrittenCount;
        Span<byte> header = _unwritten.GetSpan(HeaderBytes);
        BinaryPrimitives.WriteInt64LittleEndian(header, chain.Offset);
        BinaryPrimitives.WriteInt32LittleEndian(header[sizeof(long)..], chain.Length);
        header[HeaderBytes - 1] = continues ? (byte)1 : (byte)0;
        _unwritten.Advance(HeaderBytes);
        change.Write(_unwritten);
        int length = _unwritten.WrittenCount - start;
        _chains.Set(change.Key, new Chain(_written + start, length, chain.TotalBytes + length));
        if (_unwritten.WrittenCount >= BufferBytes)
        {
            Flush();
        }
    }

    /// <summary>The size of the changes that are kept of a key, together with its next one.</summary>
    public long BytesWith(in ChangeItem next) => (_chains.TryGet(next.Key, out Chain chain) ? chain.TotalBytes : 0) + SizeOf(next);

    /// <summary>Removes the changes of a key. Returns them in their order, followed by its next one, and reads them one by one.</summary>
    /// <exception cref="Cluster.BackupRefusedException">The temporary file can't be read.</exception>
    public IEnumerable<DeferredChange> Take(in ChangeItem next, bool continues)
    {
        var records = new Stack<(long Offset, int Length)>();
        if (_chains.TryGet(next.Key, out Chain chain))
        {
            _chains.Set(next.Key, default);
        }

        for ((long offset, int length) = (chain.Offset, chain.Length); length > 0;)
        {
            records.Push((offset, length));
            byte[] header = Read(offset, HeaderBytes);
            offset = BinaryPrimitives.ReadInt64LittleEndian(header);
            length = BinaryPrimitives.ReadInt32LittleEndian(header.AsSpan(sizeof(long)));
        }

        var encoded = new ArrayBufferWriter<byte>(SizeOf(next));
        next.Write(encoded);
        return records.Select(record => Read(record.Offset, record.Length))
            .Select(static record => new DeferredChange(record.AsMemory(HeaderBytes), Continues: record[HeaderBytes - 1] == 1))
            .Append(new DeferredChange(encoded.WrittenMemory, continues));
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _chains.Dispose();
        _file?.Dispose();
    }

    private static int SizeOf(in ChangeItem change) => HeaderBytes + ChangeItem.HeaderBytes + change.Key.Length + change.Value.Length;

    private void Flush()
    {
        try
        {
            _file ??= storage.CreateFile(preallocatedBytes: 0);
            _file.Position = _written;
            _file.Write(_unwritten.WrittenSpan);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw storage.Refusal(_written + _unwritten.WrittenCount, failure);
        }

        _written += _unwritten.WrittenCount;
        _unwritten.ResetWrittenCount();
    }

    private byte[] Read(long offset, int length)
    {
        if (offset >= _written)
        {
            return _unwritten.WrittenSpan.Slice((int)(offset - _written), length).ToArray();
        }

        byte[] record = new byte[length];
        try
        {
            _file!.Position = offset;
            _file.ReadExactly(record);
        }
        catch (IOException failure)
        {
            throw storage.Refusal(_written, failure);
        }

        return record;
    }

    /// <summary>The last record of a key, and the size of all its records.</summary>
    private readonly record struct Chain(long Offset, int Length, long TotalBytes);
}
