using System.Runtime.CompilerServices;

namespace Holdfast.Redis;

/// <summary>
/// Reads the tokens of replies from input that arrives in chunks of any size. Every chunk is consumed completely, so parsing takes
/// linear time. A bulk string that spans chunks is returned in parts and never copied; only an incomplete line is buffered.
/// Not thread-safe, and unusable after an exception.
/// </summary>
public sealed class RespStreamParser
{
    /// <summary>The deepest nesting of aggregates, which lets callers process a reply recursively.</summary>
    public const int MaxDepth = 128;

    /// <summary>The longest line, such as an error message. Bulk strings are not lines.</summary>
    public const int MaxLineBytes = 128 * 1024;

    private readonly long[] _childrenLeft = new long[MaxDepth];
    private byte[] _line = new byte[64];
    private int _lineBytes;
    private RespType _bodyType;
    private int _bodyLength;

    /// <summary>The unread bytes of the current bulk string, including its line ending.</summary>
    private long _bodyLeft;

    /// <summary>The number of aggregates that are still open after the last token.</summary>
    public int Depth { get; private set; }

    /// <summary>Whether the last token completed a reply.</summary>
    public bool IsReplyComplete => Depth == 0 && _bodyLeft == 0;

    /// <summary>
    /// Takes the next token from the front of <paramref name="input"/>, or consumes all input and returns false.
    /// The token is valid until the next call.
    /// </summary>
    /// <exception cref="InvalidDataException">The input is malformed or exceeds a limit.</exception>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool TryRead(scoped ref ReadOnlySpan<byte> input, out RespToken token)
    {
        // The common case: a token that is complete in this chunk.
        ReadOnlySpan<byte> chunk = input;
        int feed = _bodyLeft == 0 && _lineBytes == 0 ? RespToken.FindLineFeed(chunk) : -1;
        if (feed is > 0 and <= MaxLineBytes && chunk[feed - 1] == '\r')
        {
            RespToken header = RespToken.FromLine(chunk[..(feed - 1)]);
            chunk = chunk[(feed + 1)..];
            if (!header.HasBody)
            {
                Track(header.ChildCount);
                input = chunk;
                token = header;
                return true;
            }

            int length = header.Length;
            if (length <= chunk.Length - 2 && chunk[length] == '\r' && chunk[length + 1] == '\n')
            {
                Track(children: 0);
                input = chunk[(length + 2)..];
                token = new RespToken(header.Type, length, chunk[..length]);
                return true;
            }
        }

        return TryReadAcrossChunks(ref input, out token);
    }

    private bool TryReadAcrossChunks(scoped ref ReadOnlySpan<byte> input, out RespToken token)
    {
        token = default;
        if (input.IsEmpty)
        {
            return false;
        }

        if (_bodyLeft == 0)
        {
            if (!TryReadLine(ref input, out ReadOnlySpan<byte> line))
            {
                return false;
            }

            token = RespToken.FromLine(line);
            if (!token.HasBody)
            {
                Track(token.ChildCount);
                return true;
            }

            (_bodyType, _bodyLength, _bodyLeft) = (token.Type, token.Length, token.Length + 2L);
        }

        token = ReadBody(ref input);
        return true;
    }

    private RespToken ReadBody(scoped ref ReadOnlySpan<byte> input)
    {
        ReadOnlySpan<byte> part = input[..(int)Math.Clamp(_bodyLeft - 2, 0, input.Length)];
        input = input[part.Length..];
        for (_bodyLeft -= part.Length; _bodyLeft > 0 && !input.IsEmpty; _bodyLeft--)
        {
            input = input[0] == (_bodyLeft == 2 ? '\r' : '\n') ? input[1..] : throw RespToken.BodyTooLong();
        }

        if (_bodyLeft == 0)
        {
            Track(children: 0);
        }

        return new RespToken(_bodyType, _bodyLength, part, isPartial: _bodyLeft > 0);
    }

    private bool TryReadLine(scoped ref ReadOnlySpan<byte> input, out ReadOnlySpan<byte> line)
    {
        int end = input.IndexOf((byte)'\n');
        line = end < 0 ? input : input[..end];
        input = end < 0 ? [] : input[(end + 1)..];
        if (line.Length > MaxLineBytes - _lineBytes)
        {
            throw new InvalidDataException("the received data is not a valid Redis protocol reply");
        }

        if (end < 0 || _lineBytes > 0)
        {
            int length = _lineBytes + line.Length;
            if (_line.Length < length)
            {
                Array.Resize(ref _line, Math.Max(length, _line.Length * 2));
            }

            line.CopyTo(_line.AsSpan(_lineBytes));
            line = _line.AsSpan(0, length);
            _lineBytes = end < 0 ? length : 0;
        }

        line = line is [.. var text, (byte)'\r'] ? text : line;
        return end >= 0;
    }

    /// <summary>Opens an aggregate, or counts a finished value and closes the aggregates that it completes.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private void Track(long children)
    {
        if (children == 0)
        {
            while (Depth > 0 && --_childrenLeft[Depth - 1] == 0)
            {
                Depth--;
            }
        }
        else if (Depth < MaxDepth)
        {
            _childrenLeft[Depth++] = children;
        }
        else
        {
            throw NestedTooDeeply();
        }
    }

    private static InvalidDataException NestedTooDeeply() => new($"the Redis protocol reply is nested deeper than {MaxDepth} levels");
}
