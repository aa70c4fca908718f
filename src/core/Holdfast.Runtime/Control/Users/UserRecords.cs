using Google.Protobuf;
using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Control.Users;

/// <summary>The users as group 0 has them on record, and back.</summary>
internal static class UserRecords
{
    // Marks a secret that another user had first.
    private const string CopyPrefix = "copy:";

    /// <summary>The feature level that a change needs.</summary>
    public static uint LevelOf(UserUpdate update) =>
        update.User?.EndedSessions.Count > 0 ? FeatureLevels.EndedSessions
        : UserWords.HasUnsupportedCategoryInSelector(update.User?.Rules ?? []) ? FeatureLevels.UnsupportedCategories
        : FeatureLevels.Oldest;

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

    /// <summary>The bytes that a record adds to the encoded users.</summary>
    public static long BytesOf(UserRecord record) =>
        CodedOutputStream.ComputeTagSize(UserState.UsersFieldNumber) + CodedOutputStream.ComputeMessageSize(record);

    /// <summary>Changes the state of group 0 by an entry, unless another change came before it.</summary>
    /// <returns>By how many bytes the record of the entry's user has grown.</returns>
    public static long Apply(SystemSnapshot state, UserUpdate update)
    {
        if (update.Version != (state.Users?.Version ?? 0) + 1)
        {
            return 0;
        }

        state.Users ??= new UserState();
        state.Users.Version = update.Version;
        if (update.RotatedMs > 0)
        {
            state.Users.PreviousSessionKey = update.EndsSessions ? ByteString.Empty : state.Users.SessionKey;
            state.Users.SessionKey = update.SessionKey;
            state.Users.RotatedMs = update.RotatedMs;
            return 0;
        }

        state.Users.SessionKey = state.Users.SessionKey.IsEmpty ? update.SessionKey : state.Users.SessionKey;
        string name = update.User?.Name ?? update.Removed;
        long growth = 0;
        for (int i = state.Users.Users.Count - 1; i >= 0; i--)
        {
            if (state.Users.Users[i].Name == name)
            {
                growth -= BytesOf(state.Users.Users[i]);
                state.Users.Users.RemoveAt(i);
                break;
            }
        }

        if (update.User is { } user)
        {
            growth += BytesOf(user);
            state.Users.Users.Add(user);
        }

        SpaceAccessRecords.Apply(state.Users, update);
        return growth;
    }

    /// <summary>A word that a newer program wrote is one more thing that the user can't do here.</summary>
    public static User Read(UserRecord record)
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
