using Holdfast.Api;

namespace Holdfast.Access;

/// <summary>An administrator is a user who can log in and change users, and so can undo any other mistake.</summary>
public static class Administrators
{
    private static readonly CommandWord SetUser = CommandWord.Of(Operation.SetUser.Row());

    /// <summary>Whether a user's rules are those of an administrator.</summary>
    public static bool MayChangeUsers(User user) => user.Permissions.AllowsCommand(SetUser);

    /// <summary>Whether a user is an administrator at a time.</summary>
    public static bool Includes(User user, long unixMs) =>
        user.IsOn && MayChangeUsers(user)
        && (user.NeedsNoSecret || user.TakesCertificate || user.Password is not null
            || user.Secrets.Any(secret => !secret.HasEnded(unixMs)));

    /// <summary>The refusal to lose the named users as administrators, if they are the last ones; otherwise null.</summary>
    public static Fault? RefuseLoss(UserDirectory users, IReadOnlyCollection<string> names, long unixMs)
    {
        if (!names.Any(name => users.Find(name) is { } user && Includes(user, unixMs)))
        {
            return null;
        }

        string[] all = [.. users.All.Where(user => Includes(user, unixMs)).Select(user => user.Name)];
        if (!all.All(names.Contains))
        {
            return null;
        }

        string detail = $"this change would take administrator access from {string.Join(" and ", all.Select(Deed.Quote))}, "
            + $"and then {UserChange.LockoutWarning}; "
            + "create another administrator first, or confirm the change with 'holdfast user ... --yes' (over HTTP: ?force=true)";
        return new Fault(FaultCode.BadRequest, Outcome.NotApplied, detail);
    }
}
