using Holdfast.Api;
using Holdfast.Backup.Cluster;
using Holdfast.Placement;
using Holdfast.Primitives;

namespace Holdfast.Backup.Restoring;

/// <summary>
/// The keys that take several writes. A restore builds each under a <see cref="StagingKey"/>, so that clients never see a part of it.
/// </summary>
internal sealed class StagedKeys(ClusterCalls calls)
{
    private const int MaxInFlight = 64;

    /// <summary>A key's old value takes memory until the key is published, so that can't wait for the end.</summary>
    private const int PublishBytes = 1 << 20;

    /// <summary>A staging key's longer name takes memory too, which adds up for small keys.</summary>
    private const int MinBytesPerKey = 1 << 10;

    // The backup may have been taken during another restore, and contain its staging keys.
    private readonly string _writer = $"restore-{Random.Shared.Next():x8}";
    private readonly HashSet<byte[]> _staged = new(BytesComparer.Instance);
    private readonly PriorityQueue<(byte[] Key, bool IsLarge), long> _byLastPosition = new();
    private long _bytes;

    /// <summary>The number of keys that existed, and therefore were not published.</summary>
    public long Kept { get; private set; }

    /// <summary>Whether a key is the staging key of any restore.</summary>
    public static bool IsStaging(ReadOnlySpan<byte> key) => key.IndexOf(":staging-restore-"u8) >= 0;

    /// <summary>Whether a key is being built.</summary>
    public bool Contains(byte[] key) => _staged.Contains(key);

    /// <summary>Whether it is time to <see cref="PublishAsync"/> after the block at a position.</summary>
    public bool IsDue(long position) => _bytes >= PublishBytes && _byLastPosition.TryPeek(out _, out long last) && last <= position;

    /// <summary>The name under which to write a change of a key.</summary>
    /// <param name="key">The key.</param>
    /// <param name="change">The change.</param>
    /// <param name="edited">Knows the block that completes the key.</param>
    /// <param name="isComplete">Whether all changes of the key are written before the next <see cref="PublishAsync"/>.</param>
    public byte[] NameOf(byte[] key, in ChangeItem change, EditedKeys edited, bool isComplete)
    {
        _bytes += key.Length + change.Value.Length;
        if (_staged.Add(key))
        {
            _bytes += MinBytesPerKey;
            _byLastPosition.Enqueue((key, edited.IsInParts(change.Key)), isComplete ? long.MinValue : edited.LastPositionOf(change.Key));
        }

        return StagingKey.Of(key, _writer);
    }

    /// <summary>Renames the keys that are complete after a block, whose writes must be done.</summary>
    /// <param name="position">The position of the block.</param>
    /// <param name="keepsExisting">Whether a key that exists stays as it is.</param>
    /// <param name="cancellation">Cancels it.</param>
    public async Task PublishAsync(long position, bool keepsExisting, CancellationToken cancellation)
    {
        RequestFlags flags = keepsExisting ? RequestFlags.IfDestinationAbsent : RequestFlags.None;
        var complete = new List<(byte[] Key, bool IsLarge)>();
        while (_byLastPosition.TryPeek(out _, out long last) && last <= position)
        {
            complete.Add(_byLastPosition.Dequeue());
        }

        // A rename may briefly hold a large key twice.
        foreach (byte[][] some in complete.GroupBy(static one => one.IsLarge, static one => one.Key)
            .SelectMany(static keys => keys.Chunk(keys.Key ? 1 : MaxInFlight)))
        {
            Kept += (await Task.WhenAll(some.Select(key => RenameAsync(key, flags, cancellation)))).Sum();
            Array.ForEach(some, key => _staged.Remove(key));
        }

        _bytes = 0;
    }

    /// <summary>Deletes the keys that were not published.</summary>
    public async Task DiscardAsync(CancellationToken cancellation)
    {
        foreach (byte[][] some in _staged.Select(key => StagingKey.Of(key, _writer)).Chunk(MaxInFlight))
        {
            await Task.WhenAll(some.Select(key => calls.AskAsync(new Request { Operation = Operation.Delete, Key = key }, cancellation)));
        }
    }

    // Returns 1 if the key stayed as it was.
    private async Task<int> RenameAsync(byte[] key, RequestFlags flags, CancellationToken cancellation)
    {
        byte[] staging = StagingKey.Of(key, _writer);
        var batch = new BatchBuilder();
        batch.Add(new Request { Operation = Operation.Rename, Flags = flags, Key = staging, Value = key });
        try
        {
            await calls.AskAsync(batch.ToRequest(staging), cancellation);
        }
        catch (BackupRefusedException refused) when (refused.Fault.Code == FaultCode.NotFound)
        {
            // The collection was deleted, evicted or has expired, or an earlier attempt has renamed it.
        }
        catch (BackupRefusedException refused) when (refused.Fault.Code == FaultCode.ConditionFailed)
        {
            await calls.AskAsync(new Request { Operation = Operation.Delete, Key = staging }, cancellation);
            return 1;
        }

        return 0;
    }
}
