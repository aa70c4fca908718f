using Holdfast.Api;

namespace Holdfast.Resp.PubSub;

/// <summary>An event of a hash, with the fields that it affected.</summary>
internal sealed record FieldEvent(KeyEvent Event, List<byte[]> Fields);

/// <summary>
/// Finds the fields for subkey notifications in the edit logs of hashes. A change can be preceded by entries of the kind
/// <see cref="ChangeKind.Events"/> with the same revision, so this class must see all entries in order.
/// </summary>
internal sealed class FieldEvents
{
    private readonly List<KeyEvent> _events = [];
    private byte[] _key = [];
    private ulong _revision;
    private byte[] _finalEdit = [];

    /// <summary>Takes the next entry. Returns the events with fields that it completes, or null if the history lacks some fields.</summary>
    public List<FieldEvent>? Take(in ChangeItem change)
    {
        if (change.Revision.Value != _revision || !change.Key.SequenceEqual(_key))
        {
            _events.Clear();
            _finalEdit = [];
        }

        List<KeyEvent> events = RecordedEvents.Of(change);
        _events.AddRange(events);

        // A hash that one command creates and empties has no change, so its events are the last entry.
        bool isTransient = _finalEdit.Length > 0 && events is [KeyEvent.New, .., KeyEvent.Del];
        if (change.Kind == ChangeKind.Events && !isTransient)
        {
            (_revision, _key) = (change.Revision.Value, change.Key.ToArray());
            _finalEdit = change.FinalEdit.IsEmpty ? _finalEdit : change.FinalEdit.ToArray();

            // No event follows in these cases: fields expired that no edit lists, or a script created and deleted the hash.
            return change.FinalEdit is [_, (byte)EditStep.Untold] || HasLostSteps() ? null : [];
        }

        // RENAME, COPY and RESTORE also log fields, but have no event of the hash class.
        List<FieldEvent>? found = !_events.Exists(IsHashEvent) ? []
            : HasLostSteps() ? null
            : Read(change.Kind == ChangeKind.Edit ? change.Value : _finalEdit);
        (_revision, _finalEdit) = (0, []);
        return found;
    }

    private static bool IsHashEvent(KeyEvent keyEvent) => keyEvent.Type() == KeyType.Hash;

    // The log doesn't show which command wrote a field.
    private static KeyEvent KindOf(KeyEvent keyEvent) => keyEvent is KeyEvent.HIncrBy or KeyEvent.HIncrByFloat ? KeyEvent.HSet : keyEvent;

    private static KeyEvent? KindOf(in EditItem item) => item.Step switch
    {
        EditStep.Put => KeyEvent.HSet,
        EditStep.Take => KeyEvent.HDel,
        EditStep.Deadline when item.Cause != DeadlineCause.Kept => KeyEvent.HExpire,
        EditStep.Persist => KeyEvent.HPersist,
        EditStep.Expire => KeyEvent.HExpired,
        _ => null,
    };

    /// <summary>Groups the neighbors that have the same kind.</summary>
    private static List<(KeyEvent Kind, List<T> Items)> RunsOf<T>(IEnumerable<(KeyEvent Kind, T Item)> items)
    {
        List<(KeyEvent Kind, List<T> Items)> runs = [];
        foreach ((KeyEvent kind, T item) in items)
        {
            if (runs.Count == 0 || runs[^1].Kind != kind)
            {
                runs.Add((kind, []));
            }

            runs[^1].Items.Add(item);
        }

        return runs;
    }

    // A script commits only the steps since it last removed or replaced the hash.
    private bool HasLostSteps() => _finalEdit.Length == 0 && _events.SkipWhile(static keyEvent => !IsHashEvent(keyEvent))
        .Any(static keyEvent => !IsHashEvent(keyEvent) && keyEvent is not (KeyEvent.Expire or KeyEvent.Persist));

    private List<FieldEvent>? Read(ReadOnlySpan<byte> log)
    {
        // A log that builds the whole hash has fields that no event wrote, unless the events have created the hash.
        bool isCopy = _events.Exists(static one => one is KeyEvent.RenameTo or KeyEvent.MoveTo or KeyEvent.CopyTo or KeyEvent.Restore);
        List<(KeyEvent Kind, byte[] Field)> steps = [];
        for (var reader = new EditReader(log); reader.Type == KeyType.Hash && reader.TryRead(out EditItem item);)
        {
            if (isCopy || item.Step == EditStep.Untold || (item.Step == EditStep.Clear && !_events.Contains(KeyEvent.New)))
            {
                return null;
            }

            if (KindOf(item) is { } kind)
            {
                steps.Add((kind, item.Name.ToArray()));
            }
        }

        return Assign(steps);
    }

    /// <summary>Assigns the steps to the events. A script's commands share one log, without boundaries between them.</summary>
    private List<FieldEvent>? Assign(List<(KeyEvent Kind, byte[] Field)> steps)
    {
        List<(KeyEvent Kind, List<KeyEvent> Items)> eventRuns = RunsOf(_events.Where(IsHashEvent).Select(static one => (KindOf(one), one)));
        List<KeyEvent> kinds = eventRuns.ConvertAll(static run => run.Kind);

        // One command, such as HSETEX, can alternate between the steps of its events.
        bool areDistinct = kinds.Distinct().Count() == kinds.Count;
        List<(KeyEvent Kind, List<byte[]> Items)> fieldRuns = RunsOf<byte[]>(
            areDistinct && kinds.Count > 1 ? steps.OrderBy(step => kinds.IndexOf(step.Kind)) : steps);
        if (!fieldRuns.Select(static run => run.Kind).SequenceEqual(kinds))
        {
            return null;
        }

        List<FieldEvent> found = [];
        foreach (((_, List<KeyEvent> events), (_, List<byte[]> fields)) in eventRuns.Zip(fieldRuns))
        {
            if (events.Count == fields.Count)
            {
                found.AddRange(events.Zip(fields, static (keyEvent, field) => new FieldEvent(keyEvent, [field])));
            }
            else if (events.Distinct().Count() == 1)
            {
                found.Add(new FieldEvent(events[0], fields));
            }
            else
            {
                return null;
            }
        }

        return found;
    }
}
