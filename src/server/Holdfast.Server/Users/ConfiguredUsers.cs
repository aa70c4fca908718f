using System.Security.Cryptography;
using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime;
using Holdfast.Server.Hosting;
using Holdfast.Server.Logging;
using Microsoft.Extensions.Logging;

namespace Holdfast.Server.Users;

/// <summary>
/// Stores the users of HOLDFAST_ADMIN_SECRET or of a Redis configuration in the cluster. The node serves nobody until that is done. It
/// records a slow hash of each definition that it has stored, so that a restart doesn't bring back a password that was replaced since,
/// and removes the recorded users that the configuration no longer has.
/// </summary>
internal sealed class ConfiguredUsers
{
    private const int FailuresBeforeLogging = 30;

    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(100);

    private readonly FrontOptions _options;
    private readonly DataFiles? _files;
    private readonly IEngine _engine;
    private readonly ILogger _log;
    private readonly FirstAdministrator? _admin;
    private readonly UserConfigurationCheck _check;
    private readonly UserDirectory? _privateUsers;
    private readonly bool _mayHaveUsers;
    private readonly IReadOnlyList<ConfiguredUser> _users;
    private readonly ConfiguredUserRecord _record;
    private readonly Dictionary<string, HostProblem> _refused = [];
    private HashSet<string> _sharing = [];
    private (UserDirectory? Users, int Replicas) _checked;
    private volatile bool _isPending;
    private uint? _awaitedLevel;

    /// <param name="options">The configuration.</param>
    /// <param name="files">The node's data directory; null for a proxy.</param>
    /// <param name="engine">Has the stored users, and shows problems.</param>
    /// <param name="log">Takes messages for the operator.</param>
    public ConfiguredUsers(FrontOptions options, DataFiles? files, IEngine engine, ILogger log)
    {
        (_options, _files, _engine, _log) = (options, files, engine, log);
        _admin = options.AdminSecret is { } secret ? new FirstAdministrator(secret) : null;
        _check = new UserConfigurationCheck(options.Users, _admin);
        _privateUsers = options is ServerOptions { PrivateSecret: { } only } ? UsersOf(only) : null;
        _mayHaveUsers = options.ProvesPeers || options.IsStandalone;
        _record = new ConfiguredUserRecord(files, log);

        // The definition that every cluster starts with needs storing only where it replaces another.
        _users = options.OpenDefaultUser is { } open && _mayHaveUsers && _record.Names.Contains(open.Name) ? [open] : options.Users;
        _isPending = _users.Count > 0 || _admin is not null || RemovedNames.Any();
    }

    /// <summary>Whether the node must not serve clients yet.</summary>
    public bool IsPending => _isPending;

    /// <summary>Whether <see cref="ApplyAsync"/> has skipped a user that the cluster can store now, after an upgrade.</summary>
    public bool HasUsersToApply => ActiveLevel >= _awaitedLevel;

    /// <summary>Whether only <see cref="ServerOptions.PrivateSecret"/> counts.</summary>
    public bool IsPrivate => _privateUsers is not null;

    /// <summary>The users that the front ends go by.</summary>
    public UserDirectory Current =>
        _privateUsers is not null ? _privateUsers
        : _admin is not null ? _admin.Restrict(_engine.Users)
        : _isPending ? UserDirectory.Locked
        : _mayHaveUsers && _engine.PartitionCount == 0 ? WhileStarting(_engine.Users)
        : _engine.Users;

    private uint? ActiveLevel => _engine.View.Current.FeatureLevel?.Active;

    // The default user can't be removed, and resetting it would open the cluster.
    private IEnumerable<string> RemovedNames =>
        _mayHaveUsers ? _record.Names.Except([User.DefaultName, .. _users.Select(static user => user.Name)]) : [];

    /// <summary>A salt for the slow hash of a password.</summary>
    public static byte[] NewSalt() => RandomNumberGenerator.GetBytes(PasswordHash.SaltBytes);

    /// <summary>Logs and shows what the node ignores of its configuration. Call it periodically, after <see cref="ApplyAsync"/>.</summary>
    public void ReportProblems()
    {
        (UserDirectory users, int replicas) = (_engine.Users, _engine.View.Latest is { Id: not null } view ? view.Replicas : 0);
        if ((users, replicas) != _checked)
        {
            _checked = (users, replicas);
            ForgetDeletedUsers(users);
            WarnOfSharedSecrets(users);
            HostProblem[] problems =
                [.. _refused.Values, .. _check.FindProblems(users), .. MinReplicasCheck.FindProblems(_options, replicas)];
            foreach (HostProblem problem in problems.Except(_engine.HostProblems))
            {
                _log.ConfigurationWarning($"this {(_files is null ? "proxy" : "node")} {problem.What}: {problem.Remedy}");
            }

            _engine.HostProblems = problems;
        }
    }

    /// <summary>Stores the users whose definitions are new to this node, and retries until the cluster accepts or refuses each.</summary>
    public async Task ApplyAsync(IRequestGate gate, CancellationToken cancellation)
    {
        while (_isPending && gate.PartitionCount == 0)
        {
            await Task.Delay(RetryInterval, cancellation);
        }

        await SecureClusterAsync(gate, cancellation);
        await RemoveUsersAsync(gate, cancellation);
        Dictionary<string, PasswordHash> record = [];
        _awaitedLevel = null;
        _refused.Clear();
        _checked = default;
        foreach (ConfiguredUser user in _users)
        {
            string definition = string.Join('\n', user.Rules);
            PasswordHash? applied = _record.Find(user.Name);
            bool isUnchanged = applied?.IsOf(definition) == true;
            if (!isUnchanged || _engine.Users.Find(user.Name) is null or { Name: User.DefaultName, IsProtected: false })
            {
                // A new node may have an outdated configuration, which must not bring back a revoked password.
                bool isDone = await TryStoreAsync(gate, user, onlyIfUnprotected: applied is null || isUnchanged, cancellation);
                applied = isDone ? PasswordHash.Make(definition, NewSalt()) : applied;
            }

            if (applied is not null)
            {
                record[user.Name] = applied;
            }
        }

        _record.Replace(record);
        _isPending = false;
    }

    /// <summary>The node's copy may still lack the change that closed the cluster.</summary>
    private static UserDirectory WhileStarting(UserDirectory users) => users.Default.IsProtected ? users : UserDirectory.StatusOnly;

    private static UserDirectory UsersOf(string secret) =>
        new(0, [UserWords.Apply(User.Open, PasswordRules.Hash(User.Open, ["resetpass", ">" + secret], NewSalt)).User!], default);

    private static long NowMs() => DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();

    private void WarnOfSharedSecrets(UserDirectory users)
    {
        HashSet<string> sharing = [.. users.SharingUsers.Select(static names => string.Join(", ", names.Select(name => Deed.Quote(name))))];
        foreach (string names in sharing.Except(_sharing))
        {
            _log.ConfigurationWarning($"the users {names} have the same secret, so it works only with a user name, not as a bearer token");
        }

        _sharing = sharing;
    }

    private async Task SecureClusterAsync(IRequestGate gate, CancellationToken cancellation)
    {
        int failures = 0;
        while (_admin?.NextChange(_engine.Users, NowMs()) is { } change)
        {
            if (await UserQuestion.AskAsync(gate, change, NowMs()).WaitAsync(cancellation) is { } fault)
            {
                await WaitToRetryAsync(change, fault, ++failures, cancellation);
            }
            else if (change.Name == FirstAdministrator.Name)
            {
                _log.FirstUserCreated(change.Name);
            }
            else
            {
                _log.AnonymousAccessDisabled();
            }
        }
    }

    // A new cluster is briefly at a lower level too, but nothing holds it there.
    private bool HasNodeBelow(uint level) => _engine.View.Current.FeatureLevel?.HeldBackBy.Any(hold => hold.Supports < level) == true;

    // A user that is created later under the same name is not the configuration's to remove.
    private void ForgetDeletedUsers(UserDirectory users)
    {
        if (users.Version > 0)
        {
            _record.Forget(name => users.Find(name) is null);
        }
    }

    private async Task RemoveUsersAsync(IRequestGate gate, CancellationToken cancellation)
    {
        int misses = 0;
        foreach (string name in RemovedNames)
        {
            if (name == FirstAdministrator.Name && _admin?.IsStoredIn(_engine.Users) == true)
            {
                continue;
            }

            // Even the last administrator goes: a line in the configuration brings one back.
            var change = new UserChange { Kind = UserChangeKind.Remove, Name = name, Force = true };
            for (int failures = 1; ; failures++)
            {
                if (await UserQuestion.AskAsync(gate, change, NowMs()).WaitAsync(cancellation) is not { } fault)
                {
                    _log.ConfiguredUserRemoved(name);
                    break;
                }

                // Another node has removed it, unless this node's copy of the users is still outdated.
                if (fault.Code == FaultCode.NotFound && ++misses >= FailuresBeforeLogging)
                {
                    break;
                }

                await WaitToRetryAsync(change, fault, failures, cancellation);
            }
        }
    }

    private Task WaitToRetryAsync(UserChange change, Fault fault, int failures, CancellationToken cancellation)
    {
        if (failures == FailuresBeforeLogging)
        {
            _log.ConfiguredUserNotSaved(change.Name, fault.Detail);
        }

        return Task.Delay(RetryInterval, cancellation);
    }

    private bool IsProtected(ConfiguredUser user) => _engine.Users.Find(user.Name) is { IsProtected: true };

    /// <summary>Returns false if the user has to wait until all nodes are upgraded, or is refused.</summary>
    private async Task<bool> TryStoreAsync(IRequestGate gate, ConfiguredUser user, bool onlyIfUnprotected, CancellationToken cancellation)
    {
        List<string> rules = PasswordRules.Hash(_engine.Users.Find(user.Name) ?? new User(user.Name), user.Rules, NewSalt);
        var change = new UserChange
        {
            Kind = UserChangeKind.Set,
            Name = user.Name,
            Rules = rules,
            Force = true,
            KeepsUnknownCommands = true,
            OnlyIfUnprotected = onlyIfUnprotected,
        };

        uint level = UserWords.HasUnsupportedCategoryInSelector(rules) ? FeatureLevels.UnsupportedCategories : FeatureLevels.Oldest;
        int refusals = 0;
        for (int failures = 1; ; failures++)
        {
            if (await UserQuestion.AskAsync(gate, change, NowMs()).WaitAsync(cancellation) is not { } fault)
            {
                _log.ConfiguredUserSaved(user.Name);
                return true;
            }

            if (fault.Code == FaultCode.AlreadyExists && onlyIfUnprotected && IsProtected(user))
            {
                _log.ConfiguredUserIgnored(user.Name);
                return true;
            }

            // A rollout waits for this node to be ready. Only the default user's rules can be what keeps the cluster closed.
            if (fault.Code == FaultCode.BadRequest && user.Name != User.DefaultName && ActiveLevel < level
                && (HasNodeBelow(level) || failures >= FailuresBeforeLogging))
            {
                _awaitedLevel = Math.Min(_awaitedLevel ?? level, level);
                _log.ConfiguredUserPostponed(user.Name, fault.Detail);
                return false;
            }

            // The first refusals may come from an outdated copy of the users or of the feature level.
            bool isRefused = fault.Code == FaultCode.AlreadyExists || (fault.Code == FaultCode.BadRequest && ActiveLevel >= level);
            if (isRefused && ++refusals == FailuresBeforeLogging)
            {
                GiveUp(user, fault);
                return false;
            }

            await WaitToRetryAsync(change, fault, failures, cancellation);
        }
    }

    private void GiveUp(ConfiguredUser user, Fault fault)
    {
        string what = $"user {Deed.Quote(user.Name)} of {user.Source}";
        if (user.Name == User.DefaultName)
        {
            // Serving without this definition could leave the cluster open.
            _options.FailStart($"the cluster refuses {what}: {fault.Detail}");
            throw new OperationCanceledException();
        }

        _refused[user.Name] = new HostProblem(
            "setting-ignored",
            $"ignores {what}, because the cluster refuses it ({fault.Detail})",
            "correct the user, and restart the node");
    }
}
