using Holdfast.Api;
using Holdfast.Backup.Cluster;

namespace Holdfast.Backup.Restoring;

/// <summary>Writes what is restored to one partition, in order and many at a time.</summary>
internal sealed class PartitionWriter(ClusterCalls calls, TimeProvider clock)
{
    private const int MostOperations = 1_000;
    private const int MostBytes = 1 << 20;

    private readonly WriteSession _session = new(clock);

    // Each with one of its keys, and whether it does something to collections.
    private readonly Queue<(BatchBuilder Batch, byte[] Key, bool HasEdits)> _full = new();
    private BatchBuilder _next = new();
    private byte[] _key = [];
    private bool _hasEdits;
    private Task _sent = Task.CompletedTask;

    /// <summary>How many were added.</summary>
    public long Count { get; private set; }

    /// <summary>Adds a change under another name; true when it is time to <see cref="SendAsync"/>.</summary>
    public bool Add(byte[] name, in ChangeItem change)
    {
        Count++;
        if (change.Kind != ChangeKind.Edit)
        {
            return Add(change.Kind == ChangeKind.Put
                ? new Request
                {
                    Operation = Operation.Put,
                    Key = name,
                    Value = change.Value,
                    Expiry = change.DeadlineMs == 0 ? Expiry.Never : Expiry.At((long)change.DeadlineMs),
                }
                : new Request { Operation = Operation.Delete, Key = name });
        }

        bool isFull = false;
        foreach (byte[] call in EditCalls.Of(name, change.Value, change.DeadlineMs))
        {
            isFull |= Add(new Request { Operation = Operation.Call, Key = name, Value = call });
        }

        return isFull;
    }

    /// <summary>Sends what was added, once what was sent before is done.</summary>
    public async Task SendAsync(CancellationToken cancellation)
    {
        EndBatch();
        while (_full.TryDequeue(out (BatchBuilder Batch, byte[] Key, bool HasEdits) next))
        {
            await _sent;
            _sent = calls.AskAsync(RequestOf(next.Batch, next.Key, next.HasEdits), cancellation);
        }
    }

    /// <summary>Sends the last ones, and waits for them.</summary>
    public async Task CompleteAsync(CancellationToken cancellation)
    {
        await SendAsync(cancellation);
        await _sent;
    }

    private bool Add(in Request operation)
    {
        _next.Add(operation);
        _key = operation.Key.ToArray();
        _hasEdits |= operation.Operation == Operation.Call;
        if (_next.Count < MostOperations && _next.Bytes < MostBytes)
        {
            return false;
        }

        EndBatch();
        return true;
    }

    private void EndBatch()
    {
        if (_next.Count > 0)
        {
            _full.Enqueue((_next, _key, _hasEdits));
            (_next, _hasEdits) = (new BatchBuilder(), false);
        }
    }

    // Whatever became of a request, it may be sent again: the same puts and deletions again give the same, and what is done to collections is done once.
    private Request RequestOf(BatchBuilder batch, byte[] key, bool hasEdits)
    {
        Request request = batch.ToRequest(key, anySlot: true);
        request.Session = hasEdits ? _session.Next() : default;
        return request;
    }
}
