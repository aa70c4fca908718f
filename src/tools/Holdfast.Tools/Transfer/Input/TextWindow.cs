using System.Buffers;
using System.IO.Pipelines;

namespace Holdfast.Transfer.Input;

/// <summary>The part of a long text that is in memory: from what isn't done with to what has come. Not thread-safe.</summary>
internal sealed class TextWindow(PipeReader reader)
{
    /// <summary>From here on a part that isn't whole yet is looked at again only when it has doubled.</summary>
    private const int SmallBytes = 64 * 1024;

    private bool _begun;

    /// <summary>What isn't done with.</summary>
    public ReadOnlySequence<byte> Rest { get; private set; }

    /// <summary>Whether nothing follows <see cref="Rest"/>.</summary>
    public bool HasEnded { get; private set; }

    /// <summary>These bytes are done with.</summary>
    public void Pass(long bytes) => Rest = Rest.Slice(bytes);

    /// <summary>Waits until there is more, or the end.</summary>
    public async ValueTask MoreAsync(CancellationToken cancellationToken)
    {
        long wanted = Rest.Length < SmallBytes ? 1 : 2 * Rest.Length;
        if (_begun)
        {
            reader.AdvanceTo(Rest.Start, Rest.End);
        }

        ReadResult result = wanted == 1
            ? await reader.ReadAsync(cancellationToken)
            : await reader.ReadAtLeastAsync((int)Math.Min(wanted, int.MaxValue), cancellationToken);
        _begun = true;
        Rest = result.Buffer;
        HasEnded = result.IsCompleted;
    }
}
