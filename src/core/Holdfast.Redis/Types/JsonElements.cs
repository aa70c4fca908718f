using System.Buffers;
using System.Buffers.Binary;
using System.Buffers.Text;
using System.Globalization;
using System.Text.Json;

namespace Holdfast.Redis;

/// <summary>Reads and writes the strings and scores in the JSON forms of values. Throws <see cref="FormatException"/>.</summary>
public static class JsonElements
{
    public const string NotUtf8 = "the text is not UTF-8; save the file as UTF-8, or give its encoding, such as --encoding windows-1252";

    /// <summary>The bytes of the string, name, number or boolean at the reader.</summary>
    public static byte[] ReadBytes(ref Utf8JsonReader reader, bool isBase64)
    {
        if (reader.TokenType is not (JsonTokenType.String or JsonTokenType.PropertyName))
        {
            return reader.TokenType is JsonTokenType.Number or JsonTokenType.True or JsonTokenType.False
                ? reader.ValueSpan.ToArray()
                : throw new FormatException("an element is not a string or a number");
        }

        byte[] text = new byte[reader.ValueSpan.Length];
        try
        {
            text = text[..reader.CopyString(text)];
        }
        catch (InvalidOperationException invalid)
        {
            throw new FormatException(NotUtf8, invalid);
        }

        if (!isBase64)
        {
            return text;
        }

        byte[] bytes = new byte[Base64.GetMaxDecodedFromUtf8Length(text.Length)];
        return Base64.DecodeFromUtf8(text, bytes, out _, out int written) == OperationStatus.Done
            ? bytes[..written]
            : throw new FormatException("an element is not base64");
    }

    /// <summary>Writes the score of a step as a number, or as a string if it is infinite.</summary>
    public static void WriteScore(Utf8JsonWriter writer, ReadOnlySpan<byte> value)
    {
        if (BinaryPrimitives.ReadDoubleLittleEndian(value) is var score && double.IsFinite(score))
        {
            writer.WriteNumberValue(score);
        }
        else
        {
            writer.WriteStringValue(SortedSetType.ScoreOf(value));
        }
    }

    internal static void WriteBytes(Utf8JsonWriter writer, ReadOnlySpan<byte> bytes, bool isText)
    {
        if (isText)
        {
            writer.WriteStringValue(bytes);
        }
        else
        {
            writer.WriteBase64StringValue(bytes);
        }
    }

    internal static byte[] ReadScore(ref Utf8JsonReader reader)
    {
        double score = reader.TokenType switch
        {
            JsonTokenType.Number => reader.GetDouble(),
            JsonTokenType.String when reader.ValueTextEquals("inf"u8) => double.PositiveInfinity,
            JsonTokenType.String when reader.ValueTextEquals("-inf"u8) => double.NegativeInfinity,
            JsonTokenType.String when double.TryParse(reader.GetString(), NumberStyles.Float, CultureInfo.InvariantCulture, out double n)
                && !double.IsNaN(n) => n,
            _ => throw new FormatException("a score is not a number"),
        };
        byte[] bytes = new byte[sizeof(double)];
        BinaryPrimitives.WriteDoubleLittleEndian(bytes, score);
        return bytes;
    }
}
