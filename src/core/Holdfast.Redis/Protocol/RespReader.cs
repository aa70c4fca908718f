using System.Runtime.CompilerServices;

namespace Holdfast.Redis;

/// <summary>
/// Reads the tokens of replies that are complete in memory, such as the node's own. It keeps no state besides its position.
/// Input from a connection needs <see cref="RespStreamParser"/>, which resumes after partial input and limits nesting.
/// </summary>
public ref struct RespReader(ReadOnlySpan<byte> replies)
{
    /// <summary>The bytes that have not been read.</summary>
    public ReadOnlySpan<byte> Remaining { get; private set; } = replies;

    /// <exception cref="InvalidDataException">The input is malformed or truncated.</exception>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public RespToken Read()
    {
        ReadOnlySpan<byte> input = Remaining;
        int feed = RespToken.FindLineFeed(input);
        int end = feed > 0 && input[feed - 1] == '\r' ? feed - 1 : input.IndexOf("\r\n"u8);
        RespToken token = end >= 0 ? RespToken.FromLine(input[..end]) : throw Truncated();
        input = input[(end + 2)..];
        if (token.HasBody)
        {
            if (input.Length - 2 < token.Length)
            {
                throw Truncated();
            }

            token = new RespToken(token.Type, token.Length, input[..token.Length]);
            input = input[token.Length..] is [(byte)'\r', (byte)'\n', .. var rest] ? rest : throw RespToken.BodyTooLong();
        }

        Remaining = input;
        return token;
    }

    /// <summary>Skips one value with everything nested in it.</summary>
    /// <inheritdoc cref="Read"/>
    public void Skip()
    {
        for (long pending = 1; pending > 0; pending--)
        {
            pending += Read().ChildCount;
        }
    }

    private static InvalidDataException Truncated() => new("the Redis protocol reply is truncated");
}
