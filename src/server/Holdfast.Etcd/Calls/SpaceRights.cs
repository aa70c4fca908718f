using System.Text;
using Holdfast.Access;
using Holdfast.Api;

namespace Holdfast.Etcd;

/// <summary>Checks the requests of a login against its <see cref="SpaceRules"/>, and records refusals.</summary>
internal readonly struct SpaceRights(AccessControl access, Login login, SpaceName space)
{
    private readonly SpaceRules _rules = login.RulesIn(space);

    /// <summary>Whether the user may read and write all keys.</summary>
    public bool AllowsAll => _rules.AllowsAll;

    /// <inheritdoc cref="SpaceRules.Allows"/>
    public bool Allows(SpaceKeys keys, KeyAccess use) => _rules.Allows(keys, use);

    /// <summary>Like <see cref="Allows"/>, but records a refusal.</summary>
    public bool Check(SpaceKeys keys, KeyAccess use)
    {
        bool isAllowed = Allows(keys, use);
        if (!isAllowed)
        {
            access.Refused(login, "key", Encoding.UTF8.GetString(_rules.NameOf(keys.Key.Span)));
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
        if (AllowsAll)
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
        if (!_rules.AllowsAnyKey(use))
        {
            access.Refused(login, "key", Encoding.UTF8.GetString(_rules.NameOf([])));
            throw EtcdErrors.PermissionDenied;
        }
    }

    /// <summary>Requires the space's <c>root</c> role, or an administrator of the cluster.</summary>
    public void RequireManagement()
    {
        if (!_rules.MayManage)
        {
            access.Refused(login, "command", "acl|setuser");
            throw EtcdErrors.PermissionDenied;
        }
    }
}
