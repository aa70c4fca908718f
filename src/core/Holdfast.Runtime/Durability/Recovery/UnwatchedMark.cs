using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Durability.Space;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Durability.Recovery;

/// <summary>
/// Notes in the manifest that nobody watches, so that the next start doesn't rebuild histories from the log which the node had dropped. The mark names
/// the start that made it: an older program keeps the field without knowing it, and its own start makes the mark void.
/// </summary>
internal sealed class UnwatchedMark(ManifestKeeper manifest)
{
    private bool _isSaving;

    /// <summary>Whether nobody watched when the node stopped; asked before this start is counted.</summary>
    public static bool IsIn(Manifest manifest) => manifest.UnwatchedStart != 0 && manifest.UnwatchedStart == manifest.Mark?.Start;

    /// <summary>Sets or removes the mark where it is out of date. While all histories are known to be too small to be cut, it is not worth a write.</summary>
    public void Keep(bool isWatched, GroupSet groups, bool hasSiblings)
    {
        if (!_isSaving && manifest.Current.Map is not null && isWatched == IsIn(manifest.Current) && (isWatched || hasSiblings || HasLargeState(groups)))
        {
            Save(isWatched);
        }
    }

    private static bool HasLargeState(GroupSet groups)
    {
        foreach (PartitionReplica replica in groups.Partitions)
        {
            if (replica.SnapshotBytes > WatchInterest.UnwatchedBytes / 2)
            {
                return true;
            }
        }

        return false;
    }

    private void Save(bool isWatched)
    {
        _isSaving = true;
        manifest.TrySave(next => next.UnwatchedStart = isWatched ? 0 : next.Mark.Start, _ => _isSaving = false);
    }
}
