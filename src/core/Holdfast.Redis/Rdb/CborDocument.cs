using System.Buffers;
using System.Buffers.Binary;
using System.Formats.Cbor;
using System.Text.Encodings.Web;
using System.Text.Json;

namespace Holdfast.Redis;

/// <summary>
/// Converts a document of Redis 8.8 or later to JSON text. It is stored as CBOR (RFC 8949), in which an array of numbers is a typed array
/// (RFC 8746).
/// </summary>
internal static class CborDocument
{
    private const int MaxTextBytes = 1 << 30;

    // The reader's default of 64 levels is less than a document may have. The JSON writer and parser limit the depth.
    private static readonly CborReaderOptions ReaderOptions = new() { ConformanceMode = CborConformanceMode.Lax, MaxDepth = int.MaxValue };

    /// <summary>The tags of the little-endian typed arrays. The last one is private to RedisJSON.</summary>
    private enum ArrayTag : ulong
    {
        UInt8 = 64,
        UInt16 = 69,
        UInt32 = 70,
        UInt64 = 71,
        Int8 = 72,
        Int16 = 77,
        Int32 = 78,
        Int64 = 79,
        Half = 84,
        Single = 85,
        Double = 86,
        BFloat16 = 0x10000,
    }

    /// <summary>Returns the text; null if it exceeds a size.</summary>
    /// <exception cref="FormatException">The bytes are not such a document.</exception>
    public static ArrayBufferWriter<byte>? ToJson(ReadOnlySpan<byte> cbor, int maxBytes, Action<long>? meter)
    {
        var text = new ArrayBufferWriter<byte>();
        var reader = new CborReader(cbor.ToArray(), ReaderOptions);
        using var writer = new Utf8JsonWriter(
            meter is null ? text : new MeteredWriter(text, meter),
            new JsonWriterOptions { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping });
        maxBytes = Math.Min(maxBytes, MaxTextBytes);
        try
        {
            var isMap = new Stack<bool>();
            do
            {
                if (isMap.TryPeek(out bool hasName) && hasName && reader.PeekState() != CborReaderState.EndMap)
                {
                    writer.WritePropertyName(reader.ReadTextString());
                }

                CopyToken(reader, writer, isMap, maxBytes);
                if (writer.BytesCommitted + writer.BytesPending > maxBytes)
                {
                    return null;
                }
            }
            while (isMap.Count > 0);
        }
        catch (Exception failure) when (failure is CborContentException or InvalidOperationException or OverflowException
            or ArgumentException)
        {
            throw new FormatException($"its CBOR can't be converted to JSON: {failure.Message}", failure);
        }

        writer.Flush();
        return reader.BytesRemaining == 0 ? text : throw new FormatException("other data follows its CBOR");
    }

    private static void CopyToken(CborReader reader, Utf8JsonWriter writer, Stack<bool> isMap, int maxBytes)
    {
        switch (reader.PeekState())
        {
            case CborReaderState.StartMap:
                reader.ReadStartMap();
                writer.WriteStartObject();
                isMap.Push(true);
                break;
            case CborReaderState.StartArray:
                reader.ReadStartArray();
                writer.WriteStartArray();
                isMap.Push(false);
                break;
            case CborReaderState.EndMap:
                reader.ReadEndMap();
                writer.WriteEndObject();
                isMap.Pop();
                break;
            case CborReaderState.EndArray:
                reader.ReadEndArray();
                writer.WriteEndArray();
                isMap.Pop();
                break;
            case CborReaderState.TextString or CborReaderState.StartIndefiniteLengthTextString:
                writer.WriteStringValue(reader.ReadTextString());
                break;
            case CborReaderState.UnsignedInteger:
                writer.WriteNumberValue(reader.ReadUInt64());
                break;
            case CborReaderState.NegativeInteger:
                writer.WriteNumberValue(reader.ReadInt64());
                break;
            case CborReaderState.HalfPrecisionFloat or CborReaderState.SinglePrecisionFloat or CborReaderState.DoublePrecisionFloat:
                // CBOR narrows a double if that loses nothing.
                WriteFloat(writer, reader.ReadDouble(), FloatType.FP64);
                break;
            case CborReaderState.Boolean:
                writer.WriteBooleanValue(reader.ReadBoolean());
                break;
            case CborReaderState.Null:
                reader.ReadNull();
                writer.WriteNullValue();
                break;
            case CborReaderState.Tag:
                CopyTypedArray((ArrayTag)reader.ReadTag(), reader.ReadByteString(), writer, maxBytes);
                break;
            default:
                throw new FormatException($"its CBOR has an item that JSON lacks: {reader.PeekState()}");
        }
    }

    private static void CopyTypedArray(ArrayTag tag, ReadOnlySpan<byte> bytes, Utf8JsonWriter writer, int maxBytes)
    {
        int size = tag switch
        {
            ArrayTag.UInt8 or ArrayTag.Int8 => 1,
            ArrayTag.UInt16 or ArrayTag.Int16 or ArrayTag.Half or ArrayTag.BFloat16 => 2,
            ArrayTag.UInt32 or ArrayTag.Int32 or ArrayTag.Single => 4,
            ArrayTag.UInt64 or ArrayTag.Int64 or ArrayTag.Double => 8,
            _ => throw new FormatException($"its CBOR has the unknown tag {(ulong)tag}"),
        };
        if (bytes.Length % size != 0)
        {
            throw new FormatException("its CBOR has a typed array that ends within an element");
        }

        writer.WriteStartArray();
        Span<byte> widened = stackalloc byte[sizeof(ulong)];
        for (; !bytes.IsEmpty && writer.BytesCommitted <= maxBytes; bytes = bytes[size..])
        {
            bytes[..size].CopyTo(widened);
            WriteElement(writer, tag, BinaryPrimitives.ReadUInt64LittleEndian(widened), unusedBits: 64 - (8 * size));
        }

        writer.WriteEndArray();
    }

    private static void WriteElement(Utf8JsonWriter writer, ArrayTag tag, ulong bits, int unusedBits)
    {
        switch (tag)
        {
            case <= ArrayTag.UInt64:
                writer.WriteNumberValue(bits << unusedBits >> unusedBits);
                break;
            case <= ArrayTag.Int64:
                writer.WriteNumberValue((long)bits << unusedBits >> unusedBits);
                break;
            case ArrayTag.Half:
                WriteFloat(writer, (double)BitConverter.UInt16BitsToHalf((ushort)bits), FloatType.FP16);
                break;
            case ArrayTag.BFloat16:
                WriteFloat(writer, NarrowFloats.FromBFloat16((ushort)bits), FloatType.BF16);
                break;
            case ArrayTag.Single:
                WriteFloat(writer, BitConverter.UInt32BitsToSingle((uint)bits), FloatType.FP32);
                break;
            default:
                WriteFloat(writer, BitConverter.UInt64BitsToDouble(bits), FloatType.FP64);
                break;
        }
    }

    private static void WriteFloat(Utf8JsonWriter writer, double number, FloatType type) =>
        writer.WriteRawValue(NarrowFloats.TextOf(number, type), skipInputValidation: true);
}
