using Holdfast.Api;
using Holdfast.Redis;

namespace Holdfast.Resp.PubSub;

/// <summary>
/// Infers events from the effect of a change: an INCR is a <c>set</c>, and a pop that empties a list is a <c>del</c>. These are the legacy
/// names, and the fallback for changes without a recorded cause.
/// </summary>
internal static class InferredEvents
{
    /// <summary>The events of a change, in their order.</summary>
    public static List<KeyEvent> Of(in ChangeItem change) => change.Kind switch
    {
        ChangeKind.Delete when change.IsEvicted => [KeyEvent.Evicted],
        ChangeKind.Delete => [KeyEvent.Del],
        ChangeKind.Expire => [KeyEvent.Expired],
        ChangeKind.Put when change.DeadlineMs == 0 => [KeyEvent.Set],
        ChangeKind.Put => [KeyEvent.Set, KeyEvent.Expire],
        ChangeKind.Edit => OfEdit(change),
        _ => [],
    };

    private static List<KeyEvent> OfEdit(in ChangeItem change)
    {
        List<KeyEvent> events = [];
        var reader = new EditReader(change.Value);
        if (reader.Type == KeyType.Stream && change.Value.Length > 1)
        {
            return StreamEvents.Of(change.Value);
        }

        while (reader.TryRead(out EditItem item))
        {
            if ((TypeTable.Find(reader.Type) as CollectionType)?.InferEvent(item) is { } found && !events.Contains(found))
            {
                if (found == KeyEvent.RPush)
                {
                    // The first element of a list is at both of its ends.
                    events.Remove(KeyEvent.LPush);
                }

                events.Add(found);
            }
        }

        return events.Count > 0 ? events : [change.DeadlineMs == 0 ? KeyEvent.Persist : KeyEvent.Expire];
    }
}
