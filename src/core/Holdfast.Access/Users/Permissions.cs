using System.Collections.Concurrent;
using System.Collections.Immutable;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Access;

/// <summary>What a user may do: whatever its root rules allow, or one of its further selectors. Immutable.</summary>
public sealed class Permissions
{
    private static readonly CommandWord Select = CommandWord.Of("select");

    private ConcurrentDictionary<RequiredCommands, KeyRights>? _listed;

    private Permissions(ImmutableArray<Selector> all) => (All, AllowsAll) = (all, all.Any(static selector => selector.AllowsAll));

    /// <summary>Nothing.</summary>
    public static Permissions None { get; } = new([Selector.None]);

    /// <summary>The root rules, and then the further selectors.</summary>
    public ImmutableArray<Selector> All { get; }

    /// <summary>The rules that stand outside of parentheses.</summary>
    public Selector Root => All[0];

    /// <summary>The selectors that stand in parentheses.</summary>
    public IEnumerable<Selector> Selectors => All.Skip(1);

    /// <summary>Whether there is nothing to check.</summary>
    public bool AllowsAll { get; }

    /// <summary>The keys of all selectors, whatever their commands. They decide which names are shown, and never allow a command.</summary>
    public KeyRights VisibleKeys => field ??= KeyRights.Union([.. All.Select(static selector => selector.Keys)]);

    /// <summary>The words that make them. A selector is a single word, so a version without selectors applies none of its rules.</summary>
    public IReadOnlyList<string> Words => [.. Root.Words, .. Selectors.Select(static selector => $"({string.Join(' ', selector.Words)})")];

    /// <summary>These permissions with other root rules.</summary>
    public Permissions WithRoot(Selector root) => new(All.SetItem(0, root));

    /// <summary>These permissions with one more selector.</summary>
    public Permissions With(Selector selector) => new(All.Add(selector));

    /// <summary>Only the root rules.</summary>
    public Permissions WithoutSelectors() => new([Root]);

    /// <summary>Whether some selector allows a command, leaving its keys and channels aside.</summary>
    public bool AllowsCommand(in CommandWord word)
    {
        foreach (Selector selector in All)
        {
            if (selector.Commands.Allows(word))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>
    /// The rights that apply to a stored key, or to a range that starts at it. Stored keys begin with their database's prefix, which rules
    /// don't mention. As over the Redis protocol, the rules extend to other databases only for a user who may run <c>SELECT</c>.
    /// </summary>
    public KeyRights At(KeyRights keys, ReadOnlySpan<byte> storedKey) =>
        KeyDatabase.Of(storedKey) is > 0 and int database && !keys.AllowsAll && AllowsCommand(Select) ? keys.InDatabase(database) : keys;

    /// <summary>The keys that a listing, count or watch may cover at a stored key: those of the selectors that allow it.</summary>
    public KeyRights ListedAt(RequiredCommands listing, ReadOnlySpan<byte> storedKey) =>
        AllowsAll ? KeyRights.All : At((_listed ??= []).GetOrAdd(listing, FindListed, All), storedKey);

    /// <summary>Whether a listing or watch may show a stored key.</summary>
    public bool MayList(RequiredCommands listing, ReadOnlySpan<byte> storedKey) =>
        ListedAt(listing, storedKey).Allows(storedKey, KeyAccess.Read);

    /// <summary>Whether a watch may show a change. An edit reveals elements, so it needs the command that reads their type.</summary>
    public bool MayWatch(in ChangeItem change) => change.Kind is ChangeKind.Flush or ChangeKind.Slots || MayList(
        RequestCommands.Watch(
            change is { Kind: ChangeKind.Edit, Value: [var type, ..] } ? (KeyType)type
            : change.FinalEdit.IsEmpty ? KeyType.String
            : KeyType.Hash),
        change.Key);

    private static KeyRights FindListed(RequiredCommands listing, ImmutableArray<Selector> all) =>
        KeyRights.Union([.. all.Where(listing.AreAllowedBy).Select(static selector => selector.Keys)]);
}
