using System.Buffers;
using System.Runtime.InteropServices;
using System.Text.Json;
using Holdfast.Api;
using Holdfast.Json;
using Holdfast.Primitives;

namespace Holdfast.Redis;

/// <summary>JSON documents. Every encoding holds a document's text, and not its items.</summary>
internal sealed class DocumentType() : CollectionType(KeyType.Json, FeatureLevels.Documents, backupFormat: 6)
{
    // The name ReJSON-RL, and version 3 of its encoding.
    private const ulong ModuleId = 0x45E25238DF912C03;
    private const ulong StringCode = 5;
    private const ulong EndCode = 0;

    public override ReadOnlySpan<byte> WrongTypeText => "the key holds a JSON document; read it with JSON.GET"u8;

    public override IEnumerable<(KeyEvent Number, string Name)> Events => JsonCommand.All
        .Where(static command => command.Event != KeyEvent.None).Select(static command => (command.Event, command.Function.Row().Name));

    public override void ReadJson(ref Utf8JsonReader reader, long from, bool isBase64, IBufferWriter<byte> log)
    {
        using JsonDocument form = JsonDocument.ParseValue(ref reader);
        if (form.RootElement.ValueKind != JsonValueKind.Array || form.RootElement.GetArrayLength() != 1 || from > 0 || isBase64)
        {
            throw new FormatException($"\"{Name}\" must be an array with one document, and has no \"from\" or \"encoding\"");
        }

        DocumentLog.Write(JsonMarshal.GetRawUtf8Value(form.RootElement[0]), log);
    }

    public override bool TryAddCommands(in EditItem edit, CommandSequence commands) =>
        edit.Step == EditStep.Put && ItemLayout.WholeTextOf(edit.Name, edit.Value) is [_, ..] text
        && commands.Add("JSON.SET", "$", text.ToArray());

    internal override RdbType RdbTypeOf(bool hasFieldDeadlines) => RdbType.Module;

    internal override RdbPartWriter BeginRdb(RdbType type, in PageItem first, IBufferWriter<byte> output)
    {
        RdbValueWriter.WriteLength(ModuleId, output);
        var log = new ArrayBufferWriter<byte>();
        return (in part, target) =>
        {
            log.Write(part.Value[(log.WrittenCount == 0 ? 0 : sizeof(KeyType))..]);
            if (part.Next == 0)
            {
                RdbValueWriter.WriteLength(StringCode, target);
                RdbValueWriter.WriteString(DocumentLog.ReadText(log.WrittenSpan), target);
                RdbValueWriter.WriteLength(EndCode, target);
            }
        };
    }

    internal override RdbContent? ReadModule(ulong id, ref RdbReader reader, int maxBytes)
    {
        if (id != ModuleId)
        {
            return null;
        }

        RdbContent content = new RdbContent(Number, maxBytes).Begin();
        ReadOnlySpan<byte> text = reader.Length() == StringCode ? reader.String() : default;
        if (reader.Length() != EndCode || reader.Failed || !content.AddDocument(text))
        {
            reader.Fail();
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
