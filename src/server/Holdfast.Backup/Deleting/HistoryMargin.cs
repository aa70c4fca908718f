using Holdfast.Api;
using Holdfast.Backup.Cluster;

namespace Holdfast.Backup.Deleting;

/// <summary>Decides whether the change histories can hold a deletion together with everything since a backup. Thread-safe.</summary>
/// <param name="calls">The cluster.</param>
/// <param name="saved">The positions that the backup has reached.</param>
/// <param name="useBefore">The histories' counters from before that.</param>
internal sealed class HistoryMargin(ClusterCalls calls, ulong[] saved, HistoryUse[] useBefore)
{
    /// <summary>Both together may fill this fraction of a history. The rest is for the writes until the next step has read them.</summary>
    private const int Parts = 4;

    /// <summary>A deletion of more keys in one partition counts as large, so that the check stays cheap.</summary>
    private const int MaxKeys = 1_024;

    /// <summary>The size of a deletion in the history, without its key.</summary>
    private const int BytesPerKey = 64;

    /// <summary>Returns the present positions if the deletion fits, and otherwise null.</summary>
    public async Task<ulong[]?> TryFitAsync(PlannedDeletion deletion, CancellationToken cancellation)
    {
        Task<(ulong Position, HistoryUse Use)[]> reading = calls.ReadHistoryUseAsync(cancellation);
        Task<bool> probing = calls.HasChangesAfterAsync(saved, cancellation);
        Task<double[][]> measuring = Task.WhenAll(deletion.Ranges().Select(range => MeasureAsync(range.Start, range.End, cancellation)));
        await Task.WhenAll(reading, probing, measuring);
        ((ulong Position, HistoryUse Use)[] now, double[][] deleted) = (await reading, await measuring);

        if (now.Length != useBefore.Length || deleted.Any(range => range.Length != now.Length))
        {
            // Partitions were added.
            return null;
        }

        // A new leader may have a lower count.
        bool Fits(int partition) => now[partition].Use.AddedBytes - useBefore[partition].AddedBytes is >= 0 and var unread
            && unread + deleted.Sum(range => range[partition]) < now[partition].Use.ShareBytes / (double)Parts;
        return await probing && Enumerable.Range(0, now.Length).All(Fits) ? [.. now.Select(static one => one.Position)] : null;
    }

    /// <summary>The bytes that the deletion of a range would add to each partition's history.</summary>
    private Task<double[]> MeasureAsync(byte[] start, byte[] end, CancellationToken cancellation) => calls.AskAllAsync(
        _ => new Request
        {
            Operation = Operation.List,
            Flags = RequestFlags.KeysOnly,
            Key = start,
            Value = end,
            Argument = MaxKeys,
        },
        static answer => ClusterCalls.ReplyOf(answer) is var page && (page.Flags & ReplyFlags.More) == ReplyFlags.None
            ? page.Payload.Length + (page.Number * BytesPerKey)
            : double.PositiveInfinity,
        cancellation);
}
