using System.Collections.Immutable;
using System.Text;
using Holdfast.Api;

namespace Holdfast.Access;

/// <summary>
/// What a user may do in one space, whether that comes from its ACL rules or from its roles in the space. Key patterns are matched
/// against <c>etcd:SPACE:KEY</c>. Reads count as the command <c>etcd|read</c> in the category <c>@read</c>, and writes as
/// <c>etcd|write</c> in <c>@write</c>. Immutable.
/// </summary>
public sealed class SpaceRules
{
    /// <summary>The prefix that a key pattern needs to apply to any space.</summary>
    internal static readonly byte[] CommonPrefix = [.. "etcd:"u8];

    private static readonly CommandWord Read = new("etcd|read", CommandCategories.Read);
    private static readonly CommandWord Write = new("etcd|write", CommandCategories.Write);

    private readonly byte[] _prefix;
    private readonly ImmutableArray<Selector> _selectors;

    /// <summary>The rules of a user, as of one version of the users.</summary>
    public SpaceRules(UserDirectory users, User user, SpaceName space)
        : this(users.Current, user, space)
    {
    }

    internal SpaceRules(DirectoryVersion users, User user, SpaceName space)
    {
        Space = space;
        SpaceAccess settings = users.AccessTo(space.ToString());
        byte[] prefix = _prefix = Encoding.ASCII.GetBytes(SpaceUsers.PrefixOf(settings.Keyspace));
        if (user.Member is { } member)
        {
            bool applies = settings.IsPrivate && member.Keyspace == settings.Keyspace;
            MayManage = applies && member.Roles.Contains(SpaceUsers.Root);
            _selectors = applies ? [new Selector { Commands = CommandRules.All, Keys = RoleKeys.Of(settings, member, prefix) }] : [];
        }
        else if (settings.IsPrivate && user.IsAnonymous)
        {
            _selectors = [];
        }
        else
        {
            // An administrator could give itself any rule, so hiding the space from it would protect nothing.
            MayManage = Administrators.MayChangeUsers(user);

            // A pattern such as * was written for Redis keys.
            byte[] required = settings.IsPrivate ? prefix : CommonPrefix;
            _selectors = MayManage
                ? user.Permissions.All
                : [.. user.Permissions.All.Select(selector => selector with { Keys = selector.Keys.Under(required) })];
        }

        AllowsAll = Allows(SpaceKeys.All, KeyAccess.Both);
    }

    /// <summary>The space.</summary>
    public SpaceName Space { get; }

    /// <summary>Whether the user may read and write all keys.</summary>
    public bool AllowsAll { get; }

    /// <summary>Whether the user may change the space's users, roles and privacy.</summary>
    public bool MayManage { get; }

    /// <summary>Whether the user may access all the keys. A range is allowed as a whole or not at all.</summary>
    public bool Allows(SpaceKeys keys, KeyAccess use)
    {
        if (AllowsAll)
        {
            return true;
        }

        byte[] start = NameOf(keys.Key.Span);
        ReadOnlySpan<byte> end = keys.IsSingle ? default : keys.IsOpenEnded ? KeyRange.EndOfPrefix(_prefix) : NameOf(keys.End.Span);
        foreach (Selector selector in _selectors)
        {
            if (AllowsCommands(selector, use)
                && (keys.IsSingle ? selector.Keys.Allows(start, use) : selector.Keys.AllowsRange(start, end, use)))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Whether the user has this access to some key of the space.</summary>
    public bool AllowsAnyKey(KeyAccess use) =>
        AllowsAll || _selectors.Any(selector => AllowsCommands(selector, use) && selector.Keys.MayAllowUnder(_prefix, use));

    /// <summary>Whether other rules are the same as these.</summary>
    public bool IsSameAs(SpaceRules other) => (AllowsAll && other.AllowsAll)
        || _selectors.Select(TextOf).SequenceEqual(other._selectors.Select(TextOf), StringComparer.Ordinal);

    /// <summary>A key as patterns see it.</summary>
    public byte[] NameOf(ReadOnlySpan<byte> key) => [.. _prefix, .. key];

    private static string TextOf(Selector selector) => string.Join(' ', selector.Words);

    private static bool AllowsCommands(Selector selector, KeyAccess use) =>
        (!use.HasFlag(KeyAccess.Read) || selector.Commands.Allows(Read))
        && (!use.HasFlag(KeyAccess.Write) || selector.Commands.Allows(Write));
}
