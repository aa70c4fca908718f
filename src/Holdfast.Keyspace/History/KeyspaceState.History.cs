using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <content>What changed, for watches.</content>
public sealed partial class KeyspaceState
{
    /// <summary>Limits the history, up to its ceiling. <see cref="Reclaim(ref long)"/> frees the excess.</summary>
    public void KeepHistory(long maxBytes) => _history.Keep(maxBytes);

    /// <summary>Lets <see cref="KeepHistory"/> go above the size in the options, with memory that other partitions don't need.</summary>
    public void SetHistoryCeiling(long bytes) => _history.SetCeiling(bytes);

    /// <summary>How much was added to the history, and how much fits.</summary>
    public HistoryUse HistoryUse => _history.Use;

    /// <summary>The group time of the oldest change in the history; the maximum if there is none.</summary>
    public ulong OldestChangeMs => _history.OldestMs;

    /// <summary>
    /// All changes after this revision are kept. It rises as commands are applied; after a snapshot without history it is the snapshot's
    /// revision.
    /// </summary>
    public Revision HistoryFloor => _history.Floor;

    /// <summary>
    /// The bytes of the changes kept: 32 for each, its key, and its value; of a long value that was only appended to or given other
    /// deadlines one copy in all. About what the history adds to a snapshot.
    /// </summary>
    public long HistoryBytes => _history.Bytes;

    // What a batch or call changes from now on belongs together: by the transaction over partitions that it is a part of, or by itself.
    internal void BeginTransaction(TransactionId ofPartitions = default)
    {
        if (FeatureLevel >= FeatureLevels.NamedTransactions)
        {
            _history.BeginTransaction(ofPartitions.IsNone ? new TransactionId(0, Revision.Next.Value) : ofPartitions);
        }
    }

    /// <summary>
    /// Gives the changes after a revision in the order of revisions, within the query's bounds, and where to go on. Nothing is given when the
    /// revision is not yet reached, or when changes after it are not kept any more.
    /// </summary>
    public ChangesResult ReadChanges<TVisitor>(in ChangeQuery query, ref TVisitor visitor)
        where TVisitor : IChangeVisitor, allows ref struct
    {
        if (query.After >= Revision)
        {
            return new ChangesResult(query.After, More: false, HasGap: false);
        }

        return query.After < HistoryFloor
            ? new ChangesResult(HistoryFloor, More: HistoryFloor < Revision, HasGap: true)
            : _history.Read(query, ref visitor);
    }
}
