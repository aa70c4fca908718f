using System.Buffers;
using Holdfast.Api;
using Holdfast.Redis;
using Holdfast.Runtime.Data.Transactions;

namespace Holdfast.Runtime.Data.Drafts.Copies;

/// <summary>
/// The flushes and listings of a transaction that runs on a draft. A draft holds only the keys that it has used, so the partitions do
/// this work in the commit: first the listings, then the checks, the flush and the changes (docs/adr/0057).
/// </summary>
internal sealed class DatabaseOperations(Workspace workspace)
{
    // Each listing goes through the keys that the run has used before it, without a pause.
    private const long MaxListedKeys = 1 << 22;

    private long _listedKeys;

    /// <summary>The scope of the commit's flush; null if it has none.</summary>
    public FlushScope? Flush { get; private set; }

    /// <summary>The listings, in their order.</summary>
    public List<ListingMerge> Listings { get; } = [];

    /// <summary>Executes a flush or a listing with this index in its batch. A listing gets its result only in the commit.</summary>
    public Reply Execute(scoped Request operation, int index) => operation.Operation == Operation.Flush
        ? Add(FlushScope.Of(operation))
        : Add(ListingQuery.Read(operation, workspace.Layout), index);

    /// <summary>Writes the operations with which the commit of a transaction with scripts starts.</summary>
    public void Write(IBufferWriter<byte> commit)
    {
        foreach (ListingMerge listing in Listings.Where(static listing => listing.ReadsStoredKeys))
        {
            // The coordinator may have another layout, in which the listing's partitions lack some of its keys.
            commit.Write(listing.EncodeStep(workspace.Layout.Version));
        }

        Flush?.WriteRequests(commit);
    }

    /// <summary>Returns an item for each listing, from the items of that commit.</summary>
    public ReadOnlySpan<byte> ReadResults(ReadOnlySpan<byte> items)
    {
        var results = new ArrayBufferWriter<byte>();
        foreach (ListingMerge listing in Listings)
        {
            results.Write(listing.MergeCommitted(ref items));
        }

        return results.WrittenSpan;
    }

    private Reply Add(FlushScope flush)
    {
        Flush = flush.Union(Flush);
        workspace.DeleteOpenKeys(flush);
        return default;
    }

    private Reply Add(ListingQuery query, int index)
    {
        if ((_listedKeys += workspace.Keys.Count) > MaxListedKeys)
        {
            return TransactionReplies.ReplyTooLong with
            {
                Payload = "the transaction has too many DBSIZE, KEYS, SCAN or RANDOMKEY commands for its number of keys"u8,
            };
        }

        Listings.Add(new ListingMerge(query, index, DraftChanges.Of(workspace, query, Flush?.Covers(query.Database) == true)));
        return default;
    }
}
