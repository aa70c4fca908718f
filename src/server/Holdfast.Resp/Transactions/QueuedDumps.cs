using System.Buffers;
using System.Runtime.InteropServices;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Redis;

namespace Holdfast.Resp.Transactions;

/// <summary>The DUMP commands of a transaction. If their values are large, the worker replaces them with payloads in the results.</summary>
internal sealed class QueuedDumps
{
    // A payload is seldom longer than its value by more than this.
    private const int GrowthBytes = 32;

    // The index of each DUMP among the commands, by the index of its operation in the batch.
    private readonly Dictionary<int, int> _commands = [];

    /// <summary>The results of the batch, which never change. They stay as they were if the worker has failed.</summary>
    public ArraySegment<byte> Items { get; private set; }

    /// <summary>The commands whose result in <see cref="Items"/> is a finished payload.</summary>
    public IReadOnlyList<int> Encoded { get; private set; } = [];

    /// <summary>Adds a DUMP.</summary>
    public void Add(int operation, int command) => _commands.Add(operation, command);

    /// <summary>Starts the worker; false if the payloads have to be encoded while the reply is written.</summary>
    public bool TryStart(DumpEncoder encoder, ulong id, ReadOnlySpan<byte> items)
    {
        long bytes = 0;
        ReadOnlySpan<byte> rest = items;
        for (int i = 0; BatchItem.TryRead(ref rest, out BatchItem item); i++)
        {
            bytes += _commands.ContainsKey(i) ? item.Payload.Length : 0;
        }

        if (bytes < DumpEncoder.MinBytes)
        {
            return false;
        }

        Items = SharedArrays.Keep(items);
        if (encoder.TryStart(id, items.Length, Encode))
        {
            return true;
        }

        Items = default;
        return false;
    }

    private static bool TryEncode(ref BatchItem item)
    {
        if (item.Fault != FaultCode.None || !new ResultReader(item.Payload).TryRead(out ResultNode value) || value.Kind != ResultKind.Bytes)
        {
            return false;
        }

        try
        {
            item.Payload = DumpPayload.Write(value.Bytes);
            item.Flags |= BatchItemFlags.Found;
            return true;
        }
        catch (FormatException)
        {
            // Writing the reply reports the error.
            return false;
        }
    }

    private void Encode()
    {
        var output = new ArrayBufferWriter<byte>(Items.Count + (GrowthBytes * _commands.Count));
        List<int> encoded = [];
        ReadOnlySpan<byte> rest = Items;
        for (int i = 0; BatchItem.TryRead(ref rest, out BatchItem item); i++)
        {
            if (_commands.TryGetValue(i, out int command) && TryEncode(ref item))
            {
                encoded.Add(command);
            }

            item.Write(output);
        }

        // The connection sends from a shared array without copying it.
        _ = MemoryMarshal.TryGetArray(output.WrittenMemory, out ArraySegment<byte> items);
        SharedArrays.Add(items);
        (Items, Encoded) = (items, encoded);
    }
}
