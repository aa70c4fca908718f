using System.Buffers;
using System.Text;
using System.Text.Json;
using System.Text.Unicode;
using Holdfast.Api;
using Holdfast.Client;
using Holdfast.Redis;
using Holdfast.Transfer.Files;
using Holdfast.Transfer.Formatting;

namespace Holdfast.Cli.Output;

/// <summary>A collection or a joined document as one JSON object, which is produced page by page.</summary>
internal sealed class CollectionJson : IDisposable
{
    private readonly ArrayBufferWriter<byte> _buffer = new();
    private readonly Utf8JsonWriter _json;
    private readonly bool _isDocument;

    public CollectionJson(ListItem firstPage)
    {
        _isDocument = firstPage.Type == KeyType.Json;
        _json = new Utf8JsonWriter(_buffer, JsonOutput.Readable);
        _json.WriteStartObject();
        if (!JsonOutput.WriteBytes(_json, "key", firstPage.Key))
        {
            _json.WriteString("key_encoding", "base64");
        }

        _json.WriteString("type", firstPage.Type.Name());
        if (!_isDocument)
        {
            _json.WriteNumber("elements", firstPage.Elements);
        }

        _json.WriteNumber("revision", firstPage.Revision.Value);
        JsonText.WriteTimeToLive(_json, firstPage.TimeToLive);
        _json.WritePropertyName("value");
        if (!_isDocument)
        {
            _json.WriteStartArray();
        }
    }

    /// <summary>The text up to the end of a page.</summary>
    public string Continue(ListItem page)
    {
        if (_isDocument)
        {
            _json.WriteRawValue(ListedDocuments.TextOf(page), skipInputValidation: true);
            return Take();
        }

        CollectionType type = page.Type.Collection();
        if (type is not (ElementType or { Number: KeyType.Stream }))
        {
            WriteForm(_json, page);
            return Take();
        }

        for (var reader = new EditReader(page.Value); reader.TryRead(out EditItem step);)
        {
            if (type is not ElementType elements)
            {
                WriteEntry(step);
            }
            else if (ElementType.IsElement(step))
            {
                WriteElement(elements, step);
            }
        }

        return Take();
    }

    /// <summary>Writes a page in the JSON form of its type, for a type that has no view of its own.</summary>
    public static void WriteForm(Utf8JsonWriter json, ListItem page)
    {
        json.WriteStartObject();
        page.Type.Collection().WriteJson(json, page.Value);
        json.WriteEndObject();
    }

    /// <summary>The rest of the text.</summary>
    public string End()
    {
        if (!_isDocument)
        {
            _json.WriteEndArray();
        }

        _json.WriteEndObject();
        return Take();
    }

    public void Dispose() => _json.Dispose();

    private string Take()
    {
        _json.Flush();
        string text = Encoding.UTF8.GetString(_buffer.WrittenSpan);
        _buffer.ResetWrittenCount();
        return text;
    }

    private void WriteElement(ElementType type, scoped in EditItem step)
    {
        if (!type.HasValues)
        {
            WriteBytes(ElementType.ElementOf(step));
            return;
        }

        _json.WriteStartObject();
        _json.WritePropertyName(type.HasScores ? "member" : "field");
        WriteBytes(step.Name);
        _json.WritePropertyName(type.HasScores ? "score" : "value");
        if (type.HasScores)
        {
            JsonElements.WriteScore(_json, step.Value);
        }
        else
        {
            WriteBytes(step.Value);
        }

        _json.WriteEndObject();
    }

    private void WriteEntry(scoped in EditItem step)
    {
        if (StreamItem.TryRead(step, out StreamItem item) && item.Part == StreamPart.Entry)
        {
            _json.WriteStartObject();
            _json.WriteString("id", item.Id.ToString());
            _json.WriteStartArray("fields");
            for (var fields = new StreamFields(item.Fields); fields.TryRead(out ReadOnlySpan<byte> field);)
            {
                WriteBytes(field);
            }

            _json.WriteEndArray();
            _json.WriteEndObject();
        }
    }

    // Each string has its own encoding, because later pages are not known yet.
    private void WriteBytes(ReadOnlySpan<byte> bytes)
    {
        if (Utf8.IsValid(bytes))
        {
            _json.WriteStringValue(bytes);
            return;
        }

        _json.WriteStartObject();
        _json.WriteBase64String("base64", bytes);
        _json.WriteEndObject();
    }
}
