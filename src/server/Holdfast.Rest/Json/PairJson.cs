using System.Buffers;
using System.Text;
using System.Text.Json;
using System.Text.Unicode;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Rest.Json;

/// <summary>Writes pairs of key and value, as single answers and listings show them.</summary>
internal static class PairJson
{
    private const int LongestCharacter = 4;

    /// <summary>Writes one pair as an object.</summary>
    public static void Write(Utf8JsonWriter json, in PageItem item, ShownValue shown)
    {
        json.WriteStartObject();
        WriteKey(json, "key", "key_encoding", item.Key);
        if (item.Type != KeyType.String)
        {
            json.WriteString("type"u8, item.Type.Name());

            // The items of a document are a detail of its storage.
            if (item.Type != KeyType.Json)
            {
                json.WriteNumber("elements"u8, item.Elements);
            }
        }
        else if (shown == ShownValue.Beginning)
        {
            json.WriteNumber("size"u8, item.Value.Length + item.Omitted);
        }

        if (shown != ShownValue.None && item.Type == KeyType.String)
        {
            WriteValue(json, item.Omitted == 0 ? item.Value : WithoutCutCharacter(item.Value));
        }

        json.WriteNumber("revision"u8, item.Revision.Value);
        WriteTimeToLive(json, item.TimeToLiveMs);
        json.WriteEndObject();
    }

    /// <summary>Writes a folder of a listing as an object; what its keys begin with is the prefix that lists them.</summary>
    public static void WriteFolder(Utf8JsonWriter json, ReadOnlySpan<byte> name)
    {
        json.WriteStartObject();
        WriteKey(json, "prefix", "prefix_encoding", name);
        json.WriteEndObject();
    }

    /// <summary>Writes a key as text, or in base64 and then with a property that says so.</summary>
    public static void WriteKey(Utf8JsonWriter json, string name, string encodingName, ReadOnlySpan<byte> key)
    {
        if (Utf8.IsValid(key))
        {
            json.WriteString(name, key);
        }
        else
        {
            json.WriteBase64String(name, key);
            json.WriteString(encodingName, EncodedBytes.InBase64);
        }
    }

    /// <summary>Writes a value as text, or in base64, and its encoding.</summary>
    public static void WriteValue(Utf8JsonWriter json, ReadOnlySpan<byte> value)
    {
        if (Utf8.IsValid(value))
        {
            json.WriteString("value"u8, value);
            json.WriteString("encoding"u8, "utf8"u8);
        }
        else
        {
            json.WriteBase64String("value"u8, value);
            json.WriteString("encoding"u8, EncodedBytes.InBase64);
        }
    }

    /// <summary>The beginning of a text, without the first bytes of a character whose others are not there; what is no text stays as it is.</summary>
    private static ReadOnlySpan<byte> WithoutCutCharacter(ReadOnlySpan<byte> beginning)
    {
        for (int cut = 1; cut < LongestCharacter && cut <= beginning.Length; cut++)
        {
            if (Rune.DecodeFromUtf8(beginning[^cut..], out _, out _) == OperationStatus.NeedMoreData)
            {
                return Utf8.IsValid(beginning[..^cut]) ? beginning[..^cut] : beginning;
            }
        }

        return beginning;
    }

    /// <summary>Writes a revision; null when there is none.</summary>
    public static void WriteRevision(Utf8JsonWriter json, Revision revision)
    {
        if (revision == Revision.None)
        {
            json.WriteNull("revision"u8);
        }
        else
        {
            json.WriteNumber("revision"u8, revision.Value);
        }
    }

    /// <summary>Writes how long a key has to live; null when for ever.</summary>
    public static void WriteTimeToLive(Utf8JsonWriter json, ulong milliseconds)
    {
        if (milliseconds > 0)
        {
            json.WriteNumber("ttl"u8, milliseconds);
        }
        else
        {
            json.WriteNull("ttl"u8);
        }
    }
}
