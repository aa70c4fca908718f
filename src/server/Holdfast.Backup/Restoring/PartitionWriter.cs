using Holdfast.Api;
using Holdfast.Backup.Cluster;
using Holdfast.Backup.Format;
using Holdfast.Primitives;

namespace Holdfast.Backup.Restoring;

/// <summary>
/// Writes what is restored to one partition, in order and in batches. A write that builds on an earlier one takes effect only if its key
/// still exists. Once a key is evicted, such writes are skipped until the backup replaces or deletes the key.
/// A key keeps its writer when its slot moves, so that its writes stay in order. The batches then span partitions.
/// </summary>
/// <param name="calls">The cluster.</param>
/// <param name="evictions">Null for a standby, where no key disappears by itself.</param>
/// <param name="clock">The time.</param>
internal sealed class PartitionWriter(ClusterCalls calls, EvictionCounter? evictions, TimeProvider clock)
{
    private const int MaxOperations = KeyBatches.MaxKeys;
    private const int MaxBytes = 1 << 20;

    /// <summary>For all partitions together. A request takes about three times its bytes while it is built and sent.</summary>
    private const long MaxBufferedBytes = 4 << 20;

    // A node extends a string of this length in place. It would build a shorter or absent one on its managed heap.
    private const int SeedBytes = 4 << 10;

    private readonly WriteSession _session = new(calls, clock);
    private readonly Queue<(List<Write> Writes, long Bytes)> _full = new();
    private List<Write> _next = [];
    private long _nextBytes;
    private long _sentBytes;
    private bool _isInsideKey;
    private Task _sent = Task.CompletedTask;

    // The batch in flight owns these.
    private readonly HashSet<UInt128> _evicted = [];
    private readonly HashSet<byte[]> _doubtful = new(BytesComparer.Instance);
    private byte[]? _emptied;

    /// <summary>How many were added.</summary>
    public long Count { get; private set; }

    /// <summary>The bytes of the writes that are buffered or in flight.</summary>
    public long Bytes => _nextBytes + (_sent.IsCompleted ? 0 : _sentBytes);

    /// <summary>Adds a change under another name; true when it is time to <see cref="SendAsync"/>.</summary>
    /// <param name="name">The name.</param>
    /// <param name="change">The change.</param>
    /// <param name="continues">Whether it builds on elements that were written before.</param>
    public bool Add(byte[] name, in ChangeItem change, bool continues)
    {
        Count++;
        if (change.Kind == ChangeKind.Put || change.IsStringPart())
        {
            EditItem part = change.Kind == ChangeKind.Put ? new EditItem { Value = change.Value } : StringParts.Read(change.Value);
            long length = change.Kind == ChangeKind.Put ? change.Value.Length : StringParts.ReadLength(change.Value);
            AddString(name, length, part.Index, part.Value, change.DeadlineMs);
            return _full.Count > 0;
        }

        if (change.Kind != ChangeKind.Edit)
        {
            Add(new Write(Operation.Delete, name, []));
            return _full.Count > 0;
        }

        bool isHash = new EditReader(change.Value).Type == KeyType.Hash;
        foreach (byte[] call in EditCalls.Of(name, change.Value, change.DeadlineMs))
        {
            Add(new Write(Operation.Call, name, call) { Continues = continues, IsHash = isHash });
            continues = true;
        }

        return _full.Count > 0;
    }

    /// <summary>Replaces a key by the result of a few small changes in one atomic batch; true when it is time to send.</summary>
    public bool Replace(byte[] name, IReadOnlyList<DeferredChange> changes)
    {
        if (_next.Count + changes.Count >= MaxOperations)
        {
            EndBatch();
        }

        _isInsideKey = true;
        if (EditScopes.Of(changes[0].Change) != EditScope.Whole)
        {
            Add(new Write(Operation.Delete, name, []));
        }

        for (int i = 0; i < changes.Count; i++)
        {
            _isInsideKey = i < changes.Count - 1;
            Add(name, changes[i].Change, changes[i].Continues);
        }

        return _full.Count > 0;
    }

    /// <summary>Sends the batch of a full writer, and those of all writers if they hold too much together.</summary>
    public static async Task SendAsync(PartitionWriter? full, PartitionWriter[] writers, CancellationToken cancellation)
    {
        if (full is not null)
        {
            await full.SendAsync(cancellation);
        }

        if (writers.Sum(static writer => writer.Bytes) > MaxBufferedBytes)
        {
            await Task.WhenAll(writers.Select(writer => writer.FlushAsync(cancellation)));
        }
    }

    /// <summary>Sends what was added, once what was sent before is done.</summary>
    public async Task SendAsync(CancellationToken cancellation)
    {
        EndBatch();
        while (_full.TryDequeue(out (List<Write> Writes, long Bytes) next))
        {
            await _sent;
            (_sent, _sentBytes) = (WriteAsync(next.Writes, cancellation), next.Bytes);
        }
    }

    /// <summary>Sends what was added, and waits for it.</summary>
    public async Task FlushAsync(CancellationToken cancellation)
    {
        await SendAsync(cancellation);
        await _sent;
    }

    /// <summary>Deletes the keys that may lack elements. Call it last, when <see cref="EvictionCounter.Count"/> has settled.</summary>
    /// <param name="hasFailed">Whether the restore has stopped early, so that the count may be too low.</param>
    /// <param name="cancellation">Cancels it.</param>
    public async Task DeleteIncompleteAsync(bool hasFailed, CancellationToken cancellation)
    {
        await Task.WhenAny(_sent);
        foreach (byte[][] some in (hasFailed || evictions?.Count > 0 ? _doubtful : []).Chunk(MaxOperations))
        {
            // The session also keeps an abandoned batch from being applied later.
            await RunAsync([.. some.Select(static key => new Write(Operation.Delete, key, []))], hasSession: true, cancellation);
        }
    }

    // A string that grows part by part gets up to twice the memory that it needs.
    private void Allocate(byte[] name, long length)
    {
        _next.Add(new Write(Operation.Put, name, new byte[SeedBytes]));
        Add(new Write(Operation.Call, name, EditCalls.SetRange(name, length - 1, [0])) { Continues = true });

        // The padding can use up the batch's work budget.
        EndBatch();
    }

    private void AddString(byte[] name, long length, long offset, ReadOnlySpan<byte> bytes, ulong deadlineMs)
    {
        if (length > PageItem.StringPartBytes)
        {
            Allocate(name, length);
        }
        else if (offset == 0)
        {
            Add(new Write(Operation.Put, name, bytes.ToArray()) { DeadlineMs = deadlineMs });
            return;
        }

        for (int at = 0; at < bytes.Length; at += PageItem.StringPartBytes)
        {
            ReadOnlySpan<byte> part = bytes.Slice(at, Math.Min(PageItem.StringPartBytes, bytes.Length - at));
            Add(new Write(Operation.Call, name, EditCalls.SetRange(name, offset + at, part)) { Continues = true });
        }

        if (deadlineMs != 0)
        {
            Add(new Write(Operation.Expire, name, []) { DeadlineMs = deadlineMs, Continues = true });
        }
    }

    private void Add(Write write)
    {
        _next.Add(write);
        _nextBytes += write.Key.Length + write.Value.Length;
        if (!_isInsideKey && (_next.Count >= MaxOperations || _nextBytes >= MaxBytes))
        {
            EndBatch();
        }
    }

    private void EndBatch()
    {
        if (_next.Count > 0)
        {
            _full.Enqueue((_next, _nextBytes));
            (_next, _nextBytes) = ([], 0);
        }
    }

    private async Task WriteAsync(List<Write> writes, CancellationToken cancellation)
    {
        if (evictions is null)
        {
            await RunAsync(writes, hasSession: true, cancellation);
            return;
        }

        // The parts of a collection are adjacent, so only the last key of a batch can be unfinished.
        byte[]? open = writes[^1].Operation is Operation.Call or Operation.Expire ? writes[^1].Key : null;
        List<Write> required = [.. writes.DistinctBy(static write => write.Key, BytesComparer.Instance)
            .Where(write => write.Continues && !IsEvicted(write.Key) && !write.Key.AsSpan().SequenceEqual(_emptied))];
        while (true)
        {
            // A part can leave its collection empty, and the next part must not take that for an eviction.
            List<Write> batch =
            [
                .. required.Select(static write => new Write(Operation.Check, write.Key, [])),
                .. WithoutEvicted(writes),
                .. open is null ? [] : (Write[])[new(Operation.Measure, open, [])],
            ];
            try
            {
                // Puts and deletions can be repeated. Edits need a session, as does what may be the first part of a string.
                bool hasEdits = writes.Exists(static write =>
                    write.Operation is Operation.Call or Operation.Expire || write.Value.Length == PageItem.StringPartBytes);
                byte[] answer = await RunAsync(batch, hasEdits, cancellation);
                _emptied = open is not null && !KeyBatches.FoundIn(answer)[^1] ? open : null;
                _evicted.ExceptWith(_evicted.Count == 0 ? []
                    : writes.Where(static write => !write.Continues).Select(static write => EditedKeys.HashOf(write.Key)));
                return;
            }
            catch (BackupRefusedException refused) when (refused.Fault.Code == FaultCode.ConditionFailed && required.Count > 0)
            {
                required = await RemoveAbsentAsync(required, evictions, cancellation);
            }
        }
    }

    private IEnumerable<Write> WithoutEvicted(List<Write> writes)
    {
        var replaced = new HashSet<byte[]>(BytesComparer.Instance);
        foreach (Write write in writes)
        {
            if (!write.Continues && _evicted.Count > 0)
            {
                replaced.Add(write.Key);
            }

            if (!write.Continues || replaced.Contains(write.Key) || !IsEvicted(write.Key))
            {
                yield return write;
            }
        }
    }

    private async Task<List<Write>> RemoveAbsentAsync(List<Write> required, EvictionCounter counter, CancellationToken cancellation)
    {
        List<bool> found = await calls.FindAsync(required.ConvertAll(static write => write.Key), cancellation);
        foreach (Write absent in required.Where((_, i) => !found[i]))
        {
            // A hash also disappears when all its fields expire, and is then right to start again. Evictions are reported late.
            if (!absent.IsHash || (counter.MayEvict && counter.Count > 0))
            {
                _evicted.Add(EditedKeys.HashOf(absent.Key));
                counter.Add();
            }
            else if (counter.MayEvict)
            {
                _doubtful.Add(absent.Key);
            }
        }

        return [.. required.Where((_, i) => found[i])];
    }

    private bool IsEvicted(byte[] key) => _evicted.Count > 0 && _evicted.Contains(EditedKeys.HashOf(key));

    private Task<byte[]> RunAsync(List<Write> writes, bool hasSession, CancellationToken cancellation)
    {
        if (writes.Count == 0)
        {
            return Task.FromResult<byte[]>([]);
        }

        var batch = new BatchBuilder();
        foreach (Write write in writes)
        {
            batch.Add(write.ToRequest());
        }

        Request request = batch.ToRequest(writes[0].Key, anySlot: true);
        return hasSession ? _session.WriteAsync(request, cancellation) : calls.AskAsync(request, cancellation);
    }

    private readonly record struct Write(Operation Operation, byte[] Key, byte[] Value)
    {
        public ulong DeadlineMs { get; init; }

        public bool Continues { get; init; }

        public bool IsHash { get; init; }

        public Request ToRequest() => Operation switch
        {
            Operation.Put or Operation.Expire => new Request
            {
                Operation = Operation,
                Key = Key,
                Value = Value,
                Expiry = DeadlineMs == 0 ? Expiry.Never : Expiry.At((long)DeadlineMs),
            },
            Operation.Call => new Request { Operation = Operation, Key = Key, Value = Value },
            Operation.Check => new Request { Operation = Operation, Key = Key, Flags = RequestFlags.IfPresent },
            _ => new Request { Operation = Operation, Key = Key },
        };
    }
}
