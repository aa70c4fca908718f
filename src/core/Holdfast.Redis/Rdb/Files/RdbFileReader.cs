using System.Globalization;
using System.Text;
using Holdfast.Api;

namespace Holdfast.Redis;

/// <summary>
/// Reads RDB files, the dumps of Redis 2.6 to 8 and Valkey, piece by piece: whoever has the bytes gives those that weren't consumed again, with more behind them. Large collections
/// come in parts.
/// </summary>
/// <param name="maxValueBytes">The longest string that a key may hold, and an element may be.</param>
/// <param name="nowMs">Hash fields that have expired by this time are skipped; zero keeps all.</param>
public sealed class RdbFileReader(int maxValueBytes, long nowMs = 0)
{
    private const int HeaderBytes = 9;

    // From this version on the file ends with its checksum.
    private const int ChecksumFrom = 5;

    private readonly RdbHashTemplates _templates = new();
    private long _offset;
    private ulong _sum;
    private int _version;
    private bool _isValkey;
    private int _database;
    private long _deadlineMs;
    private RdbCollectionReader? _open;

    /// <summary>How many bytes were consumed.</summary>
    public long Offset => _offset;

    /// <summary>Whether a file that begins so is one.</summary>
    public static bool IsOne(ReadOnlySpan<byte> start) => start.StartsWith("REDIS0"u8) || start.StartsWith("VALKEY0"u8);

    /// <summary>Reads what comes next. Null when it needs more bytes than these.</summary>
    /// <param name="source">The bytes from <see cref="Offset"/> on.</param>
    /// <param name="consumed">How many of them are done with.</param>
    /// <exception cref="RdbFormatException">That is no RDB file, or none that can be read.</exception>
    public RdbFileItem? Read(ReadOnlySpan<byte> source, out int consumed)
    {
        var reader = new RdbReader(source, maxValueBytes);
        RdbFileItem? item = _version == 0 ? ReadHeader(ref reader) : _open is not null ? ReadPart(ref reader) : ReadNext(ref reader, source);
        if (reader.IsTooLarge)
        {
            throw Refuse($"a string is longer than {maxValueBytes} bytes");
        }

        consumed = item is null || reader.Failed ? 0 : source.Length - reader.LeftBytes;
        if (consumed == 0)
        {
            return null;
        }

        // The checksum isn't part of what it is of.
        _sum = item!.Kind == RdbItemKind.End ? _sum : Crc64.Of(source[..consumed], _sum);
        _offset += consumed;
        return item;
    }

    private RdbFileItem? ReadHeader(ref RdbReader reader)
    {
        ReadOnlySpan<byte> header = reader.Bytes(HeaderBytes);
        if (reader.Failed)
        {
            return null;
        }

        _isValkey = header.StartsWith("VALKEY"u8);
        int newest = _isValkey ? RdbVersions.Valkey : RdbVersions.NewestOfRedis;
        if (!IsOne(header) || !int.TryParse(header[(_isValkey ? 6 : 5)..], NumberStyles.None, CultureInfo.InvariantCulture, out _version) || _version == 0)
        {
            throw Refuse("it does not start with a Redis RDB header");
        }

        return _version <= newest ? new RdbFileItem(RdbItemKind.None) : throw Refuse(
            $"it has RDB version {_version}, but this Holdfast version supports only up to {newest}; upgrade Holdfast");
    }

    private RdbFileItem? ReadNext(ref RdbReader reader, ReadOnlySpan<byte> source)
    {
        byte code = reader.Byte();
        switch ((RdbCode)code)
        {
            case RdbCode.End:
                return ReadEnd(ref reader, source);
            case RdbCode.Database:
                ulong database = reader.Length();
                _database = reader.Failed ? _database : (int)Math.Min(database, int.MaxValue);
                break;
            case RdbCode.DeadlineMs:
                long deadline = reader.Int64();
                _deadlineMs = reader.Failed ? _deadlineMs : Math.Max(1, deadline);
                break;
            case RdbCode.Deadline:
                int seconds = reader.Int32();
                _deadlineMs = reader.Failed ? _deadlineMs : seconds * 1_000L;
                break;
            case RdbCode.Sizes:
                reader.Length();
                reader.Length();
                break;
            case RdbCode.SlotSizes:
                reader.Length();
                reader.Length();
                reader.Length();
                break;
            case RdbCode.Idle:
                reader.Length();
                break;
            case RdbCode.Frequency:
                reader.Byte();
                break;
            case RdbCode.Note:
                return new RdbFileItem(RdbItemKind.Property) { Key = reader.String().ToArray(), Value = reader.String().ToArray() };
            case RdbCode.ModuleAux:
                return ModuleDataOf(RdbSkips.SkipModuleAux(ref reader));
            case RdbCode.KeyMetadata when !_isValkey:
                return ModuleDataOf(RdbSkips.SkipKeyMetadata(ref reader));
            case RdbCode.HashTemplate when !_isValkey:
                _templates.Read(ref reader);
                break;
            case RdbCode.Library:
                return new RdbFileItem(RdbItemKind.Library) { Value = reader.String().ToArray() };
            default:
                return RdbVersions.TypeOf(code, _isValkey) is { } type
                    ? ReadKey(ref reader, type)
                    : throw Refuse($"it contains a record of type {code}, which this Holdfast version does not support");
        }

        return new RdbFileItem(RdbItemKind.None);
    }

    private static RdbFileItem ModuleDataOf(string? type) => type switch
    {
        null => new RdbFileItem(RdbItemKind.None),
        RdbSkips.RedisIndexes or RdbSkips.ValkeyIndexes => new RdbFileItem(RdbItemKind.Indexes),
        _ => new RdbFileItem(RdbItemKind.ModuleData) { Left = type },
    };

    private RdbFileItem? ReadKey(ref RdbReader reader, RdbType type)
    {
        var key = new RdbFileItem(RdbItemKind.Key) { Database = _database, Key = reader.String().ToArray(), DeadlineMs = _deadlineMs };
        if (reader.Failed)
        {
            return null;
        }

        if (type == RdbType.String)
        {
            key = key with { Type = KeyType.String, Value = reader.String().ToArray() };
        }
        else if (type == RdbType.Array)
        {
            RdbSkips.SkipArray(ref reader);
            key = key with { Kind = RdbItemKind.UnknownKey, Left = "array" };
        }
        else if (type == RdbType.Module && RdbValueReader.ReadModule(ref reader, int.MaxValue) is { } module)
        {
            if (!reader.Failed && module.Problem is { } problem)
            {
                throw Refuse($"the {module.Type.Name()} value at the key '{Encoding.UTF8.GetString(key.Key)}' is invalid: {problem}");
            }

            key = key with { Type = module.Type, Value = module.ToArray() };
        }
        else if (type == RdbType.Module)
        {
            RdbSkips.SkipModule(ref reader);
            key = key with { Kind = RdbItemKind.UnknownKey, Left = "module" };
        }
        else
        {
            var collection = new RdbCollectionReader(key, type, nowMs, _templates);
            collection.Begin(ref reader);
            _open = reader.Failed ? null : collection;
            return reader.Failed ? null : new RdbFileItem(RdbItemKind.None);
        }

        _deadlineMs = reader.Failed ? _deadlineMs : 0;
        return key;
    }

    private RdbFileItem? ReadPart(ref RdbReader reader)
    {
        RdbFileItem? part = _open!.ReadPart(ref reader, out bool isSound);
        if (!isSound)
        {
            throw Refuse($"the {_open.TypeName} at the key '{Encoding.UTF8.GetString(_open.Key)}' {_open.Problem}");
        }

        if (part is { IsLast: true })
        {
            (_open, _deadlineMs) = (null, 0);
        }

        return part;
    }

    private RdbFileItem? ReadEnd(ref RdbReader reader, ReadOnlySpan<byte> source)
    {
        ulong sum = _version >= ChecksumFrom ? (ulong)reader.Int64() : 0;
        return reader.Failed ? null
            : sum == 0 || sum == Crc64.Of(source[..1], _sum) ? new RdbFileItem(RdbItemKind.End)
            : throw Refuse("its checksum is wrong, so the file is corrupt");
    }

    private RdbFormatException Refuse(string why) => new(_offset, why);
}
