using Holdfast.Api;

namespace Holdfast.Access;

/// <summary>What becomes of the users by a change that somebody asks for.</summary>
public static class UserChanges
{
    /// <summary>The most users of a cluster, besides those of its spaces, and the most of each space.</summary>
    public const int MaxUsers = 4096;

    /// <summary>The most secrets of a user.</summary>
    public const int MaxSecrets = 16;

    private const int MaxNameLength = 128;

    /// <summary>
    /// The user after a change; null when it is to go. Else the fault says why it can't be done.
    /// </summary>
    public static (User? User, Fault? Fault) Apply(UserDirectory users, UserChange change)
    {
        (User? user, Fault? fault) = Change(users, change);
        bool isSafe = fault is not null || change.Force || (user is not null && Administrators.Includes(user, change.AskedMs));
        return !isSafe && Administrators.RefuseLoss(users, [change.Name], change.AskedMs) is { } lockout ? (null, lockout) : (user, fault);
    }

    private static (User? User, Fault? Fault) Change(UserDirectory users, UserChange change)
    {
        User? before = users.Find(change.Name);
        if (RefuseKind(users, change, before) is { } refusal)
        {
            return (null, refusal);
        }

        if (change.Kind == UserChangeKind.Remove)
        {
            return (null, null);
        }

        (User? after, string problem) = UserWords.Apply(before ?? new User(change.Name), change.Rules, change.KeepsUnknownCommands);
        if (after is null)
        {
            return (null, Bad(problem));
        }

        after = WithSecrets(after, change) with { Member = change.Member ?? after.Member };
        if (SpaceUsers.FindProblem(after) is { } misfit)
        {
            return (null, Bad(misfit));
        }

        if (after.Secrets.Count > MaxSecrets || after.Secrets.DistinctBy(secret => secret.Name, StringComparer.Ordinal).Count() < after.Secrets.Count)
        {
            return (null, Bad($"a user can have at most {MaxSecrets} secrets, and their names must be unique"));
        }

        IEnumerable<Secret> OfOthers(Secret secret) =>
            from holder in users.HoldersOf(secret.Hash) where holder.User.Name != change.Name select holder.Secret;
        if (after.Secrets.Any(secret => OfOthers(secret).Any(other => !other.IsFromRule || !secret.IsFromRule)))
        {
            return (null, new Fault(FaultCode.AlreadyExists, Outcome.NotApplied,
                "another user already has this secret, and users can share only passwords that ACL rules have set"));
        }

        Secret Mark(Secret secret) => secret with { IsCopy = OfOthers(secret).Any(static other => !other.IsCopy) };
        after = after with { Secrets = [.. after.Secrets.Select(Mark)] };

        PasswordHash? password = change.Password switch
        {
            null => after.Password,
            "" => null,
            var text => PasswordHash.Read(text),
        };
        if (change.Password is { Length: > 0 } && password is null)
        {
            return (null, Bad("the password hash is malformed"));
        }

        after = after with { Password = password, Limits = change.Limits ?? after.Limits, EndedSessions = before?.EndedSessions ?? [] };
        return (HasOtherLogin(before, after) ? after with { SessionsFromMs = Math.Max(change.AskedMs, after.SessionsFromMs) } : after, null);
    }

    private static Fault? RefuseKind(UserDirectory users, UserChange change, User? before)
    {
        string? keyspace = (change.Member ?? before?.Member)?.Keyspace;
        int maxLength = keyspace is null ? MaxNameLength : SpaceAccessChanges.MaxNameLength;
        int length = change.Name.Length - (keyspace is null ? 0 : SpaceUsers.PrefixOf(keyspace).Length);
        if (length <= 0 || length > maxLength || change.Name.Any(static letter => char.IsWhiteSpace(letter) || char.IsControl(letter)))
        {
            return Bad($"a user name must have 1 to {maxLength} characters and no spaces");
        }

        if (change.IfVersion is { } version && version != users.Version)
        {
            return new Fault(FaultCode.ConditionFailed, Outcome.NotApplied, "another change to the users came first");
        }

        if (before is not null && (change.Kind == UserChangeKind.Add || (change.OnlyIfUnprotected && before.IsProtected)))
        {
            return new Fault(FaultCode.AlreadyExists, Outcome.NotApplied, $"user '{change.Name}' already exists");
        }

        if (before is null && change.Kind is UserChangeKind.Update or UserChangeKind.Remove)
        {
            return new Fault(FaultCode.NotFound, Outcome.NotApplied, $"there is no user '{change.Name}'");
        }

        return change.Kind == UserChangeKind.Remove && change.Name == User.DefaultName ? Bad(
            "the user 'default' can't be removed; disable it with the rule 'off'")
            : before is null && users.Count >= MaxUsers && users.All.Count(user => user.Member?.Keyspace == keyspace) >= MaxUsers
                ? Bad($"a {(keyspace is null ? "cluster" : "keyspace")} can have at most {MaxUsers} users")
            : null;
    }

    private static User WithSecrets(User user, UserChange change)
    {
        HashSet<string> gone = [.. change.RemoveSecrets, .. change.AddSecrets.Select(secret => secret.Name)];
        IEnumerable<Secret> added = change.AddSecrets.Select(static record => ReadSecret(record)).OfType<Secret>();
        IEnumerable<Secret> kept = user.Secrets
            .Where(secret => !gone.Contains(secret.Name))
            .Select(secret => secret with { UsedMs = Math.Max(secret.UsedMs, change.UsedSecrets.GetValueOrDefault(secret.Name)) });
        Secret[] secrets = [.. kept, .. added];
        return user with { Secrets = secrets, NeedsNoSecret = user.NeedsNoSecret && secrets.Length == 0 };
    }

    private static Secret? ReadSecret(SecretRecord record) =>
        Secret.Read(record.Name, record.Hash, record.MadeMs, record.EndsMs, record.UsedMs);

    /// <summary>Whether somebody who could log in before can't any more, if only as another user of this name.</summary>
    private static bool HasOtherLogin(User? before, User after) =>
        before is null
        || (before.IsOn && !after.IsOn)
        || (before.NeedsNoSecret && !after.NeedsNoSecret)
        || before.Password?.ToString() != after.Password?.ToString()
        || before.Secrets.Any(secret => after.Secrets.All(left => left.Hash != secret.Hash));

    private static Fault Bad(string detail) => new(FaultCode.BadRequest, Outcome.NotApplied, detail);
}
