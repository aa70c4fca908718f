using System.Collections;
using Holdfast.Primitives;

namespace Holdfast.Api;

/// <summary>
/// Reads what a <see cref="SpaceEncoder"/> wrote, in place. After a failure it returns zeros, so callers check once, at the end.
/// </summary>
public sealed class SpaceDecoder(ReadOnlyMemory<byte> source)
{
    private ReadOnlyMemory<byte> _rest = source;
    private bool _failed;

    /// <summary>Whether all bytes were read without a failure.</summary>
    public bool IsComplete => !_failed && _rest.IsEmpty;

    /// <summary>Marks the input as malformed.</summary>
    public void Fail() => (_failed, _rest) = (true, default);

    /// <summary>Reads a number.</summary>
    public long Number()
    {
        var reader = new ByteReader(_rest.Span);
        long value = reader.SignedVarint();
        _rest = _rest[^reader.Remaining..];
        if (reader.Failed)
        {
            Fail();
        }

        return _failed ? 0 : value;
    }

    /// <summary>Reads a number that must be between zero and a maximum.</summary>
    public int NumberUpTo(int max)
    {
        long value = Number();
        if (value < 0 || value > max)
        {
            Fail();
        }

        return _failed ? 0 : (int)value;
    }

    /// <summary>Reads a flag.</summary>
    public bool Flag() => NumberUpTo(1) == 1;

    /// <summary>Reads bytes.</summary>
    public ReadOnlyMemory<byte> Bytes()
    {
        int length = NumberUpTo(int.MaxValue);
        if (length > _rest.Length)
        {
            Fail();
            return default;
        }

        ReadOnlyMemory<byte> bytes = _rest[..length];
        _rest = _rest[length..];
        return bytes;
    }

    /// <summary>Reads a range of keys.</summary>
    public SpaceKeys Keys() => new(Bytes(), Bytes());

    /// <summary>Reads a list in which a set flag precedes each item, and a clear flag ends the list.</summary>
    public IReadOnlyList<T> List<T>(Func<SpaceDecoder, T> read)
    {
        List<T>? items = null;
        while (Flag())
        {
            (items ??= []).Add(read(this));
        }

        return items ?? (IReadOnlyList<T>)[];
    }

    /// <summary>Like <see cref="List"/>, but decodes an item on each use. Decoded items can take ten times their encoded size.</summary>
    internal IReadOnlyList<T> LazyList<T>(Func<SpaceDecoder, T> read)
    {
        ReadOnlyMemory<byte> bytes = _rest;
        List<int>? offsets = null;
        while (Flag())
        {
            (offsets ??= []).Add(bytes.Length - _rest.Length);
            read(this);
        }

        return offsets is null ? [] : new EncodedList<T>(bytes, offsets, read);
    }

    private sealed class EncodedList<T>(ReadOnlyMemory<byte> bytes, List<int> offsets, Func<SpaceDecoder, T> read) : IReadOnlyList<T>
    {
        public int Count => offsets.Count;

        public T this[int index] => read(new SpaceDecoder(bytes[offsets[index]..]));

        public IEnumerator<T> GetEnumerator()
        {
            for (var input = new SpaceDecoder(bytes); input.Flag();)
            {
                yield return read(input);
            }
        }

        IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
    }
}
