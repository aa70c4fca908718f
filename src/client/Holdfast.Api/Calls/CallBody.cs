using System.Buffers.Binary;
using Holdfast.Primitives;

namespace Holdfast.Api;

/// <summary>
/// What a call is: a function and its arguments, read in place. The log keeps it as the request has it (little-endian):
/// <code>
/// 0 u16 function   2 u8 database (0)   3 u8 keys / 65,536   4 u16 keys % 65,536   6 u32 arguments   10 arguments
/// </code>
/// Each argument is its length, as a varint, and so many bytes. The first are the keys.
/// </summary>
public readonly ref struct CallBody
{
    /// <summary>The bytes before the arguments.</summary>
    public const int HeaderBytes = 10;

    /// <summary>The most arguments: as many as a Redis command may have.</summary>
    public const int MaxArguments = 1024 * 1024;

    private readonly ReadOnlySpan<byte> _arguments;

    private CallBody(ReadOnlySpan<byte> source)
    {
        Function = FunctionOf(source);
        KeyCount = KeyCountOf(source);
        ArgumentCount = (int)BinaryPrimitives.ReadUInt32LittleEndian(source[6..]);
        _arguments = source[HeaderBytes..];
    }

    /// <summary>What is called.</summary>
    public Function Function { get; }

    /// <summary>How many of the arguments are keys: at least one.</summary>
    public int KeyCount { get; }

    /// <summary>How many arguments there are, keys included.</summary>
    public int ArgumentCount { get; }

    /// <summary>The arguments, from the first.</summary>
    public ArgumentReader Arguments => new(_arguments, ArgumentCount);

    /// <summary>Whether it has the minimum that its function takes. A native client may send fewer keys or arguments.</summary>
    public bool HasRequiredArguments =>
        Function.Signature() is var least && KeyCount >= least.Keys && ArgumentCount - KeyCount >= least.Arguments + (least.Seeded ? 1 : 0);

    /// <summary>The function that a body names, whether or not the rest is whole.</summary>
    public static Function FunctionOf(ReadOnlySpan<byte> body) =>
        body.Length < sizeof(ushort) ? Function.None : (Function)BinaryPrimitives.ReadUInt16LittleEndian(body);

    /// <summary>How many keys a body of at least <see cref="HeaderBytes"/> names, whether or not the rest is whole.</summary>
    public static int KeyCountOf(ReadOnlySpan<byte> body) => (body[3] << 16) | BinaryPrimitives.ReadUInt16LittleEndian(body[4..]);

    /// <summary>The number of arguments in a body of at least <see cref="HeaderBytes"/>.</summary>
    public static uint ArgumentCountOf(ReadOnlySpan<byte> body) => BinaryPrimitives.ReadUInt32LittleEndian(body[6..]);

    /// <summary>Whether bytes start with a valid header. Unlike <see cref="TryRead"/>, it doesn't go through the arguments.</summary>
    public static bool HasHeader(ReadOnlySpan<byte> source) => source.Length >= HeaderBytes && source[2] == 0
        && BinaryPrimitives.ReadUInt32LittleEndian(source[6..]) is var arguments and <= MaxArguments
        && KeyCountOf(source) is var keys and > 0 && keys <= arguments;

    /// <summary>Reads a body that was validated before, in constant time.</summary>
    public static CallBody Read(ReadOnlySpan<byte> source) => new(source);

    /// <summary>Reads exactly one body; false when the bytes are none.</summary>
    public static bool TryRead(ReadOnlySpan<byte> source, out CallBody body)
    {
        body = default;
        if (!HasHeader(source))
        {
            return false;
        }

        uint arguments = BinaryPrimitives.ReadUInt32LittleEndian(source[6..]);
        var reader = new ByteReader(source[HeaderBytes..]);
        for (uint i = 0; i < arguments; i++)
        {
            reader.Bytes(reader.Varint());
        }

        bool whole = !reader.Failed && reader.IsAtEnd;
        body = whole ? new CallBody(source) : default;
        return whole;
    }
}

/// <summary>Gives the arguments of a call that was read, one after another.</summary>
public ref struct ArgumentReader
{
    private ByteReader _reader;

    internal ArgumentReader(ReadOnlySpan<byte> arguments, int count)
    {
        _reader = new ByteReader(arguments);
        Left = count;
    }

    /// <summary>How many are left.</summary>
    public int Left { get; private set; }

    /// <summary>The next one, of which there must be one <see cref="Left"/>.</summary>
    public ReadOnlySpan<byte> Next()
    {
        Invariant.Require(Left-- > 0, "a function reads as many arguments as there are");
        return _reader.Bytes(_reader.Varint());
    }
}

/// <summary>Writes a <see cref="CallBody"/> into a span that has <see cref="SizeOf"/> bytes for each argument behind its header.</summary>
public ref struct CallBodyWriter
{
    private ByteWriter _writer;

    /// <summary>Begins a body.</summary>
    public CallBodyWriter(Span<byte> output, Function function, int keys, int arguments)
    {
        Invariant.Require(keys is > 0 and <= CallBody.MaxArguments && keys <= arguments, "a call has a key");
        BinaryPrimitives.WriteUInt16LittleEndian(output, (ushort)function);
        (output[2], output[3]) = (0, (byte)(keys >> 16));
        BinaryPrimitives.WriteUInt16LittleEndian(output[4..], (ushort)keys);
        BinaryPrimitives.WriteUInt32LittleEndian(output[6..], (uint)arguments);
        _writer = new ByteWriter(output[CallBody.HeaderBytes..]);
    }

    /// <summary>The bytes of the body so far.</summary>
    public readonly int Written => CallBody.HeaderBytes + _writer.Written;

    /// <summary>The bytes that an argument takes.</summary>
    public static int SizeOf(ReadOnlySpan<byte> argument) => ByteWriter.SizeOfVarint((uint)argument.Length) + argument.Length;

    /// <summary>Writes the next argument; keys come first.</summary>
    public void Add(ReadOnlySpan<byte> argument)
    {
        _writer.Varint((uint)argument.Length);
        _writer.Bytes(argument);
    }
}
