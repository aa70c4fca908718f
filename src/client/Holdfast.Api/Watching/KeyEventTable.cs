namespace Holdfast.Api;

/// <summary>The names and types of <see cref="KeyEvent"/>.</summary>
public static class KeyEventTable
{
    /// <summary>The name that Redis publishes.</summary>
    public static string Name(this KeyEvent keyEvent) => keyEvent switch
    {
        KeyEvent.TypeChanged => "type_changed",
        KeyEvent.RenameFrom => "rename_from",
        KeyEvent.RenameTo => "rename_to",
        KeyEvent.MoveFrom => "move_from",
        KeyEvent.MoveTo => "move_to",
        KeyEvent.CopyTo => "copy_to",
        _ => keyEvent.ToString().ToLowerInvariant().Replace("xgroup", "xgroup-", StringComparison.Ordinal),
    };

    /// <summary>The type of key that has the event; null if keys of any type have it, or if a type's descriptor declares it.</summary>
    public static KeyType? Type(this KeyEvent keyEvent) => keyEvent switch
    {
        < KeyEvent.Set => null,
        < KeyEvent.LPush => KeyType.String,
        < KeyEvent.HSet => KeyType.List,
        < KeyEvent.SAdd => KeyType.Hash,
        < KeyEvent.ZAdd => KeyType.Set,
        < KeyEvent.XAdd => KeyType.SortedSet,
        < (KeyEvent)ChangeCause.Escape => KeyType.Stream,
        _ => null,
    };

    /// <summary>Whether the command stores a new value of the event's type, whatever the key held.</summary>
    public static bool Overwrites(this KeyEvent keyEvent) => keyEvent is KeyEvent.Set or KeyEvent.SortStore
        or (>= KeyEvent.SInterStore and <= KeyEvent.SDiffStore) or (>= KeyEvent.ZInterStore and <= KeyEvent.GeoSearchStore);
}
