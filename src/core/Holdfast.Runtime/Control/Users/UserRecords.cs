using Google.Protobuf;
using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Control.Users;

/// <summary>The users as group 0 has them on record, and back.</summary>
internal static class UserRecords
{
    // Marks the records that need a higher feature level. An older version skips a hash that it can't read.
    private const string CopyPrefix = "copy:";

    /// <summary>The users of a state of group 0; those of an open cluster while it has none.</summary>
    public static UserDirectory Read(UserState? state) => state is null
        ? UserDirectory.Open
        : new UserDirectory(
            state.Version,
            state.Users.Select(Read),
            new SessionKeys(state.SessionKey.Memory, state.PreviousSessionKey.Memory, state.RotatedMs),
            state.Spaces.Select(SpaceAccessRecords.Read));

    /// <summary>Whether a change lets a user other than the default one log in without a secret.</summary>
    public static bool OpensNamedUser(UserUpdate update) =>
        update.User is { Name: not User.DefaultName } user && user.Rules.Contains("nopass");

    /// <summary>Whether a change gives a user a secret that another user has.</summary>
    public static bool SharesSecret(UserUpdate update) => update.User?.Secrets.Any(IsCopy) == true;

    /// <summary>Whether a change is about the users, roles or privacy of a space.</summary>
    public static bool ConcernsSpace(UserUpdate update) => update.Id != 0 || update.User?.Keyspace.Length > 0;

    /// <summary>Whether a change has a rule for the JSON or search category, which an older version would drop.</summary>
    public static bool NamesModuleCategory(UserUpdate update) =>
        update.User?.Rules.Any(static rule => rule is "+@json" or "-@json" or "+@search" or "-@search") == true;

    /// <summary>The feature level that a change needs.</summary>
    public static uint LevelOf(UserUpdate update) =>
        update.User?.EndedSessions.Count > 0 ? FeatureLevels.EndedSessions
        : UserWords.HasUnsupportedCategoryInSelector(update.User?.Rules ?? []) ? FeatureLevels.UnsupportedCategories
        : ConcernsSpace(update) ? FeatureLevels.SpaceAccess
        : update.User?.Rules.Any(static rule => rule.StartsWith('(')) == true ? FeatureLevels.Selectors
        : NamesModuleCategory(update) ? FeatureLevels.Documents
        : SharesSecret(update) ? FeatureLevels.SharedSecrets
        : OpensNamedUser(update) ? FeatureLevels.NamedUsersWithoutSecrets
        : update.User?.Secrets.Any(secret => PasswordHash.Read(secret.Hash) is not null) == true ? FeatureLevels.SharedSettings
        : update.RotatedMs > 0 ? FeatureLevels.SessionKeyRotation
        : FeatureLevels.Users;

    /// <summary>A user's record.</summary>
    public static UserRecord Write(User user) => new()
    {
        Name = user.Name,
        Rules = { user.Words },
        Secrets =
        {
            user.Secrets.Select(secret => new UserSecret
            {
                Name = secret.Name,
                Hash = (secret.IsCopy ? CopyPrefix : "") + secret.HashText,
                MadeMs = secret.MadeMs,
                EndsMs = secret.EndsMs,
                UsedMs = secret.UsedMs,
            }),
        },
        Password = user.Password?.ToString() ?? "",
        MaxRequests = user.Limits.Requests,
        MaxBytes = user.Limits.Bytes,
        MaxConnections = user.Limits.Connections,
        SessionsFromMs = user.SessionsFromMs,
        EndedSessions = { user.EndedSessions },
        Keyspace = user.Member?.Keyspace ?? "",
        Roles = { user.Member?.Roles ?? [] },
    };

    /// <summary>Changes the state of group 0 by an entry, unless another change came before it.</summary>
    public static void Apply(SystemSnapshot state, UserUpdate update)
    {
        if (update.Version != (state.Users?.Version ?? 0) + 1)
        {
            return;
        }

        state.Users ??= new UserState();
        state.Users.Version = update.Version;
        if (update.RotatedMs > 0)
        {
            state.Users.PreviousSessionKey = update.EndsSessions ? ByteString.Empty : state.Users.SessionKey;
            state.Users.SessionKey = update.SessionKey;
            state.Users.RotatedMs = update.RotatedMs;
            return;
        }

        state.Users.SessionKey = state.Users.SessionKey.IsEmpty ? update.SessionKey : state.Users.SessionKey;
        string name = update.User?.Name ?? update.Removed;
        if (state.Users.Users.FirstOrDefault(user => user.Name == name) is { } before)
        {
            state.Users.Users.Remove(before);
        }

        if (update.User is { } user)
        {
            state.Users.Users.Add(user);
        }

        SpaceAccessRecords.Apply(state.Users, update);
    }

    /// <summary>A word that a newer program wrote is one more thing that the user can't do here.</summary>
    private static User Read(UserRecord record)
    {
        User user = new(record.Name);
        foreach (string word in record.Rules)
        {
            user = UserWords.Apply(user, [word], keepsUnknownCommands: true).User ?? user;
        }

        return user with
        {
            Secrets = [.. record.Secrets.Select(ReadSecret).OfType<Secret>()],
            Password = PasswordHash.Read(record.Password),
            Limits = new UserLimits(record.MaxRequests, record.MaxBytes, record.MaxConnections),
            SessionsFromMs = record.SessionsFromMs,
            EndedSessions = [.. record.EndedSessions],
            Member = record.Keyspace.Length == 0 ? null : new SpaceMember(record.Keyspace, [.. record.Roles]),
        };
    }

    private static bool IsCopy(UserSecret secret) => secret.Hash.StartsWith(CopyPrefix, StringComparison.Ordinal);

    private static Secret? ReadSecret(UserSecret secret)
    {
        string hash = IsCopy(secret) ? secret.Hash[CopyPrefix.Length..] : secret.Hash;
        Secret? read = Secret.Read(secret.Name, hash, secret.MadeMs, secret.EndsMs, secret.UsedMs);
        return read is null ? null : read with { IsCopy = IsCopy(secret) };
    }
}
