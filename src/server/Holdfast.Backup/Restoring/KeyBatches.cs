using Holdfast.Api;
using Holdfast.Backup.Cluster;

namespace Holdfast.Backup.Restoring;

/// <summary>Helpers for the batch requests of a restore.</summary>
internal static class KeyBatches
{
    /// <summary>The maximum number of keys in one batch.</summary>
    public const int MaxKeys = 1_000;

    /// <summary>Returns whether each key exists. This is fastest if all are in one partition.</summary>
    public static async Task<List<bool>> FindAsync(this ClusterCalls calls, IReadOnlyList<byte[]> keys, CancellationToken cancellation)
    {
        var batch = new BatchBuilder();
        foreach (byte[] key in keys)
        {
            batch.Add(new Request { Operation = Operation.Measure, Key = key });
        }

        return FoundIn(await calls.AskAsync(batch.ToRequest(keys[0], anySlot: true), cancellation));
    }

    /// <summary>Returns whether each operation in a batch reply found its key.</summary>
    public static List<bool> FoundIn(byte[] reply)
    {
        var found = new List<bool>();
        ReadOnlySpan<byte> items = ClusterCalls.ReplyOf(reply).Payload;
        while (BatchItem.TryRead(ref items, out BatchItem item))
        {
            found.Add((item.Flags & BatchItemFlags.Found) != BatchItemFlags.None);
        }

        return found;
    }
}
