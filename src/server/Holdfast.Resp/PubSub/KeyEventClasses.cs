using System.Text;
using Holdfast.Api;
using Holdfast.Redis;

namespace Holdfast.Resp.PubSub;

/// <summary>Which changes of keys are told to whom listens: the letters of <c>notify-keyspace-events</c>.</summary>
[Flags]
internal enum KeyEventClasses
{
    /// <summary>None.</summary>
    None = 0,

    /// <summary><c>K</c>: in the channel of the key.</summary>
    Keyspace = 1 << 0,

    /// <summary><c>E</c>: in the channel of the event.</summary>
    Keyevent = 1 << 1,

    /// <summary><c>g</c>: what happens to keys of any type.</summary>
    Generic = 1 << 2,

    /// <summary><c>$</c>.</summary>
    String = 1 << 3,

    /// <summary><c>l</c>.</summary>
    List = 1 << 4,

    /// <summary><c>s</c>.</summary>
    Set = 1 << 5,

    /// <summary><c>h</c>.</summary>
    Hash = 1 << 6,

    /// <summary><c>z</c>.</summary>
    SortedSet = 1 << 7,

    /// <summary><c>x</c>: a key's time has come.</summary>
    Expired = 1 << 8,

    /// <summary><c>e</c>.</summary>
    Evicted = 1 << 9,

    /// <summary><c>t</c>: a stream has changed.</summary>
    Stream = 1 << 10,

    /// <summary><c>d</c>: the types that Redis has as modules.</summary>
    Module = 1 << 11,

    /// <summary><c>m</c>: a read found no key.</summary>
    Miss = 1 << 12,

    /// <summary><c>n</c>: a key is new.</summary>
    New = 1 << 13,

    /// <summary><c>o</c>: a key's whole value was replaced.</summary>
    Overwritten = 1 << 14,

    /// <summary><c>c</c>: a key's value was replaced by one of another type.</summary>
    TypeChanged = 1 << 15,

    /// <summary><c>S</c>: with a hash's fields, in the channel of the key.</summary>
    SubkeySpace = 1 << 16,

    /// <summary><c>T</c>: with a hash's fields, in the channel of the event.</summary>
    SubkeyEvent = 1 << 17,

    /// <summary><c>I</c>: in the channel of each field.</summary>
    SubkeyItem = 1 << 18,

    /// <summary><c>V</c>: with a hash's fields, in the channel of the event and key.</summary>
    SubkeySpaceEvent = 1 << 19,

    /// <summary>The channels that name fields.</summary>
    Subkeys = SubkeySpace | SubkeyEvent | SubkeyItem | SubkeySpaceEvent,

    /// <summary><c>A</c>.</summary>
    All = Generic | String | List | Set | Hash | SortedSet | Expired | Evicted | Stream | Module,
}

/// <summary>The letters.</summary>
internal static class KeyEventLetters
{
    private static readonly (char Letter, KeyEventClasses Class)[] Letters =
    [
        ('g', KeyEventClasses.Generic), ('$', KeyEventClasses.String), ('l', KeyEventClasses.List), ('s', KeyEventClasses.Set), ('h', KeyEventClasses.Hash), ('z', KeyEventClasses.SortedSet),
        ('x', KeyEventClasses.Expired), ('e', KeyEventClasses.Evicted), ('t', KeyEventClasses.Stream), ('d', KeyEventClasses.Module), ('n', KeyEventClasses.New),
        ('o', KeyEventClasses.Overwritten), ('c', KeyEventClasses.TypeChanged),
        ('K', KeyEventClasses.Keyspace), ('E', KeyEventClasses.Keyevent), ('m', KeyEventClasses.Miss),
        ('S', KeyEventClasses.SubkeySpace), ('T', KeyEventClasses.SubkeyEvent), ('I', KeyEventClasses.SubkeyItem),
        ('V', KeyEventClasses.SubkeySpaceEvent),
    ];

    private static readonly Dictionary<char, KeyEventClasses> ClassByLetter = Letters.ToDictionary();

    /// <summary>The class that selects an event.</summary>
    public static KeyEventClasses ClassOf(KeyEvent keyEvent) => keyEvent switch
    {
        KeyEvent.New => KeyEventClasses.New,
        KeyEvent.Overwritten => KeyEventClasses.Overwritten,
        KeyEvent.TypeChanged => KeyEventClasses.TypeChanged,
        KeyEvent.Expired => KeyEventClasses.Expired,
        KeyEvent.Evicted => KeyEventClasses.Evicted,
        _ => ClassByLetter[keyEvent.Describe().Type?.EventClass ?? 'g'],
    };

    /// <summary>As Redis writes it.</summary>
    public static string Write(KeyEventClasses classes)
    {
        bool hasAll = (classes & KeyEventClasses.All) == KeyEventClasses.All;
        var text = new StringBuilder(hasAll ? "A" : "");
        foreach ((char letter, KeyEventClasses one) in Letters)
        {
            if ((classes & one) != KeyEventClasses.None && !(hasAll && (one & KeyEventClasses.All) != KeyEventClasses.None))
            {
                text.Append(letter);
            }
        }

        return text.ToString();
    }

    /// <summary>Reads letters; null when one is none.</summary>
    public static KeyEventClasses? Read(ReadOnlySpan<byte> text)
    {
        KeyEventClasses classes = KeyEventClasses.None;
        foreach (byte letter in text)
        {
            KeyEventClasses one = letter == 'A' ? KeyEventClasses.All : ClassByLetter.GetValueOrDefault((char)letter);
            if (one == KeyEventClasses.None)
            {
                return null;
            }

            classes |= one;
        }

        return classes;
    }
}
