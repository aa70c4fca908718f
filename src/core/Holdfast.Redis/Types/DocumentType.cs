using System.Buffers;
using System.Runtime.InteropServices;
using System.Text.Json;
using Holdfast.Api;
using Holdfast.Json;
using Holdfast.Primitives;

namespace Holdfast.Redis;

/// <summary>JSON documents. Every encoding holds a document's text, and not its items.</summary>
public sealed class DocumentType() : CollectionType(KeyType.Json, FeatureLevels.Documents)
{
    // The name ReJSON-RL, and version 3 of its encoding.
    private const ulong ModuleId = 0x45E25238DF912C03;

    // Version 4, of Redis 8.8 and later. It is only read, since every version of Redis loads version 3.
    private const ulong CborModuleId = ModuleId + 1;
    private const ulong StringCode = 5;
    private const ulong EndCode = 0;

    /// <inheritdoc cref="JsonCall.TrialMarker"/>
    public static ReadOnlySpan<byte> TrialMarker => JsonCall.TrialMarker;

    public override ReadOnlySpan<byte> WrongTypeText => "the key holds a JSON document; read it with JSON.GET"u8;

    public override IEnumerable<(KeyEvent Number, string Name)> Events => JsonCommand.All
        .Where(static command => command.Event != KeyEvent.None).Select(static command => (command.Event, command.Function.Row().Name));

    /// <summary>Adds the next part of a long document to the log of its earlier parts.</summary>
    public static void AppendPart(ReadOnlySpan<byte> part, ArrayBufferWriter<byte> log) =>
        log.Write(part[(log.WrittenCount == 0 ? 0 : sizeof(KeyType))..]);

    /// <summary>The text of a document, from the log of all its parts.</summary>
    /// <exception cref="FormatException">The items don't form a document.</exception>
    public static byte[] TextOf(ReadOnlySpan<byte> log) => DocumentLog.ReadText(log);

    public override void ReadJson(ref Utf8JsonReader reader, long from, bool isBase64, IBufferWriter<byte> log)
    {
        using JsonDocument form = JsonDocument.ParseValue(ref reader);
        if (form.RootElement.ValueKind != JsonValueKind.Array || form.RootElement.GetArrayLength() != 1 || from > 0 || isBase64)
        {
            throw new FormatException($"\"{Name}\" must be an array with one document, and has no \"from\" or \"encoding\"");
        }

        DocumentLog.Write(JsonMarshal.GetRawUtf8Value(form.RootElement[0]), log);
    }

    // A step within a split document has no path, so the caller must copy the whole text.
    public override bool TryAddCommands(in EditItem edit, CommandSequence commands) => edit.Step switch
    {
        EditStep.Take => edit.Name.IsEmpty && commands.Delete(),
        EditStep.Put => ItemLayout.WholeTextOf(edit.Name, edit.Value) is [_, ..] text && commands.Add("JSON.SET", "$", text.ToArray()),
        _ => false,
    };

    internal override RdbType RdbTypeOf(bool isNewer) => RdbType.Module;

    internal override RdbPartWriter BeginRdb(RdbType type, in PageItem first, IBufferWriter<byte> output)
    {
        RdbValueWriter.WriteLength(ModuleId, output);
        var log = new ArrayBufferWriter<byte>();
        return (in part, target) =>
        {
            bool isWhole = part.Next == 0 && log.WrittenCount == 0;
            if (!isWhole)
            {
                AppendPart(part.Value, log);
            }

            if (part.Next == 0)
            {
                byte[] text = DocumentLog.ReadText(isWhole ? part.Value : log.WrittenSpan, MeteredWriter.MeterOf(target));
                RdbValueWriter.WriteLength(StringCode, target);
                RdbValueWriter.WriteString(text, target);
                RdbValueWriter.WriteLength(EndCode, target);
            }
        };
    }

    internal override RdbContent? ReadModule(ulong id, ref RdbReader reader, int maxBytes)
    {
        if (id is not (ModuleId or CborModuleId))
        {
            return null;
        }

        RdbContent content = new RdbContent(Number, maxBytes, reader.Meter).Begin();
        bool hasText = reader.Length() == StringCode;
        ReadOnlySpan<byte> text = hasText ? reader.String() : default;
        if (!hasText || reader.Length() != EndCode)
        {
            content.Problem = "it is not stored as one string";
        }
        else if (!reader.Failed && id == CborModuleId)
        {
            content.AddCborDocument(text);
        }
        else if (!reader.Failed)
        {
            content.AddDocument(text);
        }

        return content;
    }

    // In an array, as JSON.GET returns it for the path $.
    protected override bool WriteJsonValue(Utf8JsonWriter writer, ReadOnlySpan<byte> log)
    {
        writer.WriteStartArray();
        writer.WriteRawValue(DocumentLog.ReadText(log), skipInputValidation: true);
        writer.WriteEndArray();
        return true;
    }
}
