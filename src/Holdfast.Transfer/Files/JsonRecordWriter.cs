using System.Buffers;
using System.Text.Json;
using Holdfast.Api;
using Holdfast.Client;
using Holdfast.Transfer.Formatting;

namespace Holdfast.Transfer.Files;

/// <summary>Writes JSON Lines, which can represent every key.</summary>
internal sealed class JsonRecordWriter(TimeProvider clock) : IRecordWriter
{
    private readonly Utf8JsonWriter _writer = new(Stream.Null, JsonOutput.Readable);

    public void Begin(IBufferWriter<byte> output)
    {
    }

    public void Write(IBufferWriter<byte> output, ListItem item)
    {
        if (item.Type == KeyType.String)
        {
            RecordJson.Write(output, _writer, item.Key, item.Value, item.TimeToLive);
        }
        else
        {
            // It must not expire before its last part has come.
            CollectionFormat.Write(
                output, _writer, item.Key, item.Value, item.From, item.Next == 0 ? item.TimeToLive : null,
                clock.GetUtcNow().ToUnixTimeMilliseconds());
        }
    }

    public void End(IBufferWriter<byte> output)
    {
    }

    public void Dispose() => _writer.Dispose();
}
