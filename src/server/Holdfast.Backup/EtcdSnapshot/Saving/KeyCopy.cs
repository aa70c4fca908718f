using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.EtcdSnapshot;

/// <summary>
/// Copies the keys that a space had at one revision, and the deletions of that revision, even if it is compacted meanwhile. Each page is
/// read at the current revision. A key that changed before its page was read comes from the event that replaced it. The copy therefore
/// needs only the events since the previous page, and a space keeps those for seconds after a compaction.
/// </summary>
/// <param name="space">The space.</param>
/// <param name="start">Its header at the revision to copy, which was current just now.</param>
/// <param name="add">Takes the deletions first, and then the keys in any order.</param>
/// <param name="pageBytes">The size of a page.</param>
internal sealed class KeyCopy(ISpaceReader space, SpaceHeader start, Action<SpaceKeyValue> add, int pageBytes)
{
    // Nested transactions can put a key and then delete it. Both events then have the same previous version.
    private readonly HashSet<byte[]> _putInRevision = new(BytesComparer.Instance);
    private long _eventRevision;
    private SpacePosition _nextEvent = new(start.Revision);

    /// <summary>Returns false if events were freed before they were read, or if the space was replaced.</summary>
    public async Task<bool> TryRunAsync()
    {
        for (SpaceKeys? unread = SpaceKeys.All; unread is { } keys;)
        {
            SpaceReply<SpaceTxnResult> reply =
                await space.ReadAsync(SpaceCalls.Txn(space.Name, SpaceTxn.Of(new SpaceRange(keys) { PageBytes = pageBytes })));
            var page = (SpaceRangeResult)reply.Result.Results[0];
            unread = page.More ? keys with { Key = (byte[])[.. page.Items[^1].Key.Span, 0] } : null;
            if (reply.Header.Restores != start.Restores || !await TryReadEventsAsync(page.Revision, keys, unread))
            {
                return false;
            }

            foreach (SpaceKeyValue item in page.Items.Where(item => item.ModRevision <= start.Revision))
            {
                add(item);
            }
        }

        return true;
    }

    private async Task<bool> TryReadEventsAsync(long pageRevision, SpaceKeys fromPage, SpaceKeys? afterPage)
    {
        while (_nextEvent.Revision <= pageRevision)
        {
            // The values that the copied revision replaced are not needed, and may be large. Later events are read again with theirs.
            bool isOwnRevision = _nextEvent.Revision == start.Revision;
            (SpaceHeader header, SpaceChanges changes) =
                await space.ReadAsync(SpaceCalls.Changes(space.Name, _nextEvent, fromPage, withPrevious: !isOwnRevision));
            if (header.Restores != start.Restores || changes.Next == _nextEvent)
            {
                return false;
            }

            _nextEvent = isOwnRevision && changes.Next.Revision > start.Revision ? new SpacePosition(start.Revision + 1) : changes.Next;
            foreach (SpaceEvent change in changes.Events.Where(change => !isOwnRevision || change.Item.ModRevision == start.Revision))
            {
                // An event may be newer than the page, which then has the replaced version itself.
                bool isUnread = change.Item.ModRevision <= pageRevision || afterPage?.Contains(change.Item.Key.Span) == true;
                if (isUnread && !TryAdd(change))
                {
                    return false;
                }
            }
        }

        return true;
    }

    private bool TryAdd(SpaceEvent change)
    {
        if (change.Item.ModRevision == start.Revision)
        {
            if (change.IsDeletion)
            {
                add(change.Item);
            }

            return true;
        }

        if (!IsFirstOfKeyInRevision(change) || change.Item.Version == 1)
        {
            return true;
        }

        if (change.Previous is { } previous && previous.ModRevision <= start.Revision)
        {
            add(previous);
        }

        return change.Previous is not null;
    }

    private bool IsFirstOfKeyInRevision(SpaceEvent change)
    {
        if (change.Item.ModRevision != _eventRevision)
        {
            _eventRevision = change.Item.ModRevision;
            _putInRevision.Clear();
        }

        var put = _putInRevision.GetAlternateLookup<ReadOnlySpan<byte>>();
        return change.IsDeletion ? !put.Contains(change.Item.Key.Span) : put.Add(change.Item.Key.Span);
    }
}
