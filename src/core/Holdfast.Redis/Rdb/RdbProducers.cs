using System.Buffers;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Redis;

/// <summary>Collects a stream's state for XADD IDMP, and writes it as the last part of an <see cref="RdbType.Stream5"/>.</summary>
internal sealed class RdbProducers
{
    private readonly OrderedDictionary<byte[], List<(byte[] Message, StreamId Id)>> _producers = new(BytesComparer.Instance);
    private StreamIdempotency _state = StreamIdempotency.Default;

    /// <summary>Adds an item of the kind <see cref="StreamPart.Idempotency"/> or <see cref="StreamPart.Produced"/>.</summary>
    public void Add(in StreamItem item)
    {
        if (item.Part == StreamPart.Idempotency)
        {
            _state = item.Idempotency;
            return;
        }

        byte[] producer = item.Producer.ToArray();
        _producers.TryAdd(producer, []);
        _producers[producer].Add((item.Message.ToArray(), item.Id));
    }

    public void Write(IBufferWriter<byte> output)
    {
        RdbStreamWriter.WriteNumbers(output, _state.DurationSeconds, _state.MaxMessages, (ulong)_producers.Count);
        foreach ((byte[] producer, List<(byte[] Message, StreamId Id)> messages) in _producers)
        {
            RdbValueWriter.WriteString(producer, output);
            RdbValueWriter.WriteLength((ulong)messages.Count, output);

            // Redis forgets messages in the order in which they were loaded.
            foreach ((byte[] message, StreamId id) in messages.OrderBy(static known => (known.Id.Ms, known.Id.Sequence)))
            {
                RdbValueWriter.WriteString(message, output);
                RdbStreamWriter.WriteNumbers(output, id.Ms, id.Sequence);
            }
        }

        RdbStreamWriter.WriteNumbers(output, _state.Added, _state.Duplicates);
    }
}
