using System.Buffers.Text;
using System.Runtime.CompilerServices;
using System.Text;

namespace Holdfast.Redis;

/// <summary>
/// One element of a reply: a scalar, a string, or the header of an aggregate, whose children are the tokens that follow.
/// It points into the input and copies nothing.
/// </summary>
public readonly ref struct RespToken
{
    private const int QuotedBytes = 100;
    private const int ShortLineBytes = 12;

    internal RespToken(RespType type, int length, ReadOnlySpan<byte> value, bool isPartial = false)
    {
        Type = type;
        Length = length;
        Value = value;
        IsPartial = isPartial;
    }

    public RespType Type { get; }

    /// <summary>The byte count of a bulk string, the element count of an aggregate (pairs, for a map), or -1 for a null.</summary>
    public int Length { get; }

    /// <summary>The text of a scalar or the bytes of a string, without the type marker and the line ending.</summary>
    public ReadOnlySpan<byte> Value { get; }

    /// <summary>Whether the string continues in the next token. Only <see cref="RespStreamParser"/> splits strings.</summary>
    public bool IsPartial { get; }

    /// <summary>Whether this is <c>_</c>, <c>$-1</c> or <c>*-1</c>.</summary>
    public bool IsNull => Length < 0;

    /// <summary>The number of values nested directly in this one. An attribute counts the value it describes as its last child.</summary>
    public long ChildCount => Type switch
    {
        RespType.Array or RespType.Set or RespType.Push => Math.Max(Length, 0),
        RespType.Map => 2L * Length,
        RespType.Attribute => (2L * Length) + 1,
        _ => 0,
    };

    /// <summary>Whether <see cref="Length"/> bytes and a line ending follow the header line.</summary>
    internal bool HasBody => Type is RespType.BulkString or RespType.BulkError or RespType.VerbatimString && Length >= 0;

    /// <exception cref="InvalidDataException">The value is not a 64-bit integer.</exception>
    public long ToInteger() =>
        Utf8Parser.TryParse(Value, out long number, out int used) && used == Value.Length ? number : throw Malformed(Value);

    /// <exception cref="InvalidDataException">The value is not a number.</exception>
    public double ToDouble() =>
        Value.SequenceEqual("inf"u8) ? double.PositiveInfinity
        : Value.SequenceEqual("-inf"u8) ? double.NegativeInfinity
        : Utf8Parser.TryParse(Value, out double number, out int used) && used == Value.Length ? number
        : throw Malformed(Value);

    /// <summary>Decodes the first line of a value, without its line ending. The body of a bulk string is left to the caller.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    internal static RespToken FromLine(ReadOnlySpan<byte> line)
    {
        RespType type = line.IsEmpty ? RespType.None : (RespType)line[0];
        return type switch
        {
            RespType.SimpleString or RespType.Error or RespType.Integer or RespType.Boolean or RespType.Double or RespType.BigNumber =>
                new RespToken(type, 0, line[1..]),
            RespType.BulkString or RespType.Array => new RespToken(type, ParseLength(line, min: -1), default),
            RespType.BulkError or RespType.VerbatimString or RespType.Map or RespType.Set or RespType.Push or RespType.Attribute =>
                new RespToken(type, ParseLength(line, min: 0), default),
            RespType.Null => new RespToken(type, -1, default),
            _ => throw Malformed(line),
        };
    }

    /// <summary>The position of the first line feed, or -1. For short lines a loop is faster than a vectorized search.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    internal static int FindLineFeed(ReadOnlySpan<byte> input)
    {
        for (int i = 0; i < input.Length && i < ShortLineBytes; i++)
        {
            if (input[i] == '\n')
            {
                return i;
            }
        }

        return input.IndexOf((byte)'\n');
    }

    internal static InvalidDataException BodyTooLong() => new("a string in the Redis protocol reply is longer than its declared length");

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static int ParseLength(ReadOnlySpan<byte> line, int min)
    {
        // Nearly every length is up to nine plain digits, which can't overflow.
        int length = 0;
        int next = 1;
        for (; next < line.Length && next < 10 && (uint)(line[next] - '0') <= 9; next++)
        {
            length = (length * 10) + (line[next] - '0');
        }

        return next == line.Length && next > 1 ? length : ParseUnusualLength(line, min);
    }

    private static int ParseUnusualLength(ReadOnlySpan<byte> line, int min) =>
        Utf8Parser.TryParse(line[1..], out int length, out int used) && used == line.Length - 1
        && length >= min && length <= Array.MaxLength
            ? length
            : throw Malformed(line);

    private static InvalidDataException Malformed(ReadOnlySpan<byte> text) =>
        new($"'{Encoding.UTF8.GetString(text[..Math.Min(text.Length, QuotedBytes)])}' is not a valid Redis protocol reply");
}
