using System.Globalization;
using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Transfer.Formatting;

/// <summary>Bytes as one line of text: UTF-8 as it is, except for what would break the line or the terminal.</summary>
internal static class PlainText
{
    /// <summary>Unsafe characters, backslashes and what is not UTF-8 are written as <c>\t \n \r \\ \xNN</c>.</summary>
    public static string Of(ReadOnlySpan<byte> bytes) => Of(bytes, keep: "");

    /// <summary>The same, except for the ASCII characters in <paramref name="keep"/>.</summary>
    public static string Of(ReadOnlySpan<byte> bytes, string keep)
    {
        var text = new StringBuilder(bytes.Length);
        while (!bytes.IsEmpty)
        {
            bool valid = Rune.DecodeFromUtf8(bytes, out Rune rune, out int length) == System.Buffers.OperationStatus.Done;
            if (valid && ((!SafeText.IsUnsafe(rune.Value) && rune.Value != '\\') || (rune.IsAscii && keep.Contains((char)rune.Value))))
            {
                text.Append(rune);
            }
            else
            {
                foreach (byte each in bytes[..length])
                {
                    text.Append(Escaped(each));
                }
            }

            bytes = bytes[length..];
        }

        return text.ToString();
    }

    /// <summary>What stands in the place of a value where a key holds no string.</summary>
    public static string Of(KeyType type, long elements) => string.Create(CultureInfo.InvariantCulture, $"({type.Name()} of {elements})");

    /// <summary>A name from a file, in quotes, and cut where it is too long for a message.</summary>
    public static string Quoted(string text)
    {
        const int Most = 40;
        return text.Length <= Most ? $"\"{Of(Encoding.UTF8.GetBytes(text))}\"" : $"\"{Of(Encoding.UTF8.GetBytes(text[..Most]))}…\"";
    }

    private static string Escaped(byte each) => each switch
    {
        (byte)'\t' => "\\t",
        (byte)'\n' => "\\n",
        (byte)'\r' => "\\r",
        (byte)'\\' => "\\\\",
        _ => string.Create(CultureInfo.InvariantCulture, $"\\x{each:x2}"),
    };
}
