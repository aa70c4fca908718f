using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Redis;
using Holdfast.Runtime.Data.Drafts.Copies;

namespace Holdfast.Runtime.Data.Transactions;

/// <summary>
/// What a draft has changed before a listing, as far as the listing can show it. The partitions list their keys as they were before the
/// transaction, and the commit's checks ensure that the draft has read the same state.
/// </summary>
internal sealed class DraftChanges
{
    /// <summary>Whether the draft has flushed the database, so that no stored key counts.</summary>
    public bool IsFlushed { get; private init; }

    /// <summary>How many more keys there are than the partitions count.</summary>
    public long Difference { get; private set; }

    /// <summary>The names whose stored keys are changed or deleted.</summary>
    public HashSet<byte[]> Replaced { get; } = new(BytesComparer.Instance);

    /// <summary>The changed keys that the listing shows, with their positions in the order of SCAN.</summary>
    public List<(byte[] Name, long Position)> Shown { get; } = [];

    /// <summary>Collects the changes that a run has made so far.</summary>
    public static DraftChanges Of(Workspace workspace, ListingQuery query, bool isFlushed)
    {
        var changes = new DraftChanges { IsFlushed = isFlushed };
        var filter = new ListingFilter(query);
        foreach (ScriptKey key in workspace.FindChanged())
        {
            if (KeyDatabase.Of(key.Name) != query.Database)
            {
                continue;
            }

            if (query.Covers(key.Partition))
            {
                changes.Add(workspace, key, query.Kind == ListingKind.Count ? null : filter);
            }
            else if (query.Kind != ListingKind.Count)
            {
                // After a move, the coordinator lists all partitions.
                changes.Replaced.Add(KeyDatabase.NameOf(key.Name).ToArray());
            }
        }

        return changes;
    }

    private void Add(Workspace workspace, ScriptKey key, ListingFilter? filter)
    {
        bool wasStored = key.Revision != Revision.None && !IsFlushed;
        KeyType? type = workspace.TypeOfChanged(key);
        Difference += (type is null ? 0 : 1) - (wasStored ? 1 : 0);
        if (filter is null || !filter.Matches(KeyDatabase.NameOf(key.Name)))
        {
            return;
        }

        byte[] name = KeyDatabase.NameOf(key.Name).ToArray();
        if (wasStored)
        {
            Replaced.Add(name);
        }

        if (type is not null && filter.Accepts(type.Value))
        {
            Shown.Add((name, (long)workspace.CreateState().PositionOf(key.Slot, key.Name).Value));
        }
    }
}
