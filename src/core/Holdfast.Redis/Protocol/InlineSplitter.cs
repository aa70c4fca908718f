using System.Buffers;

namespace Holdfast.Redis;

/// <summary>Why a line could not be split.</summary>
public enum InlineError : byte
{
    None,
    UnclosedQuote,
    TextAfterQuote,
    NoBreakSpace,
}

/// <summary>
/// Splits an inline command into arguments as Redis and redis-cli do: by white space, with "double quotes" (in which backslashes
/// escape) and 'single quotes'.
/// </summary>
/// <param name="line">The line, without its line ending.</param>
/// <param name="output">Receives the arguments. It must be as long as the line.</param>
/// <param name="isTextFile">
/// Whether the line is from a file that a person wrote. Then a zero byte doesn't end the line as it does in Redis, every kind of
/// white space separates arguments, and a no-break space outside quotes is an error.
/// </param>
public ref struct InlineSplitter(ReadOnlySpan<byte> line, Span<byte> output, bool isTextFile = false)
{
    private const int End = -1;

    private readonly ReadOnlySpan<byte> _line = !isTextFile && line.IndexOf((byte)0) is >= 0 and var zero ? line[..zero] : line;
    private readonly Span<byte> _output = output;
    private int _position;
    private int _written;

    /// <summary>Why <see cref="TryNext"/> stopped before the end of the line.</summary>
    public InlineError Error { get; private set; }

    private readonly int Current => _position < _line.Length ? _line[_position] : End;

    private readonly bool IsAtSeparator => Current is End or ' ' or '\n' or '\r' or '\t' || (isTextFile && IsSpace(Current));

    /// <summary>Takes the next argument and gives its position in the output; false at the end of the line or at an error.</summary>
    public bool TryNext(out int offset, out int length)
    {
        while (IsSpace(Current))
        {
            _position++;
        }

        (offset, length) = (_written, 0);
        if (Current == End || Error != InlineError.None)
        {
            return false;
        }

        Error = TakeArgument();
        length = _written - offset;
        return Error == InlineError.None;
    }

    private static bool IsSpace(int b) => b is ' ' or (>= '\t' and <= '\r');

    private InlineError TakeArgument()
    {
        while (!IsAtSeparator)
        {
            byte b = _line[_position++];
            if (b is (byte)'"' or (byte)'\'')
            {
                return TakeQuoted(b);
            }

            if (isTextFile && b == 0xC2 && Current == 0xA0)
            {
                return InlineError.NoBreakSpace;
            }

            _output[_written++] = b;
        }

        return InlineError.None;
    }

    private InlineError TakeQuoted(byte quote)
    {
        while (Current != End)
        {
            byte b = _line[_position++];
            if (b == quote)
            {
                return Current == End || IsSpace(Current) ? InlineError.None : InlineError.TextAfterQuote;
            }

            _output[_written++] = b != '\\' ? b : quote == '"' ? TakeEscape() : TakeQuoteEscape();
        }

        return InlineError.UnclosedQuote;
    }

    /// <summary>In single quotes only a single quote can be escaped.</summary>
    private byte TakeQuoteEscape() => Current == '\'' ? _line[_position++] : (byte)'\\';

    private byte TakeEscape()
    {
        Span<byte> value = stackalloc byte[1];
        if (Current == 'x' && _line.Length - _position > 2 &&
            Convert.FromHexString(_line.Slice(_position + 1, 2), value, out _, out _) == OperationStatus.Done)
        {
            _position += 3;
            return value[0];
        }

        if (Current == End)
        {
            return (byte)'\\';
        }

        byte escaped = _line[_position++];
        return escaped switch
        {
            (byte)'n' => (byte)'\n',
            (byte)'r' => (byte)'\r',
            (byte)'t' => (byte)'\t',
            (byte)'b' => (byte)'\b',
            (byte)'a' => (byte)'\a',
            _ => escaped,
        };
    }
}
