using System.Buffers;
using System.Buffers.Binary;
using System.Buffers.Text;
using System.Text;
using Holdfast.Api;
using Holdfast.Json;
using Holdfast.Primitives;

namespace Holdfast.Redis;

/// <summary>Gathers a collection as <see cref="Function.Describe"/> tells it, and refuses what none can be.</summary>
/// <param name="type">What it is.</param>
/// <param name="maxBytes">The most bytes that it may become.</param>
/// <param name="meter">Receives the steps of the work. It may block or throw.</param>
internal sealed class RdbContent(KeyType type, int maxBytes, Action<long>? meter = null)
{
    private readonly ArrayBufferWriter<byte> _log = new();

    // Where the names are in the log. An array for each of millions would keep the garbage collector busy for a second.
    private HashSet<Place>? _names;
    private long _count;

    // Deadlines follow all fields, so that the keyspace can load the fields in bulk.
    private ArrayBufferWriter<byte>? _deadlines;

    public KeyType Type => type;

    /// <summary>Whether it became longer than allowed.</summary>
    public bool IsTooLarge { get; private set; }

    /// <summary>Why a module's value is invalid; null if it is valid.</summary>
    public string? Problem { get; set; }

    /// <summary>How many elements there are, with those of earlier parts.</summary>
    public long Count => _count;

    /// <summary>The number of bytes.</summary>
    public int Length => _log.WrittenCount + (_deadlines?.WrittenCount ?? 0);

    /// <summary>The bytes.</summary>
    public byte[] ToArray() => _deadlines is null ? _log.WrittenSpan.ToArray() : [.. _log.WrittenSpan, .. _deadlines.WrittenSpan];

    /// <summary>Begins; what the key had before goes, but for elements that an earlier part gave it.</summary>
    public RdbContent Begin(long from = 0)
    {
        _count = from;
        EditLog.Begin(type, _log);
        EditLog.Add(from == 0 ? new EditItem { Step = EditStep.Clear } : new EditItem { Step = EditStep.Resume, Index = from }, _log);
        return this;
    }

    /// <summary>Adds an element to the end of a list, or to a set.</summary>
    public bool Add(ReadOnlySpan<byte> element) => type == KeyType.List
        ? Write(new EditItem { Step = EditStep.Insert, Index = _count, Value = element })
        : Put(element, default);

    /// <summary>Adds a field with its value, or a member with its score in digits; false when there is one already, or the score is none.</summary>
    public bool AddPair(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value) =>
        type != KeyType.SortedSet ? Put(name, value) : TryReadScore(value, out double score) && AddMember(name, score);

    /// <summary>Gives a field that was added a deadline. Valkey allows later ones than Redis does; they become Redis's latest.</summary>
    public bool AddDeadline(ReadOnlySpan<byte> field, long deadlineMs)
    {
        ulong limited = (ulong)Math.Min(deadlineMs, EditLog.MaxFieldDeadlineMs);
        EditLog.Add(EditItem.OfDeadline(field, limited, DeadlineCause.Put), _deadlines ??= new());
        IsTooLarge |= Length > maxBytes;
        return !IsTooLarge;
    }

    /// <summary>Adds a member with its score; false when there is one already, or the score is no number.</summary>
    public bool AddMember(ReadOnlySpan<byte> member, double score)
    {
        Span<byte> bytes = stackalloc byte[sizeof(double)];
        BinaryPrimitives.WriteDoubleLittleEndian(bytes, score);
        return !double.IsNaN(score) && Put(member, bytes);
    }

    /// <summary>Adds a whole JSON document, or sets <see cref="Problem"/>.</summary>
    public void AddDocument(ReadOnlySpan<byte> json)
    {
        try
        {
            DocumentLog.Write(json, _log, meter);
            _count++;
            IsTooLarge |= Length > maxBytes;
        }
        catch (DocumentException invalid)
        {
            Problem = invalid.Message;
        }
    }

    /// <summary>Adds a document that is encoded as a <see cref="CborDocument"/>.</summary>
    public void AddCborDocument(ReadOnlySpan<byte> cbor)
    {
        try
        {
            if (CborDocument.ToJson(cbor, maxBytes, meter) is { } json)
            {
                AddDocument(json.WrittenSpan);
            }
            else
            {
                (IsTooLarge, Problem) = (true, "its text is too long");
            }
        }
        catch (FormatException invalid)
        {
            Problem = invalid.Message;
        }
    }

    /// <summary>Adds an item of a stream.</summary>
    public bool Add(in StreamItem item)
    {
        meter?.Invoke(MeteredWriter.StepsFor(item.Fields.Length));
        IsTooLarge |= _log.WrittenCount + (long)item.MaxBytes > maxBytes;
        if (!IsTooLarge)
        {
            item.AddTo(_log);
            _count++;
        }

        return !IsTooLarge;
    }

    /// <summary>Adds an item of a stream that a later part replaces, so it is not counted.</summary>
    public void AddForNow(in StreamItem item) => item.AddTo(_log, EditStep.Put);

    private static bool TryReadScore(ReadOnlySpan<byte> digits, out double score)
    {
        bool isNegative = digits is [(byte)'-', ..];
        if (Ascii.EqualsIgnoreCase(isNegative ? digits[1..] : digits, "inf"u8))
        {
            score = isNegative ? double.NegativeInfinity : double.PositiveInfinity;
            return true;
        }

        return Utf8Parser.TryParse(digits, out score, out int read) && read == digits.Length;
    }

    private bool Put(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value)
    {
        // The step and the length come before the name.
        var place = new Place(_log.WrittenCount + 1 + ByteWriter.SizeOfVarint((uint)name.Length), name.Length);
        return Write(new EditItem { Step = EditStep.Put, Name = name, Value = value })
            && (_names ??= new(new NameComparer(_log))).Add(place);
    }

    private bool Write(in EditItem item)
    {
        meter?.Invoke(MeteredWriter.StepsFor(item.Name.Length + item.Value.Length));
        IsTooLarge |= Length + (long)item.Name.Length + item.Value.Length > maxBytes;
        if (!IsTooLarge)
        {
            EditLog.Add(item, _log);
            _count++;
        }

        return !IsTooLarge;
    }

    private readonly record struct Place(int Start, int Length);

    private sealed class NameComparer(ArrayBufferWriter<byte> log) : IEqualityComparer<Place>
    {
        public bool Equals(Place x, Place y) => NameAt(x).SequenceEqual(NameAt(y));

        public int GetHashCode(Place obj) => BytesComparer.Instance.GetHashCode(NameAt(obj));

        private ReadOnlySpan<byte> NameAt(Place place) => log.WrittenSpan.Slice(place.Start, place.Length);
    }
}
