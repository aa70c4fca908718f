using System.Buffers;
using System.Text.Json;
using Holdfast.Api;
using Holdfast.Redis;
using Holdfast.Transfer.Formatting;
using Holdfast.Transfer.Input;

namespace Holdfast.Transfer.Files;

/// <summary>
/// A key that holds no string, as an object with the JSON form of its type: <c>{"key":"k","list":["a","b"]}</c>. A long value has several
/// objects, of which those after the first say at which element they begin: <c>"from":5000</c>.
/// Programs that don't know this refuse it, since it has no <c>value</c>.
/// </summary>
internal static class CollectionFormat
{
    /// <summary>Writes a collection, or a part of it, and the end of its line.</summary>
    /// <param name="output">Where to.</param>
    /// <param name="writer">Writes JSON.</param>
    /// <param name="key">The key.</param>
    /// <param name="log">An <see cref="EditLog"/> that builds it.</param>
    /// <param name="from">The first element of the part.</param>
    /// <param name="timeToLive">How long it lives; null for ever, and of all parts but the last.</param>
    /// <param name="nowMs">The time from which the TTLs count.</param>
    public static void Write(
        IBufferWriter<byte> output, Utf8JsonWriter writer, ReadOnlySpan<byte> key, ReadOnlySpan<byte> log, long from, TimeSpan? timeToLive,
        long nowMs)
    {
        writer.Reset(output);
        writer.WriteStartObject();
        if (!JsonOutput.WriteBytes(writer, "key", key))
        {
            writer.WriteString("key_encoding", "base64");
        }

        bool isText = new EditReader(log).Type.Collection().WriteJson(writer, log);
        FieldTtlFormat.Write(writer, log, isText, nowMs);
        if (from > 0)
        {
            writer.WriteNumber("from", from);
        }

        RecordJson.End(output, writer, timeToLive, nowMs);
    }

    /// <summary>The <see cref="EditLog"/> that makes what an object says.</summary>
    /// <param name="type">What it is.</param>
    /// <param name="json">Its elements, as an array or object.</param>
    /// <param name="from">The first of them; zero when they are all, or the first part.</param>
    /// <param name="isBase64">Whether they are in base64.</param>
    /// <exception cref="FormatException">They are none; the message says why.</exception>
    public static byte[] Read(CollectionType type, ReadOnlySpan<byte> json, long from, bool isBase64)
    {
        var log = new ArrayBufferWriter<byte>();
        EditLog.Begin(type.Number, log);
        EditLog.Add(from == 0 ? new EditItem { Step = EditStep.Clear } : new EditItem { Step = EditStep.Resume, Index = from }, log);
        var reader = new Utf8JsonReader(json, JsonSource.Options);
        reader.Read();
        type.ReadJson(ref reader, from, isBase64, log);
        return log.WrittenSpan.ToArray();
    }
}
