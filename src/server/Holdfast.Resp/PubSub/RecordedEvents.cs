using Holdfast.Api;
using Holdfast.Redis;

namespace Holdfast.Resp.PubSub;

/// <summary>Expands the recorded causes of a change to the events that Redis publishes for the key, in Redis's order.</summary>
internal static class RecordedEvents
{
    /// <summary>Whether an entry says that the commit which follows had no room for its causes.</summary>
    public static bool AreOmitted(in ChangeItem change) =>
        change is { Kind: ChangeKind.Events, Value.Length: ChangeCause.Size } && ChangeCause.Read(change.Value).First == KeyEvent.Varies;

    public static List<KeyEvent> Of(in ChangeItem change)
    {
        List<KeyEvent> events = [];
        if (change.Kind == ChangeKind.Events)
        {
            ReadOnlySpan<byte> causes = change.FinalEdit.IsEmpty ? change.Value : default;
            for (; causes.Length >= ChangeCause.Size; causes = causes[ChangeCause.Size..])
            {
                Expand(ChangeCause.Read(causes), events);
            }

            return events;
        }

        Expand(change.Cause, events);
        if (change.Cause.First == KeyEvent.Unknown)
        {
            events.AddRange(InferredEvents.Of(change));
        }

        return events;
    }

    private static void Expand(ChangeCause cause, List<KeyEvent> events)
    {
        // Redis deletes the destination of these commands first, so the key is new even if it is overwritten.
        bool isRecreated = cause.First is KeyEvent.RenameTo or KeyEvent.CopyTo or KeyEvent.Restore;
        bool existed = cause.Prior != PriorValue.Absent;
        if (!existed || isRecreated)
        {
            events.Add(KeyEvent.New);
        }
        else if (cause.First.Overwrites() || cause.Second.Overwrites())
        {
            AddOverwritten(cause.Prior, events);
        }

        Add(cause.First, events);
        Add(cause.Second, events);
        if (existed && isRecreated)
        {
            AddOverwritten(cause.Prior, events);
        }

        if (cause.Prior == PriorValue.Emptied)
        {
            events.Add(KeyEvent.Del);
        }
    }

    // A newer version may have recorded an event that this one doesn't know.
    private static void Add(KeyEvent keyEvent, List<KeyEvent> events)
    {
        if (keyEvent > KeyEvent.Varies && keyEvent.Describe().Name is not null)
        {
            events.Add(keyEvent);
        }
    }

    private static void AddOverwritten(PriorValue prior, List<KeyEvent> events)
    {
        events.Add(KeyEvent.Overwritten);
        if (prior == PriorValue.OtherType)
        {
            events.Add(KeyEvent.TypeChanged);
        }
    }
}
