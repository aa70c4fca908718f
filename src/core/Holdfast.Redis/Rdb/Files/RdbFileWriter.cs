using System.Buffers;
using System.Runtime.InteropServices;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Redis;

/// <summary>
/// Writes an RDB file piece by piece, from the items of a listing. The file has the version of Redis 7.0. A value that this version can't
/// hold has a newer type, which Redis accepts in a file of any version, so only files with such values need a newer server.
/// </summary>
public sealed class RdbFileWriter
{
    private ArrayBufferWriter<byte> _pending = new();
    private ulong _checksum;
    private int _database = -1;
    private CollectionType.RdbPartWriter? _parts;

    /// <summary>Starts a file with libraries of functions.</summary>
    public RdbFileWriter(IEnumerable<ReadOnlyMemory<byte>> libraries)
    {
        _pending.Write("REDIS0010"u8);
        foreach (ReadOnlyMemory<byte> library in libraries)
        {
            _pending.Write([(byte)RdbCode.Library]);
            RdbValueWriter.WriteString(library.Span, _pending);
        }
    }

    /// <summary>Adds a key with its value, or with the first part of its value.</summary>
    /// <param name="item">The key, listed with its elements.</param>
    /// <param name="deadlineMs">When the key expires, in ms since the Unix epoch; zero for never.</param>
    /// <param name="needsNewerType">Whether a later part has something that Redis 7.0 can't hold.</param>
    public void Add(in PageItem item, ulong deadlineMs, bool needsNewerType)
    {
        if (KeyDatabase.Of(item.Key) != _database)
        {
            _database = KeyDatabase.Of(item.Key);
            _pending.Write([(byte)RdbCode.Database]);
            RdbValueWriter.WriteLength((ulong)_database, _pending);
        }

        if (deadlineMs > 0)
        {
            _pending.Write([(byte)RdbCode.DeadlineMs]);
            RdbValueWriter.WriteUInt64(Math.Min(deadlineMs, long.MaxValue), _pending);
        }

        CollectionType? collection = item.Type == KeyType.String ? null : item.Type.Collection();
        RdbType type = collection?.RdbTypeOf(needsNewerType || collection.NeedsNewerRdbType(item.Value)) ?? RdbType.String;
        _pending.Write([(byte)type]);
        RdbValueWriter.WriteString(KeyDatabase.NameOf(item.Key), _pending);
        _parts = collection?.BeginRdb(type, item, _pending) ?? (static (in part, output) => RdbValueWriter.WriteString(part.Value, output));
        AddPart(item);
    }

    /// <summary>Adds the next part of the last key's value.</summary>
    public void AddPart(in PageItem item) => _parts!(item, _pending);

    /// <summary>Writes what was added since the last call.</summary>
    public void Flush(IBufferWriter<byte> output)
    {
        _checksum = Crc64.Of(_pending.WrittenSpan, _checksum);
        output.Write(_pending.WrittenSpan);
        _pending.ResetWrittenCount();
    }

    /// <summary>Like <see cref="Flush"/>, but gives up the memory instead of copying it.</summary>
    public ArraySegment<byte> Take()
    {
        _checksum = Crc64.Of(_pending.WrittenSpan, _checksum);
        _ = MemoryMarshal.TryGetArray(_pending.WrittenMemory, out ArraySegment<byte> bytes);
        _pending = new();
        return bytes;
    }

    /// <summary>Writes the rest of the file.</summary>
    public void End(IBufferWriter<byte> output)
    {
        _pending.Write([(byte)RdbCode.End]);
        Flush(output);
        RdbValueWriter.WriteUInt64(_checksum, output);
    }
}
