using System.Buffers;
using System.Buffers.Text;
using System.Text;
using Holdfast.Buffers;
using Holdfast.Primitives;
using Holdfast.Redis;

namespace Holdfast.Resp.Protocol;

/// <summary>Writes replies in the version of the protocol that the connection chose.</summary>
internal readonly struct RespWriter(IBufferWriter<byte> output, bool resp3, ErrorCount? errors = null)
{
    // Payloads above this length are written piece by piece, so that the output need not find room for them at once.
    private const int WholeBytes = 16 * 1024;
    private const int NumberBytes = 24;

    /// <summary>The <see cref="ValueOutput.Meter"/> if the reply is for a script; otherwise null.</summary>
    public Action<long>? Meter => (output as ValueOutput)?.Meter;

    /// <summary>Lets the connection encode a large reply part by part as it drains. False if the caller has to write it now.</summary>
    /// <param name="source">What the reply is made from.</param>
    /// <param name="encode">Makes the parts from the source.</param>
    public bool TryWriteLater(
        ReadOnlySpan<byte> source, Func<ReadOnlyMemory<byte>, ReplyParts, IEnumerable<ReadOnlyMemory<byte>>> encode)
    {
        if (source.Length < ReplyParts.MinSourceBytes || output is not IDirectWriter direct)
        {
            return false;
        }

        if (SharedArrays.TryFind(source, out ArraySegment<byte> shared))
        {
            direct.WriteLater(encode(shared, new ReplyParts(resp3)), shared.Count);
            return true;
        }

        // A copy takes a fraction of the time that encoding many short elements does.
        byte[] copy = BufferPool.Rent(source.Length);
        source.CopyTo(copy);
        direct.WriteLater(ThenReturn(encode(copy.AsMemory(0, source.Length), new ReplyParts(resp3)), copy), source.Length);
        return true;
    }

    /// <summary>The same for a source of so many bytes that never changes.</summary>
    public bool TryWriteLater(int sourceBytes, Func<ReplyParts, IEnumerable<ReadOnlyMemory<byte>>> encode)
    {
        if (sourceBytes < ReplyParts.MinSourceBytes || output is not IDirectWriter direct)
        {
            return false;
        }

        direct.WriteLater(encode(new ReplyParts(resp3)), sourceBytes);
        return true;
    }

    /// <summary>Begins a bulk string, whose bytes and line end the caller adds.</summary>
    public void BeginBulk(int length) => Number((byte)'$', length);

    /// <summary>Writes <c>+OK</c>.</summary>
    public void Ok()
    {
        if (output is ValueOutput values)
        {
            values.Builder.Add((byte)'+', "OK"u8);
            return;
        }

        output.Write("+OK\r\n"u8);
    }

    /// <summary>Writes a simple string, which has no line ends.</summary>
    public void Simple(ReadOnlySpan<byte> text) => Line((byte)'+', text);

    /// <summary>Writes a simple string of ASCII without line ends.</summary>
    public void Simple(string text) => Simple(Encoding.ASCII.GetBytes(text));

    /// <summary>Writes an error that begins with its code; line ends in it become spaces.</summary>
    public void Error(ReadOnlySpan<byte> text)
    {
        errors?.Add(text);
        Line((byte)'-', text);
    }

    /// <summary>Writes an error that begins with its code, a byte a character; line ends in it become spaces.</summary>
    public void Error(string text) => Error(Encoding.Latin1.GetBytes(text));

    /// <summary>Writes whether something is so: in RESP2 1 or 0.</summary>
    public void Boolean(bool value) =>
        Constant(resp3 ? (value ? "#t\r\n"u8 : "#f\r\n"u8) : value ? ":1\r\n"u8 : ":0\r\n"u8, value ? 1 : 0);

    /// <summary>Writes an integer.</summary>
    public void Integer(long value) => Number((byte)':', value);

    /// <summary>Writes a bulk string.</summary>
    public void Bulk(ReadOnlySpan<byte> value)
    {
        if (output is ValueOutput values)
        {
            values.Builder.Add((byte)'$', value);
            return;
        }

        if (value.Length > WholeBytes)
        {
            Number((byte)'$', value.Length);
            if (output is IDirectWriter direct)
            {
                direct.WriteLong(value);
            }
            else
            {
                output.Write(value);
            }

            output.Write("\r\n"u8);
            return;
        }

        Span<byte> span = output.GetSpan(value.Length + NumberBytes + 2);
        int length = Format(span, (byte)'$', value.Length);
        value.CopyTo(span[length..]);
        length += value.Length;
        "\r\n"u8.CopyTo(span[length..]);
        output.Advance(length + 2);
    }

    /// <summary>Writes a bulk string in UTF-8.</summary>
    public void Bulk(string value) => Bulk(Encoding.UTF8.GetBytes(value));

    /// <summary>Writes text to be shown to a person: a verbatim string in RESP3.</summary>
    public void Text(string value)
    {
        byte[] bytes = Encoding.UTF8.GetBytes(value);
        if (!resp3)
        {
            Bulk(bytes);
            return;
        }

        if (output is ValueOutput values)
        {
            values.Builder.Add((byte)'=', bytes);
            return;
        }

        Number((byte)'=', bytes.Length + 4);
        output.Write("txt:"u8);
        output.Write(bytes);
        output.Write("\r\n"u8);
    }

    /// <summary>Writes that there is no value.</summary>
    public void Null() => Constant(resp3 ? "_\r\n"u8 : "$-1\r\n"u8, -1);

    /// <summary>Writes that there is no array.</summary>
    public void NullArray() => Constant(resp3 ? "_\r\n"u8 : "*-1\r\n"u8, -1);

    /// <summary>Writes a reply that was written before, in the same version of the protocol.</summary>
    public void Encoded(ReadOnlySpan<byte> reply) => output.Write(reply);

    /// <summary>The same for a reply in chunks. A connection sends a huge one from where it is, so it must not change afterwards.</summary>
    public void Encoded(ChunkedBuffer reply)
    {
        if (reply.Length >= SharedArrays.MinBytes && output is IDirectWriter direct)
        {
            direct.WriteLater(reply.Chunks, (int)reply.Length);
        }
        else
        {
            reply.CopyTo(output);
        }
    }

    /// <summary>Begins an array of so many elements.</summary>
    public void Array(int count) => Number((byte)'*', count);

    /// <summary>Begins something that the client did not ask for: in RESP2 an array.</summary>
    public void Push(int count) => Number(resp3 ? (byte)'>' : (byte)'*', count);

    /// <summary>Begins a map of so many pairs: in RESP2 an array of twice as many elements.</summary>
    public void Map(int pairs)
    {
        if (resp3)
        {
            Number((byte)'%', pairs);
        }
        else
        {
            Number((byte)'*', pairs * 2);
        }
    }

    /// <summary>Writes a double: in RESP2 a bulk string.</summary>
    public void Double(double value) => Number(RedisDouble.Format(value, stackalloc byte[RedisDouble.MaxBytes]));

    /// <summary>Writes a number with a fraction, whose digits are these.</summary>
    public void Number(ReadOnlySpan<byte> text)
    {
        if (resp3)
        {
            Line((byte)',', text);
        }
        else
        {
            Bulk(text);
        }
    }

    /// <summary>Writes an integer of any size, given as its digits: in RESP2 a bulk string.</summary>
    public void BigNumber(ReadOnlySpan<byte> digits)
    {
        if (resp3)
        {
            Line((byte)'(', digits);
        }
        else
        {
            Bulk(digits);
        }
    }

    /// <summary>Begins pairs: in RESP3 an array of arrays, in RESP2 one of twice as many elements.</summary>
    public void Pairs(int count) => Array(resp3 ? count : count * 2);

    /// <summary>Begins one of the pairs.</summary>
    public void Pair()
    {
        if (resp3)
        {
            Array(2);
        }
    }

    /// <summary>Begins so many values, each after its <see cref="Key"/>: in RESP3 a map, in RESP2 an array of pairs.</summary>
    public void Keyed(int count) => Number(resp3 ? (byte)'%' : (byte)'*', count);

    /// <summary>Begins one of the <see cref="Keyed"/> values.</summary>
    public void Key(ReadOnlySpan<byte> key)
    {
        if (!resp3)
        {
            Array(2);
        }

        Bulk(key);
    }

    /// <summary>Begins a set: in RESP2 an array.</summary>
    public void Set(int count) => Number(resp3 ? (byte)'~' : (byte)'*', count);

    // If the connection closes first, the garbage collector frees the array.
    private static IEnumerable<ReadOnlyMemory<byte>> ThenReturn(IEnumerable<ReadOnlyMemory<byte>> parts, byte[] rented)
    {
        foreach (ReadOnlyMemory<byte> part in parts)
        {
            yield return part;
        }

        BufferPool.Return(rented);
    }

    private static int Format(Span<byte> span, byte type, long value)
    {
        span[0] = type;
        _ = Utf8Formatter.TryFormat(value, span[1..], out int digits);
        "\r\n"u8.CopyTo(span[(1 + digits)..]);
        return 3 + digits;
    }

    private void Constant(ReadOnlySpan<byte> encoded, long value)
    {
        if (output is ValueOutput values)
        {
            values.Builder.Add(encoded[0], value);
            return;
        }

        output.Write(encoded);
    }

    private void Number(byte type, long value)
    {
        if (output is ValueOutput values)
        {
            values.Builder.Add(type, value);
            return;
        }

        output.Advance(Format(output.GetSpan(NumberBytes), type, value));
    }

    private void Line(byte type, ReadOnlySpan<byte> text)
    {
        if (output is ValueOutput values)
        {
            values.Builder.Add(type, text);
            return;
        }

        Span<byte> span = output.GetSpan(text.Length + 3);
        span[0] = type;
        Span<byte> line = span.Slice(1, text.Length);
        text.CopyTo(line);
        line.Replace((byte)'\r', (byte)' ');
        line.Replace((byte)'\n', (byte)' ');
        "\r\n"u8.CopyTo(span[(1 + text.Length)..]);
        output.Advance(text.Length + 3);
    }
}
