using Google.Protobuf;
using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Consensus;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.SystemGroup;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Control.Users;

/// <summary>
/// Changes of users. The reply waits until the local copy of the users shows the change, so a client that creates a user can log in
/// as that user immediately.
/// </summary>
internal sealed class UserRequests(EngineOptions options, SystemRecords records, ISystemGroup group, RaftClock clock)
    : SystemRequestQueue(options.Self, group, clock)
{
    /// <inheritdoc/>
    protected override Progress Check(Change change)
    {
        if (ReadJson(change, UserJson.Default.UserChange) is not { } wanted)
        {
            return Fail(change, BadRequest("the request to change the user is malformed"));
        }

        if (IsDone(wanted, change.Proposed?.User, records.Users))
        {
            return Succeed(change, records.Users.Version, change.Request.Decode().Partition);
        }

        return change.Proposed is null && FindObstacle() is { } obstacle ? Fail(change, BadRequest(obstacle)) : Progress.Pending;
    }

    /// <inheritdoc/>
    protected override bool IsSuperseded(Change change) => change.Proposed?.User.Version <= records.Users.Version;

    /// <inheritdoc/>
    protected override (SystemCommand? Command, Fault? Fault) Plan(Change change)
    {
        UserChange wanted = ReadJson(change, UserJson.Default.UserChange)!;
        (UserUpdate? update, Fault? fault) = wanted.Kind is UserChangeKind.RotateSessionKey or UserChangeKind.EndSessions
            ? PlanRotation(wanted)
            : PlanUser(wanted);
        if (update is null)
        {
            return (null, fault);
        }

        if (UserRecords.LevelOf(update) is var level && FeatureLevel < level)
        {
            string feature = UserRecords.OpensNamedUser(update) ? "'nopass' for a user other than 'default'"
                : UserRecords.SharesSecret(update) ? "a password that another user has too"
                : level == FeatureLevels.Selectors ? "selectors"
                : "passwords of fewer than 32 characters";
            return (null, BadRequest($"{feature} can't be stored until all nodes are upgraded"));
        }

        update.Version = records.Users.Version + 1;
        update.SessionKey = ByteString.CopyFrom(wanted.SessionKey.Span);
        return (new SystemCommand { User = update }, null);
    }

    private static bool IsDone(UserChange wanted, UserUpdate? proposed, UserDirectory users) => wanted.Kind switch
    {
        // All nodes request the same rotation, and the first one counts.
        UserChangeKind.RotateSessionKey => !users.SessionKeys.IsDue(wanted.AskedMs),
        _ when proposed is null => false,
        UserChangeKind.EndSessions => users.SessionKeys.Current.Span.SequenceEqual(wanted.SessionKey.Span),
        _ => users.Find(wanted.Name) is { } known ? UserRecords.Write(known).Equals(proposed.User) : proposed.User is null,
    };

    /// <summary>Explains why the cluster can't have users; null if it can.</summary>
    private string? FindObstacle() =>
        FeatureLevel < FeatureLevels.Users ? "users can't be created until all nodes run a version that supports them"
        : options.ProvesPeers ? null
        : "users require a cluster secret, because without one any client could pose as a node; start the nodes with --cluster-secret-file";

    private (UserUpdate? Update, Fault? Fault) PlanUser(UserChange wanted)
    {
        (User? user, Fault? fault) = UserChanges.Apply(records.Users, wanted);
        return fault is not null ? (null, fault)
            : (user is null ? new UserUpdate { Removed = wanted.Name } : new UserUpdate { User = UserRecords.Write(user) }, null);
    }

    private (UserUpdate? Update, Fault? Fault) PlanRotation(UserChange wanted)
    {
        string? problem = FeatureLevel < FeatureLevels.SessionKeyRotation ? "the session key can't be rotated until all nodes are upgraded"
            : records.Users.Version == 0 ? "the cluster has no users yet, so it has no session key"
            : wanted.SessionKey.Length < SecretText.RandomBytes || wanted.AskedMs <= 0
                ? "the request lacks the new session key or its timestamp"
            : null;
        return problem is null
            ? (new UserUpdate { RotatedMs = wanted.AskedMs, EndsSessions = wanted.Kind == UserChangeKind.EndSessions }, null)
            : (null, BadRequest(problem));
    }
}
