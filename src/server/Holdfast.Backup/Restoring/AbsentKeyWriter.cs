using Holdfast.Api;
using Holdfast.Backup.Cluster;
using Holdfast.Primitives;

namespace Holdfast.Backup.Restoring;

/// <summary>Creates keys that take a single write each. It leaves a key alone if a client has created it meanwhile.</summary>
internal sealed class AbsentKeyWriter(ClusterCalls calls, TimeProvider clock)
{
    private const int MaxBufferedBytes = 1 << 20;

    private readonly Dictionary<PartitionId, WriteSession> _sessions = [];
    private readonly List<NewKey> _keys = [];
    private long _bytes;

    /// <summary>Whether it is time to <see cref="SendAsync"/>.</summary>
    public bool IsDue => _bytes >= MaxBufferedBytes;

    /// <summary>The number of keys that were added.</summary>
    public long Count { get; private set; }

    /// <summary>How many of them already existed.</summary>
    public long Kept { get; private set; }

    /// <summary>Adds a change that holds a complete string or collection.</summary>
    public void Add(byte[] name, in ChangeItem change)
    {
        bool isString = change.Kind == ChangeKind.Put;
        byte[] value = isString ? change.Value.ToArray() : EditCalls.Of(name, change.Value, change.DeadlineMs).Single();
        _keys.Add(new NewKey(name, value, isString, change.DeadlineMs));
        _bytes += name.Length + value.Length;
        Count++;
    }

    /// <summary>Writes the added keys.</summary>
    public async Task SendAsync(CancellationToken cancellation)
    {
        long[] kept = await Task.WhenAll(_keys.GroupBy(key => calls.PartitionOf(key.Name))
            .Select(keys => WriteAsync(keys, SessionOf(keys.Key), cancellation)));
        Kept += kept.Sum();
        _keys.Clear();
        _bytes = 0;
    }

    private WriteSession SessionOf(PartitionId partition) =>
        _sessions[partition] = _sessions.GetValueOrDefault(partition) ?? new WriteSession(calls, clock);

    private async Task<long> WriteAsync(IEnumerable<NewKey> keys, WriteSession session, CancellationToken cancellation)
    {
        long kept = 0;
        foreach (NewKey[] some in keys.Chunk(KeyBatches.MaxKeys))
        {
            NewKey[] absent = some;
            while (absent.Length > 0 && !await TryCreateAsync(absent, session, cancellation))
            {
                List<bool> found = await calls.FindAsync(Array.ConvertAll(absent, static key => key.Name), cancellation);
                absent = [.. absent.Where((_, i) => !found[i])];
            }

            kept += some.Length - absent.Length;
        }

        return kept;
    }

    private async Task<bool> TryCreateAsync(NewKey[] keys, WriteSession session, CancellationToken cancellation)
    {
        var batch = new BatchBuilder();
        foreach (NewKey key in keys)
        {
            batch.Add(new Request { Operation = Operation.Check, Key = key.Name, Flags = RequestFlags.IfAbsent });
        }

        foreach (NewKey key in keys)
        {
            batch.Add(new Request
            {
                Operation = key.IsString ? Operation.Put : Operation.Call,
                Key = key.Name,
                Value = key.Value,
                Expiry = key is { IsString: true, DeadlineMs: > 0 } ? Expiry.At((long)key.DeadlineMs) : Expiry.Never,
            });
        }

        try
        {
            await session.WriteAsync(batch.ToRequest(keys[0].Name, anySlot: true), cancellation);
            return true;
        }
        catch (BackupRefusedException refused) when (refused.Fault.Code == FaultCode.ConditionFailed)
        {
            return false;
        }
    }

    private readonly record struct NewKey(byte[] Name, byte[] Value, bool IsString, ulong DeadlineMs);
}
