using System.Buffers;
using System.Text;
using System.Text.Json;
using Holdfast.Api;
using Holdfast.Client;
using Holdfast.Transfer.Formatting;
using Holdfast.Transfer.Inventory;

namespace Holdfast.Transfer.Files;

/// <summary>Writes JSON Lines, which can represent everything.</summary>
internal sealed class JsonRecordWriter(TimeProvider clock) : IRecordWriter
{
    private readonly Utf8JsonWriter _writer = new(Stream.Null, JsonOutput.Readable);

    /// <summary>The revision shares the line of the first key, so that a cluster with only keys gives a file with only keys.</summary>
    private InventoryRecord? _revision;

    public void Begin(IBufferWriter<byte> output)
    {
    }

    public void Write(IBufferWriter<byte> output, ListItem item)
    {
        if (_revision is { } revision)
        {
            _revision = null;
            var line = new ArrayBufferWriter<byte>();
            Write(line, item);
            output.Write(line.WrittenSpan[..^"}\n".Length]);
            WriteMember(output, ',', revision);
            return;
        }

        long nowMs = (item.Received ?? clock.GetUtcNow()).ToUnixTimeMilliseconds();
        if (item.Type == KeyType.String)
        {
            RecordJson.Write(output, _writer, item.Key, item.Value, item.TimeToLive, nowMs);
        }
        else
        {
            // It must not expire before its last part has come.
            CollectionFormat.Write(output, _writer, item.Key, item.Value, item.From, item.Next == 0 ? item.TimeToLive : null, nowMs);
        }
    }

    public void Write(IBufferWriter<byte> output, InventoryRecord record)
    {
        if (record.Item == InventoryItem.Revision)
        {
            _revision = record;
        }
        else
        {
            WriteMember(output, '{', record);
        }
    }

    public void End(IBufferWriter<byte> output)
    {
        if (_revision is not null)
        {
            WriteMember(output, '{', _revision);
        }
    }

    public void Dispose() => _writer.Dispose();

    private static void WriteMember(IBufferWriter<byte> output, char before, InventoryRecord record)
    {
        Encoding.UTF8.GetBytes($"{before}\"{InventoryRecord.Member}\":", output);
        output.Write(JsonSerializer.SerializeToUtf8Bytes(record, InventoryJson.Default.InventoryRecord));
        output.Write("}\n"u8);
    }
}
