using Holdfast.Api;
using Holdfast.Rest.Calls;
using Holdfast.Rest.Gate;

namespace Holdfast.Rest.Bulk;

/// <summary>Reads keys in order, a few at once: as many replies are held as are on their way, and no more.</summary>
internal sealed class PipelinedReads(GateCallPool calls, RestCall http, Operation operation, ReadCallOptions options, byte[][] keys)
    : IDisposable
{
    /// <summary>Enough that the reads share their round to a quorum.</summary>
    private const int MaxWindow = 32;

    // As many of the largest values must fit into the request's budget.
    private readonly long _window = Math.Clamp(
        http.Memory.Budget.Replies.MaxClientBytes / Math.Min(http.Memory.Budget.MaxRequestBytes, Limits.DefaultMaxValueBytes), 1, MaxWindow);

    private readonly Queue<(GateCall Call, Task Sent)> _open = new(MaxWindow);
    private int _sent;

    /// <summary>The reply for the next key, once it is there; the caller disposes it.</summary>
    public async Task<GateCall> NextAsync()
    {
        while (_sent < keys.Length && _open.Count < _window)
        {
            GateCall call = calls.Rent(http);
            _open.Enqueue((call, AskAsync(call, keys[_sent++])));
        }

        await _open.Peek().Sent;
        return _open.Dequeue().Call;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        while (_open.TryDequeue(out (GateCall Call, Task Sent) read))
        {
            read.Call.Dispose();
        }
    }

    private Task AskAsync(GateCall call, byte[] key)
    {
        var request = new Request { Operation = operation, Key = key };
        options.Mark(ref request);
        return call.SendAsync(request, http.Aborted).AsTask();
    }
}
