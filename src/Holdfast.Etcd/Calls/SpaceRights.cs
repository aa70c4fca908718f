using System.Text;
using Holdfast.Access;
using Holdfast.Api;

namespace Holdfast.Etcd;

/// <summary>
/// Checks a user's permissions in a space. Key patterns are matched against <c>etcd:SPACE:KEY</c>. Reads count as the command
/// <c>etcd|read</c> in the category <c>@read</c>, and writes as <c>etcd|write</c> in <c>@write</c>.
/// </summary>
internal readonly struct SpaceRights(AccessControl access, Login login, SpaceName space)
{
    private static readonly CommandWord Read = new("etcd|read", CommandCategories.Read);
    private static readonly CommandWord Write = new("etcd|write", CommandCategories.Write);

    /// <summary>Whether the user may access all the keys. A range is allowed as a whole or not at all.</summary>
    public bool Allows(SpaceKeys keys, KeyAccess use)
    {
        if (login.User.MayDoAll)
        {
            return true;
        }

        byte[] start = NameOf(keys.Key.Span);
        ReadOnlySpan<byte> end = keys.IsSingle ? default : keys.IsOpenEnded ? KeyRange.EndOfPrefix(NameOf([])) : NameOf(keys.End.Span);
        foreach (Selector selector in login.User.Permissions.All)
        {
            if (AllowsCommands(selector, use)
                && (keys.IsSingle ? selector.Keys.Allows(start, use) : selector.Keys.AllowsRange(start, end, use)))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Like <see cref="Allows"/>, but records a refusal.</summary>
    public bool Check(SpaceKeys keys, KeyAccess use)
    {
        bool isAllowed = Allows(keys, use);
        if (!isAllowed)
        {
            access.Refused(login, "key", Encoding.UTF8.GetString(NameOf(keys.Key.Span)));
        }

        return isAllowed;
    }

    public void Require(SpaceKeys keys, KeyAccess use)
    {
        if (!Check(keys, use))
        {
            throw EtcdErrors.PermissionDenied;
        }
    }

    /// <summary>Requires the permissions for both branches, as etcd does.</summary>
    public void Require(SpaceTxn txn)
    {
        if (login.User.MayDoAll)
        {
            return;
        }

        foreach (SpaceCompare compare in txn.Compares)
        {
            Require(compare.Keys, KeyAccess.Read);
        }

        foreach (SpaceOperation operation in txn.Success.Concat(txn.Failure))
        {
            switch (operation)
            {
                case SpaceRange range:
                    Require(range.Keys, KeyAccess.Read);
                    break;
                case SpacePut put:
                    Require(new SpaceKeys(put.Key), put.ReturnsPrevious ? KeyAccess.Both : KeyAccess.Write);
                    break;
                case SpaceDelete delete:
                    Require(delete.Keys, delete.ReturnsPrevious ? KeyAccess.Both : KeyAccess.Write);
                    break;
                default:
                    Require((SpaceTxn)operation);
                    break;
            }
        }
    }

    /// <summary>For calls that name no key, such as those on leases: the user needs this access to some key of the space.</summary>
    public void RequireAnyKey(KeyAccess use)
    {
        byte[] prefix = NameOf([]);
        if (!login.User.Permissions.All.Any(selector => AllowsCommands(selector, use) && selector.Keys.MayAllowUnder(prefix, use)))
        {
            access.Refused(login, "key", Encoding.UTF8.GetString(prefix));
            throw EtcdErrors.PermissionDenied;
        }
    }

    private static bool AllowsCommands(Selector selector, KeyAccess use) =>
        (!use.HasFlag(KeyAccess.Read) || selector.Commands.Allows(Read))
        && (!use.HasFlag(KeyAccess.Write) || selector.Commands.Allows(Write));

    private byte[] NameOf(ReadOnlySpan<byte> key) => [.. "etcd:"u8, .. space.Key.Span[SpaceName.Prefix.Length..], (byte)':', .. key];
}
