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
    private readonly HashSet<KeyEvent> _events = [];
    private byte[] _key = [];
    private ulong _revision;
    private byte[] _finalEdit = [];

    /// <summary>Takes the next entry and its events. Returns the events with fields that this entry completes.</summary>
    public List<FieldEvent> Take(in ChangeItem change, List<KeyEvent> events)
    {
        if (change.Revision.Value != _revision || !change.Key.SequenceEqual(_key))
        {
            _events.Clear();
            _finalEdit = [];
        }

        _events.UnionWith(events);

        // A hash that one command creates and empties has no change, so its events are the last entry.
        bool isTransient = _finalEdit.Length > 0 && events is [KeyEvent.New, .., KeyEvent.Del];
        if (change.Kind == ChangeKind.Events && !isTransient)
        {
            (_revision, _key) = (change.Revision.Value, change.Key.ToArray());
            _finalEdit = change.FinalEdit.IsEmpty ? _finalEdit : change.FinalEdit.ToArray();
            return [];
        }

        // RENAME, COPY and RESTORE also log fields, but have no event of the hash class.
        ReadOnlySpan<byte> log = change.Kind == ChangeKind.Edit ? change.Value : _finalEdit;
        List<FieldEvent> found = !log.IsEmpty && _events.Any(static keyEvent => keyEvent.Type() == KeyType.Hash) ? Read(log) : [];
        (_revision, _finalEdit) = (0, []);
        return found;
    }

    private List<FieldEvent> Read(ReadOnlySpan<byte> log)
    {
        // A script's commands share one log, which doesn't show which of them wrote a field.
        KeyEvent[] writes = [.. _events.Where(static keyEvent => keyEvent is KeyEvent.HSet or KeyEvent.HIncrBy or KeyEvent.HIncrByFloat)];
        KeyEvent write = writes is [var only] ? only : KeyEvent.HSet;
        List<FieldEvent> found = [];
        for (var reader = new EditReader(log); reader.Type == KeyType.Hash && reader.TryRead(out EditItem item);)
        {
            if (EventOf(item, write) is not { } keyEvent)
            {
                continue;
            }

            FieldEvent? group = found.Find(known => known.Event == keyEvent);
            if (group is null)
            {
                found.Add(group = new FieldEvent(keyEvent, []));
            }

            group.Fields.Add(item.Name.ToArray());
        }

        return found;
    }

    private static KeyEvent? EventOf(in EditItem item, KeyEvent write) => item.Step switch
    {
        EditStep.Put => write,
        EditStep.Take => KeyEvent.HDel,
        EditStep.Deadline when item.Cause != DeadlineCause.Kept => KeyEvent.HExpire,
        EditStep.Persist => KeyEvent.HPersist,
        EditStep.Expire => KeyEvent.HExpired,
        _ => null,
    };
}
