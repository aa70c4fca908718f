using Google.Protobuf;
using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Consensus;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.SystemGroup;
using Holdfast.Runtime.Peers;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Control.Users;

/// <summary>
/// Changes of users. The reply waits until the local copy of the users shows the change, so a client that creates a user can log in
/// as that user immediately. A logout also waits for the other nodes. So does a change of the access to a space, because etcd clients
/// send each call to another node.
/// </summary>
internal sealed class UserRequests(
    EngineOptions options, SystemRecords records, ISystemGroup group, PeerTable peers, RaftClock clock, SeededRandom random,
    Func<bool> hasProxies)
    : SystemRequestQueue(options.Self, group, clock)
{
    /// <summary>How long a reply waits for the other nodes. One that is silent for longer gets the change when it is back.</summary>
    private const long SpreadTimeoutMicros = 2_000_000;

    private const long YieldMicros = 100_000;

    private Change? _lastSpaceChange;
    private (ulong Version, long Micros) _lastWin;

    /// <inheritdoc/>
    protected override SiteRole Site => records.Settings.Site;

    /// <summary>Browser sessions belong to one site.</summary>
    protected override bool IsCopied(Change change) => Site.CopiesUsers && ReadJson(change, UserJson.Default.UserChange)?.Kind
        is not (UserChangeKind.RotateSessionKey or UserChangeKind.EndSessions or UserChangeKind.LogOut);

    /// <inheritdoc/>
    protected override Progress Check(Change change)
    {
        if (change.Proposed?.User is { Id: not 0 } proposed)
        {
            return CheckSpread(change, proposed);
        }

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
        (UserUpdate? update, Fault? fault) = wanted.Kind switch
        {
            UserChangeKind.RotateSessionKey or UserChangeKind.EndSessions => PlanRotation(wanted),
            UserChangeKind.SpaceAccess => PlanSpaceChange(change, wanted),
            UserChangeKind.LogOut => PlanLogout(change, wanted),
            _ => PlanUser(wanted),
        };
        if (update is null)
        {
            return (null, fault);
        }

        // A logout, the only other change that needs a newer level, adapts to the level.
        if (FeatureLevel < UserRecords.LevelOf(update))
        {
            return (null, BadRequest("a selector with a category that Holdfast lacks can't be stored until all nodes are upgraded"));
        }

        if (UserSizeLimits.FindProblem(records.StoredUsers, update, options.Budget) is { } excess)
        {
            return (null, BadRequest(excess));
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
        options.ProvesPeers || (options.IsStandalone && peers.All.Count == 0 && !hasProxies()) ? null
        : "users require a cluster secret, because without one any client could pose as a node; start the nodes with --cluster-secret-file";

    private (UserUpdate? Update, Fault? Fault) PlanUser(UserChange wanted)
    {
        (User? user, Fault? fault) = UserChanges.Apply(records.Users, wanted);
        return fault is not null ? (null, fault)
            : (user is null ? new UserUpdate { Removed = wanted.Name } : new UserUpdate { User = UserRecords.Write(user) }, null);
    }

    // Later changes may have overwritten its effect, and another node's change may have the same one, so only the id identifies it.
    private Progress CheckSpread(Change change, UserUpdate proposed)
    {
        if (change.CommittedMicros is null && !records.RecentUserChanges.Contains(proposed.Id))
        {
            return records.Users.Version < proposed.Version + SpaceAccessRecords.RecentChanges
                ? Progress.Pending
                : Fail(change, new Fault(FaultCode.Timeout, Outcome.Unknown, "the users changed too many times during the request"));
        }

        if (change.CommittedMicros is null)
        {
            change.CommittedMicros = NowMicros;
            _lastWin = (proposed.Version, NowMicros);
        }

        long untilMicros = Math.Min(change.CommittedMicros.Value + SpreadTimeoutMicros, change.Request.DeadlineMicros);
        return IsSpread(proposed.Version) || NowMicros >= untilMicros ? Succeed(change, proposed.Version) : Progress.Committed;
    }

    private bool IsSpread(ulong version) => peers.All.All(peer => !peers.IsUp(peer) || peer.Report?.UserVersion >= version);

    // The leader learns of each version first, and would always win the next one. So a recent winner lets the other nodes go first.
    private bool Yields() => NowMicros < _lastWin.Micros + YieldMicros
        && records.Users.Version < _lastWin.Version + (ulong)peers.All.Count && !IsSpread(records.Users.Version);

    private (UserUpdate? Update, Fault? Fault) PlanSpaceChange(Change change, UserChange wanted)
    {
        // Only one proposal for a version can win, so planning the others would be wasted work.
        if ((_lastSpaceChange is { Proposed: not null } last && !IsSuperseded(last) && NowMicros < last.RetryMicros) || Yields())
        {
            return (null, null);
        }

        SpaceAccessEffect effect = SpaceAccessChanges.Apply(records.Users, wanted);
        if (effect.Fault is not null)
        {
            return (null, effect.Fault);
        }

        _lastSpaceChange = change;
        UserUpdate update = SpaceAccessRecords.Write(effect, records.Users);
        update.Id = IdOf(change);
        return (update, null);
    }

    // Until all nodes can store single sessions, a logout also ends the user's older ones.
    private (UserUpdate? Update, Fault? Fault) PlanLogout(Change change, UserChange wanted)
    {
        if (records.Users.Find(wanted.Name) is not { } user)
        {
            return (null, new Fault(FaultCode.NotFound, Outcome.NotApplied, $"there is no user '{wanted.Name}'"));
        }

        user = user.WithoutSession(wanted.SessionBeganMs, FeatureLevel >= FeatureLevels.EndedSessions ? UserSessions.MaxListed : 0);
        return (new UserUpdate { User = UserRecords.Write(user), Id = IdOf(change) }, null);
    }

    private ulong IdOf(Change change) => change.Proposed?.User.Id is > 0 and var id ? id : random.NextUInt64() | 1;

    private (UserUpdate? Update, Fault? Fault) PlanRotation(UserChange wanted)
    {
        string? problem = records.Users.Version == 0 ? "the cluster has no users yet, so it has no session key"
            : wanted.SessionKey.Length < SecretText.RandomBytes || wanted.AskedMs <= 0
                ? "the request lacks the new session key or its timestamp"
            : null;
        return problem is null
            ? (new UserUpdate { RotatedMs = wanted.AskedMs, EndsSessions = wanted.Kind == UserChangeKind.EndSessions }, null)
            : (null, BadRequest(problem));
    }
}
