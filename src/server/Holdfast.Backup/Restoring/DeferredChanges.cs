using System.Buffers;
using System.Buffers.Binary;
using Holdfast.Api;

namespace Holdfast.Backup.Restoring;

/// <summary>
/// Keeps the early changes of small keys in a temporary file until their last one is read. A key's value and its edits can be a whole
/// backup apart, and a staging key for that long would take more of the cluster's memory than the restored key. Not thread-safe.
/// </summary>
internal sealed class DeferredChanges(TableStorage storage) : IDisposable
{
    /// <summary>Bounds the file. Beyond this size, the longer name of a staging key hardly matters.</summary>
    private const int MaxBytesPerKey = 4 << 10;

    private const int BufferBytes = 64 << 10;

    // A record has the offset and length of the key's previous record, whether the change continues that one, and the change.
    private const int HeaderBytes = sizeof(long) + sizeof(int) + 1;

    private readonly KeyTable<Chain> _chains = new(storage);
    private readonly ArrayBufferWriter<byte> _unwritten = new();
    private FileStream? _file;
    private long _written;

    /// <summary>Receives a change, and whether it builds on the previous one.</summary>
    public delegate void Receiver(in ChangeItem change, bool continues);

    /// <summary>Keeps a change, unless its key has too many. The caller then has to <see cref="Take"/> the earlier ones.</summary>
    /// <exception cref="Cluster.BackupRefusedException">The temporary file can't be written.</exception>
    public bool TryAdd(in ChangeItem change, bool continues)
    {
        _chains.TryGet(change.Key, out Chain chain);
        if ((long)chain.TotalBytes + HeaderBytes + ChangeItem.HeaderBytes + change.Key.Length + change.Value.Length > MaxBytesPerKey)
        {
            return false;
        }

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

        return true;
    }

    /// <summary>Removes the changes of a key, and passes them on in their order.</summary>
    /// <exception cref="Cluster.BackupRefusedException">The temporary file can't be read.</exception>
    public void Take(ReadOnlySpan<byte> key, Receiver receive)
    {
        if (!_chains.TryGet(key, out Chain chain) || chain.TotalBytes == 0)
        {
            return;
        }

        _chains.Set(key, default);
        var records = new Stack<byte[]>();
        for ((long offset, int length) = (chain.Offset, chain.Length); length > 0;)
        {
            byte[] record = Read(offset, length);
            records.Push(record);
            offset = BinaryPrimitives.ReadInt64LittleEndian(record);
            length = BinaryPrimitives.ReadInt32LittleEndian(record.AsSpan(sizeof(long)));
        }

        foreach (byte[] record in records)
        {
            ReadOnlySpan<byte> encoded = record.AsSpan(HeaderBytes);
            _ = ChangeItem.TryRead(ref encoded, out ChangeItem change);
            receive(change, continues: record[HeaderBytes - 1] == 1);
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _chains.Dispose();
        _file?.Dispose();
    }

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
    private readonly record struct Chain(long Offset, int Length, int TotalBytes);
}
