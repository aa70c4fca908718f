using System.Collections.Frozen;
using System.Text;
using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Resp.Clients;
using Holdfast.Resp.Commands;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Replies;
using Holdfast.Resp.Rights;
using Holdfast.Resp.Scripts;
using Holdfast.Resp.Sentinel;

namespace Holdfast.Resp;

/// <summary>A session's login. Checks each command against the user's current permissions and rate limits.</summary>
internal sealed class SessionAccess
{
    private const int UsersPollMs = 20;

    // These change the state of a connection, or don't reply exactly once, so a call can't use them.
    private static readonly FrozenSet<string> ConnectionOnlyCommands = new[]
    {
        "auth", "hello", "reset", "quit", "client|reply", "client|tracking", "multi", "exec", "discard", "watch", "unwatch",
        "subscribe", "psubscribe", "ssubscribe", "unsubscribe", "punsubscribe", "sunsubscribe", "monitor",
        "replconf", "sync", "shutdown",
    }.ToFrozenSet();

    private readonly SessionContext _context;
    private readonly ReplyQueue _replies;
    private readonly AccessControl _control;
    private readonly Caller _caller;
    private readonly bool _isOnSentinelPort;
    private CommandRights _rights = CommandRights.Of(User.Open);
    private UserMeter _connectionMeter = UserMeter.Unlimited;
    private bool _isCallCounted;
    private long? _usersDeadlineMs;

    /// <summary>Starts with the login of a call, or else with the one that a new connection gets.</summary>
    public SessionAccess(SessionContext context, ReplyQueue replies, Caller caller, Login? login)
    {
        (_context, _replies, _caller) = (context, replies, caller);
        _isOnSentinelPort = context.Options.Sentinel;
        _control = _isOnSentinelPort ? AccessControl.Open : context.Server.Access;
        Login = login ?? _control.Begin(caller);
        TrySwitchTo(Login);
    }

    /// <summary>The current login.</summary>
    public Login Login { get; private set; }

    /// <summary>
    /// Whether the server itself issues the next commands of a call, such as the MULTI and EXEC around an HTTP batch. They are exempt
    /// from the restrictions on calls and from the request rate limit.
    /// </summary>
    public bool IsFraming { get; set; }

    /// <summary>Whether the login is still valid and no user has changed since it was checked.</summary>
    public bool IsCurrent => _control.IsCurrent(Login);

    /// <summary>Whether the next command is a login that waits for the node's users or for a slow password check.</summary>
    public bool IsLoginWaiting { get; private set; }

    /// <summary>The patterns of the keys that the user may read.</summary>
    public IReadOnlyList<byte[]> ReadablePatterns =>
        [.. Login.User.Permissions.VisibleKeys.Readable.Select(static pattern => pattern.Bytes.ToArray())];

    /// <summary>The error for a command that a call can't use.</summary>
    public static string NeedsConnection(string command) => $"ERR '{command}' requires a Redis protocol connection";

    /// <summary>Whether the user may see the name of a key.</summary>
    public bool MayRead(ReadOnlySpan<byte> key) => Login.IsUnchecked || Login.User.Permissions.VisibleKeys.Allows(key, KeyAccess.Read);

    /// <inheritdoc cref="CommandRights.AllowsOnAllKeys"/>
    public bool MayRunOnAllKeys(CommandSpec spec, byte[]? written = null) => Login.IsUnchecked || _rights.AllowsOnAllKeys(spec, written);

    /// <summary>Whether a command is a login that can't be decided yet. If so, it is dispatched again later.</summary>
    public bool DelaysLogin(CommandSpec? spec, in RespCommand command) =>
        spec is not null && (spec.Traits & CommandTraits.NoAuth) != CommandTraits.None && TryDelayLogin(spec, command);

    /// <summary>Logs in with a secret, or returns false with the error reply.</summary>
    public bool TryLogIn(string? name, ReadOnlySpan<byte> secret, out string error)
    {
        bool isStarting = _control.Users.IsProvisional;
        if (_control.LogIn(name, secret, _caller) is not { } login)
        {
            error = isStarting ? FaultText.Starting
                : _control.NeedsPasswordCheck(name, secret) ? "TRYAGAIN not-applied: too many password checks are waiting"
                : "WRONGPASS invalid username-password pair or user is disabled.";
            return false;
        }

        bool isLoggedIn = TrySwitchTo(login);
        error = isLoggedIn ? "" : $"ERR user '{login.User.Name}' has reached its connection limit";
        return isLoggedIn;
    }

    /// <summary>Returns to the login that a new connection gets (RESET).</summary>
    public void LogOut() => TrySwitchTo(_control.Begin(_caller));

    /// <summary>Reloads the login after users have changed; false if the client is no longer authenticated.</summary>
    public bool TryRefresh() => _control.Renew(Login) is { IsNobody: false } login && TrySwitchTo(login);

    /// <summary>Whether the client may run a command, leaving its keys aside. Unlike <see cref="Authorize"/>, it writes no error.</summary>
    public bool MayRun(CommandSpec spec) =>
        (IsCurrent || TryRefresh()) && (Login.IsUnchecked || (!Login.IsNobody && _rights.Allows(spec)));

    /// <summary>Whether the client still has all the permissions that <paramref name="user"/> had.</summary>
    public bool StillHasRightsOf(User user) => IsCurrent || (TryRefresh() && Login.User.HasRightsOf(user));

    /// <summary>Whether the client may still see the commands of all others.</summary>
    public bool MayMonitor() => (IsCurrent || TryRefresh())
        && !Login.IsNobody && MayRunOnAllKeys(CommandTable.FindByFullName("monitor"u8)!);

    /// <summary>Releases the session's place in its user's connection limit.</summary>
    public void ReleaseConnection() => _connectionMeter.Disconnect();

    /// <summary>Checks that the client may run a command, or writes the error reply and returns false.</summary>
    public bool Authorize(CommandSpec spec, in RespCommand command, bool inTransaction)
    {
        if (!IsCurrent && !(_control.Renew(Login) is { } login && TrySwitchTo(login)))
        {
            // Redis also disconnects a client whose user was deleted.
            _replies.Writer.Error("NOAUTH Authentication required: the login has expired or was revoked."u8);
            _context.Disconnect(DisconnectReason.AccessRevoked);
            return false;
        }

        if (_isOnSentinelPort && !SentinelPort.Serves(spec.FullName))
        {
            return Deny($"ERR unknown command '{spec.FullName}' on the Sentinel port; send it to the master");
        }

        if (_context.IsCall && !IsFraming && !IsAllowedInCall(spec, inTransaction))
        {
            return Deny(NeedsConnection(spec.FullName));
        }

        if (_context.Client.Monitor != MonitorScope.None && (spec.IsData || ClientPause.MayWrite(spec)))
        {
            return Deny("ERR Replica can't interact with the keyspace");
        }

        return Login.IsUnchecked || (spec.Traits & CommandTraits.NoAuth) != CommandTraits.None || CheckPermissions(spec, command);
    }

    /// <summary>Logs and describes a permission that a command lacks. <see cref="Authorize"/> reports all other problems.</summary>
    public string? FindDenial(CommandSpec spec, in RespCommand command) =>
        (IsCurrent || TryRefresh()) && Login is { IsUnchecked: false, IsNobody: false, IsProvisional: false }
            ? FindMissingPermission(spec, command)
            : null;

    // A call must not block: its caller could leave unnoticed, and the element that it then gets would be lost.
    private static bool IsAllowedInCall(CommandSpec spec, bool inTransaction) =>
        !ConnectionOnlyCommands.Contains(spec.FullName) && (inTransaction || spec is not { MayBlock: true, Keys.StreamsFrom: 0 });

    private bool TryDelayLogin(CommandSpec spec, in RespCommand command)
    {
        int at = spec.Name == "auth" && command.Count is 2 or 3 ? command.Count - 1 : 0;
        for (int i = 2; spec.Name == "hello" && at == 0 && i + 2 < command.Count; i += 2)
        {
            at = Ascii.EqualsIgnoreCase(command[i], "auth"u8) ? i + 2 : 0;
        }

        string? name = at > 1 ? Encoding.UTF8.GetString(command[at - 1]) : null;
        IsLoginWaiting = at > 0 && !_context.IsCall
            && (TryWaitForUsers() || _control.TryBeginPasswordCheck(name, command[at], () => _context.Output.Post(EndLoginWait)));
        return IsLoginWaiting;
    }

    // Redis accepts AUTH while it loads, so clients don't retry a failed one.
    private bool TryWaitForUsers()
    {
        uint timeoutMs = _context.Options.RequestTimeoutMs;
        _usersDeadlineMs ??= _context.NowMs + (timeoutMs == 0 ? Limits.DefaultTimeoutMs : timeoutMs);
        if (!_control.Users.IsProvisional || _context.NowMs >= _usersDeadlineMs)
        {
            _usersDeadlineMs = null;
            return false;
        }

        _context.Output.PostAfter(UsersPollMs, EndLoginWait);
        return true;
    }

    private void EndLoginWait()
    {
        IsLoginWaiting = false;
        if (!_context.IsDisposed)
        {
            _context.Output.Changed();
        }
    }

    private bool TrySwitchTo(Login login)
    {
        if (login.Meter != _connectionMeter && !_context.IsCall)
        {
            if (!login.Meter.TryConnect())
            {
                return false;
            }

            _connectionMeter.Disconnect();
            _connectionMeter = login.Meter;
        }

        Login = login;
        _rights = CommandRights.Of(login.User);
        _context.Client.UserName = login.User.Name;
        return true;
    }

    private bool CheckPermissions(CommandSpec spec, in RespCommand command)
    {
        if (Login.IsNobody)
        {
            return Deny("NOAUTH Authentication required.");
        }

        if (Login.IsProvisional && !_rights.Allows(spec))
        {
            return Deny(FaultText.Starting);
        }

        if (FindMissingPermission(spec, command) is { } missing)
        {
            return Deny($"NOPERM {missing}");
        }

        // A script's traffic is counted from its report, at the caller's node.
        return _context.Server.Gate is CopiesGate || FindExceededLimit(command) is not { } limit || Deny($"TRYAGAIN not-applied: {limit}");
    }

    private string? FindMissingPermission(CommandSpec spec, in RespCommand command)
    {
        switch (_rights.FindDenial(spec, command))
        {
            case null:
                return null;
            case { Kind: DenialKind.Key } denial:
                _control.Refused(Login, "key", denial.NameIn(command));
                return "No permissions to access a key";
            case { Kind: DenialKind.Channel } denial:
                _control.Refused(Login, "channel", denial.NameIn(command));
                return "No permissions to access a channel";
            default:
                _control.Refused(Login, "command", spec.FullName);
                return $"User {Login.User.Name} has no permissions to run the '{spec.FullName}' command";
        }
    }

    // A call was counted as one request when its caller was authenticated, so its first command only adds bytes.
    private string? FindExceededLimit(in RespCommand command)
    {
        if (!_context.IsCall || (_isCallCounted && !IsFraming))
        {
            return Login.Meter.Refuse(command.Bytes, _context.NowMs);
        }

        _isCallCounted |= !IsFraming;
        Login.Meter.Count(command.Bytes, _context.NowMs);
        return null;
    }

    private bool Deny(string error)
    {
        _replies.Writer.Error(error);
        return false;
    }
}
