using System.Buffers;
using System.Text;
using System.Text.Json;
using System.Text.Unicode;
using Holdfast.Api;
using Holdfast.Client;
using Holdfast.Transfer.Formatting;

namespace Holdfast.Transfer.Files;

/// <summary>Writes the JSON that <c>consul kv import</c> reads. Consul supports only text keys that never expire.</summary>
internal sealed class ConsulRecordWriter : IRecordWriter
{
    private readonly Utf8JsonWriter _writer = new(Stream.Null, JsonOutput.Readable);
    private bool _hasOne;

    public void Begin(IBufferWriter<byte> output) => output.Write("["u8);

    public void Write(IBufferWriter<byte> output, ListItem item)
    {
        string? problem = item.Type != KeyType.String ? $"holds a {item.Type.Name()}"
            : !Utf8.IsValid(item.Key) ? "is not UTF-8 text"
            : item.TimeToLive is not null ? "expires"
            : null;
        if (problem is not null)
        {
            throw new TransferException(
                $"the key {PlainText.Quoted(Encoding.UTF8.GetString(item.Key))} {problem}, which Consul does not support: select other "
                + $"keys with --prefix, or export to .jsonl");
        }

        output.Write(_hasOne ? ",\n"u8 : "\n"u8);
        _hasOne = true;
        _writer.Reset(output);
        _writer.WriteStartObject();
        _writer.WriteString("key"u8, item.Key);
        _writer.WriteNumber("flags"u8, 0);
        _writer.WriteBase64String("value"u8, item.Value);
        _writer.WriteEndObject();
        _writer.Flush();
    }

    public void End(IBufferWriter<byte> output) => output.Write(_hasOne ? "\n]\n"u8 : "]\n"u8);

    public void Dispose() => _writer.Dispose();
}
