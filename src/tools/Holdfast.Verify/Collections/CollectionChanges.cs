using Holdfast.Api;

namespace Holdfast.Verify;

/// <summary>Checks that what watches were told was done to collections adds up to what these hold in the end.</summary>
internal static class CollectionChanges
{
    /// <summary>What is broken, in a sentence; null when nothing is.</summary>
    /// <param name="watches">A watch of each partition, by partition, that was told every change.</param>
    /// <param name="lastReads">The reads of whole collections once all others had ended.</param>
    public static string? Check(IReadOnlyList<WatchedPartition> watches, IEnumerable<ClientOperation> lastReads)
    {
        var byKey = new KeyChanges(watches);
        foreach (ClientOperation read in lastReads.Where(o => o is { Call: not null, Outcome: OperationOutcome.Done }))
        {
            KeyType type = CollectionKeys.TypeOf(read.Key);
            string nothing = HeldCollection.Show(type, []);
            List<WatchedChange> changes = [.. byKey.Of(read.Key)];
            if (read.Read != nothing && changes is [.., { Kind: ChangeKind.Expire }])
            {
                // It ended after the read.
                changes.RemoveAt(changes.Count - 1);
            }

            Element[] told = [];
            foreach (WatchedChange change in changes)
            {
                told = change.Kind == ChangeKind.Edit ? CollectionModel.Replay(told, change.Value) : [];
            }

            string sum = HeldCollection.Show(type, told);
            if (sum != read.Read && !(read.Read == nothing && changes[^1].HasDeadline))
            {
                return $"according to the changes that the watch reported, '{read.Key}' should hold {sum}, but a read returned\n  {read}";
            }
        }

        return null;
    }
}
