using System.Buffers;

namespace Holdfast.Api;

/// <summary>
/// Builds a <i>pack</i>: consecutive requests of a pipeline as one sequential batch over partitions (docs/adr/0057). It differs from other
/// batches in two ways. Watchers see its requests as separate changes. And it is refused, not applied, where it would take long, or reach
/// a limit that its requests don't reach one by one.
/// </summary>
/// <param name="expectedBytes">The encoded size of its requests. It grows if they need more.</param>
public sealed class PipelinePack(int expectedBytes = 256)
{
    /// <summary>The most bytes of requests in a pack.</summary>
    public const int MaxBytes = 64 << 10;

    /// <summary>A pack's <see cref="Request.Argument"/>, which other batches don't use.</summary>
    private const long Mark = 0x6b636170;

    private readonly BatchBuilder _batch = new(expectedBytes);
    private ArrayBufferWriter<byte>? _messages;
    private ulong _batches;

    /// <summary>
    /// Whether a batch is a pack. Then the id of each operation is 0 if it was a request of its own, and otherwise the number of the
    /// batch that it came from, counted from 1.
    /// </summary>
    public static bool IsPack(in Request batch) => batch.Argument == Mark && (batch.Flags & RequestFlags.Sequential) != RequestFlags.None;

    /// <summary>Adds a request on a key, a message, or a batch that can't fail as a whole. The first may have checks.</summary>
    public void Add(Request request)
    {
        if (request.Operation == Operation.Publish)
        {
            request.Write(_messages ??= new());
            return;
        }

        if (request.Operation != Operation.Batch)
        {
            request.Id = 0;
            request.Flags &= request.Operation.IsWrite() ? request.Flags : ~UseMeasures.NoTouch;
            _batch.Add(request);
            return;
        }

        _batches++;
        ReadOnlySpan<byte> rest = request.Value;
        for (; Request.TryRead(rest, out Request operation, out int consumed) == OperationStatus.Done; rest = rest[consumed..])
        {
            operation.Id = _batches;
            _batch.Add(operation);
        }
    }

    /// <summary>The pack as a request without an id. <paramref name="key"/> is any of its keys.</summary>
    public Request ToRequest(ReadOnlySpan<byte> key, bool needsRevisions = false)
    {
        Request request = _batch.ToRequest(key, sequential: true);
        request.Flags |= needsRevisions ? RequestFlags.None : RequestFlags.WithoutRevisions;
        request.Argument = Mark;
        request.Messages = _messages is null ? default : _messages.WrittenSpan;
        return request;
    }
}
