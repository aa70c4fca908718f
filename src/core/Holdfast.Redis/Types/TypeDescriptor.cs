using Holdfast.Api;

namespace Holdfast.Redis;

/// <summary>What the nodes and the tools know about a value type (docs/internals/adding-a-type.md).</summary>
/// <param name="number">The type.</param>
/// <param name="level">The first feature level at which keys may have the type.</param>
public class TypeDescriptor(KeyType number, uint level)
{
    public KeyType Number => number;

    public string Name => number.Name();

    public uint Level => level;

    /// <summary>Whether only the type's own functions and backups see its keys.</summary>
    public bool IsHidden { get; init; }

    /// <summary>The command that returns the length of a value; null if the tools can't compare values of the type.</summary>
    public string? LengthCommand { get; init; }

    /// <summary>The letter of <c>notify-keyspace-events</c> that selects its events. The default is that of Redis's modules.</summary>
    public char EventClass { get; init; } = 'd';

    /// <summary>Its keyspace events with their names. Those of a type without a range in <see cref="KeyEvent"/> start at 128.</summary>
    public virtual IEnumerable<(KeyEvent Number, string Name)> Events =>
        Enum.GetValues<KeyEvent>().Where(keyEvent => keyEvent.Type() == number).Select(static keyEvent => (keyEvent, keyEvent.Name()));
}
