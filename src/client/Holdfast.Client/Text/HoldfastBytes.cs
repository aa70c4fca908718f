using System.Text;

namespace Holdfast.Client;

/// <summary>
/// A key, a value or a prefix as its caller has it: text, which becomes UTF-8, a literal such as <c>"greeting"u8</c>, an array, or memory.
/// Each converts by itself. Arrays and memory are not copied, and must not change before the call is over.
/// </summary>
public readonly struct HoldfastBytes
{
    /// <summary>Refuses what has no UTF-8, half a surrogate pair: replaced, different texts would be one key.</summary>
    private static readonly UTF8Encoding Utf8 = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    private HoldfastBytes(ReadOnlyMemory<byte> memory) => Memory = memory;

    /// <summary>The bytes.</summary>
    public ReadOnlyMemory<byte> Memory { get; }

    /// <summary>Text in UTF-8.</summary>
    /// <exception cref="EncoderFallbackException">The text holds half a surrogate pair.</exception>
    public static implicit operator HoldfastBytes(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        return new HoldfastBytes(Utf8.GetBytes(text));
    }

    /// <summary>An array.</summary>
    public static implicit operator HoldfastBytes(byte[] bytes)
    {
        ArgumentNullException.ThrowIfNull(bytes);
        return new HoldfastBytes(bytes);
    }

    /// <summary>Memory.</summary>
    public static implicit operator HoldfastBytes(ReadOnlyMemory<byte> memory) => new(memory);

    /// <summary>A copy of what a span holds, such as a <c>u8</c> literal.</summary>
    public static implicit operator HoldfastBytes(ReadOnlySpan<byte> span) => new(span.ToArray());

    /// <summary>The text that the bytes are.</summary>
    /// <exception cref="FormatException">They are not UTF-8.</exception>
    internal static string ToText(ReadOnlySpan<byte> bytes)
    {
        try
        {
            return Utf8.GetString(bytes);
        }
        catch (DecoderFallbackException exception)
        {
            throw new FormatException("the value is not UTF-8 text; read it as bytes", exception);
        }
    }
}
