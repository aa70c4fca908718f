using System.Buffers;
using System.Buffers.Binary;

namespace Holdfast.Api;

/// <summary>What a call's result is made of. The numbers are on the wire and kept with sessions: never change or reuse one.</summary>
public enum ResultKind : byte
{
    /// <summary>Nothing: a key, or a part of one, that is absent.</summary>
    Null = 0,

    /// <summary>An i64.</summary>
    Integer = 1,

    /// <summary>A u32 length and so many bytes.</summary>
    Bytes = 2,

    /// <summary>A u32 count and so many results.</summary>
    Array = 3,

    /// <summary>A u32 count and so many pairs of results, in an order that means something.</summary>
    Map = 4,

    /// <summary>An f64.</summary>
    Double = 5,

    /// <summary>A u32 count and so many different results, in any order.</summary>
    Set = 6,

    /// <summary>A u32 count and so many pairs of results, which come twice if need be.</summary>
    Pairs = 7,

    /// <summary>No array, where there may be one.</summary>
    NullArray = 8,

    /// <summary>That it was done, and nothing more to say.</summary>
    Ok = 9,

    /// <summary>A number with a fraction in text: a u32 length and so many bytes.</summary>
    Number = 10,

    /// <summary>A word that Redis sends as a simple string: a u32 length and so many bytes.</summary>
    Status = 11,
}

/// <summary>Writes the result of a call: a tree, in the order in which front ends write it. Each node is its <see cref="ResultKind"/> and what that says.</summary>
public readonly ref struct ResultWriter(IBufferWriter<byte> output)
{
    /// <summary>The bytes that begin an array, before its results.</summary>
    public const int HeadBytes = 1 + sizeof(uint);

    // Up to this length, bytes are written to one span together with their head. That halves the calls of the output.
    private const int MaxShortBytes = 1024;

    /// <summary>Nothing.</summary>
    public void Null() => Plain(ResultKind.Null);

    /// <summary>A number.</summary>
    public void Integer(long value)
    {
        Span<byte> span = output.GetSpan(1 + sizeof(long));
        span[0] = (byte)ResultKind.Integer;
        BinaryPrimitives.WriteInt64LittleEndian(span[1..], value);
        output.Advance(1 + sizeof(long));
    }

    /// <summary>Bytes.</summary>
    public void Bytes(ReadOnlySpan<byte> value)
    {
        if (value.Length > MaxShortBytes)
        {
            Head(ResultKind.Bytes, value.Length);
            output.Write(value);
            return;
        }

        Span<byte> span = output.GetSpan(HeadBytes + value.Length);
        span[0] = (byte)ResultKind.Bytes;
        BinaryPrimitives.WriteUInt32LittleEndian(span[1..], (uint)value.Length);
        value.CopyTo(span[HeadBytes..]);
        output.Advance(HeadBytes + value.Length);
    }

    /// <summary>Begins an array: so many results follow.</summary>
    public void Array(int count) => Head(ResultKind.Array, count);

    /// <summary>Begins a map: so many pairs of results follow.</summary>
    public void Map(int count) => Head(ResultKind.Map, count);

    /// <summary>A number with a fraction.</summary>
    public void Double(double value)
    {
        Span<byte> span = output.GetSpan(1 + sizeof(double));
        span[0] = (byte)ResultKind.Double;
        BinaryPrimitives.WriteDoubleLittleEndian(span[1..], value);
        output.Advance(1 + sizeof(double));
    }

    /// <summary>Begins a set: so many results follow.</summary>
    public void Set(int count) => Head(ResultKind.Set, count);

    /// <summary>Begins pairs: so many of two results follow.</summary>
    public void Pairs(int count) => Head(ResultKind.Pairs, count);

    /// <summary>No array.</summary>
    public void NullArray() => Plain(ResultKind.NullArray);

    /// <summary>That it was done.</summary>
    public void Ok() => Plain(ResultKind.Ok);

    /// <summary>A number with a fraction, whose digits are these.</summary>
    public void Number(ReadOnlySpan<byte> text)
    {
        Head(ResultKind.Number, text.Length);
        output.Write(text);
    }

    /// <summary>A word without line breaks.</summary>
    public void Status(ReadOnlySpan<byte> word)
    {
        Head(ResultKind.Status, word.Length);
        output.Write(word);
    }

    private void Plain(ResultKind kind)
    {
        output.GetSpan(1)[0] = (byte)kind;
        output.Advance(1);
    }

    private void Head(ResultKind kind, int count)
    {
        Span<byte> span = output.GetSpan(HeadBytes);
        span[0] = (byte)kind;
        BinaryPrimitives.WriteUInt32LittleEndian(span[1..], (uint)count);
        output.Advance(HeadBytes);
    }
}
