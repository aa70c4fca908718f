namespace Holdfast.Transfer.Files;

/// <summary>
/// Limits the number and size of the records in flight, and admits one per key at a time, so that a key's last record in the file wins.
/// One thread adds records; any thread completes them.
/// </summary>
internal sealed class InFlightRecords(int maxRecords, long maxBytes)
{
    private readonly Lock _lock = new();
    private readonly HashSet<byte[]> _keys = new(ByteComparer.Instance);
    private long _bytes;
    private TaskCompletionSource? _changed;

    /// <summary>Waits until the record may go; it then counts until <see cref="Leave"/>.</summary>
    public async Task EnterAsync(KeyRecord record, CancellationToken cancellationToken)
    {
        while (true)
        {
            Task change;
            lock (_lock)
            {
                // A record larger than the window goes alone.
                bool fits = _keys.Count == 0 || (_keys.Count < maxRecords && _bytes + record.Value.Length <= maxBytes);
                if (fits && _keys.Add(record.Key))
                {
                    _bytes += record.Value.Length;
                    return;
                }

                _changed ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
                change = _changed.Task;
            }

            await change.WaitAsync(cancellationToken);
        }
    }

    /// <summary>The record is done with.</summary>
    public void Leave(KeyRecord record)
    {
        lock (_lock)
        {
            _keys.Remove(record.Key);
            _bytes -= record.Value.Length;
            _changed?.SetResult();
            _changed = null;
        }
    }

    /// <summary>Completes once all have left.</summary>
    public async Task EmptyAsync()
    {
        while (true)
        {
            Task change;
            lock (_lock)
            {
                if (_keys.Count == 0)
                {
                    return;
                }

                _changed ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
                change = _changed.Task;
            }

            await change;
        }
    }

    private sealed class ByteComparer : IEqualityComparer<byte[]>
    {
        public static ByteComparer Instance { get; } = new();

        public bool Equals(byte[]? left, byte[]? right) => left.AsSpan().SequenceEqual(right);

        public int GetHashCode(byte[] bytes)
        {
            var hash = default(HashCode);
            hash.AddBytes(bytes);
            return hash.ToHashCode();
        }
    }
}
