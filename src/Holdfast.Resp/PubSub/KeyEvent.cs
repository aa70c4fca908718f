using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Resp.PubSub;

/// <summary>
/// What a change of a key is called in Redis. The history has what became of the key, not the command: an INCR is a <c>set</c> here, and what emptied a list a <c>del</c>.
/// </summary>
/// <param name="Class">The class.</param>
/// <param name="Name">The name.</param>
internal readonly record struct KeyEvent(KeyEventClasses Class, string Name)
{
    /// <summary>The events of a change, in their order.</summary>
    public static IReadOnlyList<KeyEvent> Of(in ChangeItem change) => change.Kind switch
    {
        ChangeKind.Delete when change.IsEvicted => [new(KeyEventClasses.Evicted, "evicted")],
        ChangeKind.Delete => [new(KeyEventClasses.Generic, "del")],
        ChangeKind.Expire => [new(KeyEventClasses.Expired, "expired")],
        ChangeKind.Put when change.DeadlineMs == 0 => [new(KeyEventClasses.String, "set")],
        ChangeKind.Put => [new(KeyEventClasses.String, "set"), new(KeyEventClasses.Generic, "expire")],
        ChangeKind.Edit => OfEdit(change),
        _ => [],
    };

    private static List<KeyEvent> OfEdit(in ChangeItem change)
    {
        List<KeyEvent> events = [];
        var reader = new EditReader(change.Value);
        if (reader.Type == KeyType.Stream && change.Value.Length > 1)
        {
            return [.. StreamEvents.Of(change.Value).Select(static name => new KeyEvent(KeyEventClasses.Stream, name))];
        }

        while (reader.TryRead(out EditItem item))
        {
            if (NameOf(reader.Type, item) is { } name && !events.Exists(known => known.Name == name))
            {
                if (name == "rpush")
                {
                    // The first element of a list is at both of its ends.
                    events.RemoveAll(known => known.Name == "lpush");
                }

                events.Add(new KeyEvent(ClassOf(reader.Type), name));
            }
        }

        return events.Count > 0 ? events : [new KeyEvent(KeyEventClasses.Generic, change.DeadlineMs == 0 ? "persist" : "expire")];
    }

    private static KeyEventClasses ClassOf(KeyType type) => type switch
    {
        KeyType.List => KeyEventClasses.List,
        KeyType.Set => KeyEventClasses.Set,
        KeyType.Hash => KeyEventClasses.Hash,
        _ => KeyEventClasses.SortedSet,
    };

    private static string? NameOf(KeyType type, in EditItem item) => (type, item.Step) switch
    {
        (KeyType.List, EditStep.Insert) => item.Index == 0 ? "lpush" : "rpush",
        (KeyType.List, EditStep.Remove) => item.Index == 0 ? "lpop" : "rpop",
        (KeyType.List, EditStep.Set) => "lset",
        (KeyType.Hash, EditStep.Put) => "hset",
        (KeyType.Hash, EditStep.Take) => "hdel",
        (KeyType.Set, EditStep.Put) => "sadd",
        (KeyType.Set, EditStep.Take) => "srem",
        (KeyType.SortedSet, EditStep.Put) => "zadd",
        (KeyType.SortedSet, EditStep.Take or EditStep.Remove) => "zrem",
        _ => null,
    };
}
