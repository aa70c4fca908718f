using System.Collections.Concurrent;
using System.Globalization;
using Holdfast.Api;

namespace Holdfast.Access;

/// <summary>
/// Who may come in at this node. Everything is judged on the node's own copy of the users, and never while entries are applied: replicas must not differ by
/// what a user may do. Thread-safe.
/// </summary>
/// <param name="users">The users as the node knows them now.</param>
/// <param name="clock">The time.</param>
/// <param name="log">Is told of logins and refusals.</param>
public sealed class AccessControl(Func<UserDirectory> users, IAccessClock clock, IAccessLog log)
{
    private readonly ConcurrentDictionary<string, UserMeter> _meters = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<SecretHash, long> _uses = new();
    private readonly CheckedPasswords _passwords = new();

    /// <summary>Checks short passwords off the event loop; null refuses them.</summary>
    public ISlowWorker? Worker { get; init; }

    /// <summary>Whether who comes from another machine may be the default user without a secret, too.</summary>
    public bool TakesStrangers { get; init; }

    /// <summary>The users as the node knows them now.</summary>
    public UserDirectory Users => users();

    /// <summary>The time.</summary>
    public IAccessClock Clock => clock;

    /// <summary>What was refused lately.</summary>
    public RefusalLog Refusals { get; } = new();

    /// <summary>A node that lets everybody do everything, for where no users can be.</summary>
    public static AccessControl Open { get; } = new(static () => UserDirectory.Open, new StoppedClock(), new Deaf()) { TakesStrangers = true };

    /// <summary>Tells of something that was asked for and done, or not.</summary>
    public void Note(string happened, Login login, string what, string outcome) =>
        log.Note(new AccessEvent(happened, login.User.Name, login.Caller, login.Kind, what, outcome));

    /// <summary>Tells of something that a user asked for, and how it ended.</summary>
    /// <param name="deed">What it was.</param>
    /// <param name="login">Who asked.</param>
    /// <param name="outcome">How it ended.</param>
    /// <param name="keys">How many keys it changed, where that is known. None is nothing to tell.</param>
    public void Note(in Deed deed, Login login, string outcome, long? keys = null) =>
        log.Note(new AccessEvent(deed.Event, login.User.Name, login.Caller, login.Kind, deed.What, outcome)
        {
            Done = outcome != AccessEvent.IsDone || deed.Done is null || keys == 0 ? null : keys is null ? deed.Done : string.Create(CultureInfo.InvariantCulture, $"{deed.Done}: {keys:N0}"),
            Key = deed.Key,
        });

    /// <summary>Records a deed that failed. Its sentence, if it has one, becomes an event: the deed was partly done.</summary>
    public void NoteFailure(in Deed deed, Login login, string outcome) =>
        log.Note(new AccessEvent(deed.Event, login.User.Name, login.Caller, login.Kind, deed.What, outcome)
        {
            Done = deed.Done,
            Key = deed.Key,
        });

    /// <summary>Tells of something that the program did to a user by itself.</summary>
    public void NoteOwn(string user, string what, string done) =>
        log.Note(new AccessEvent("user", user, Caller: null, LoginKind.None, what, AccessEvent.IsDone) { Done = done });

    /// <summary>Tells that a login may not do something. The same refusal again and again is told once a minute.</summary>
    public void Refused(Login login, string reason, string what)
    {
        var refusal = new AccessEvent("refusal", login.User.Name, login.Caller, login.Kind, what, $"no right to the {reason}")
        {
            IsAboutKey = reason == "key" || (reason == "channel" && KeyNames.IsChannelOfKey(what)),
        };
        if (Refusals.Add(reason, what, login.User.Name, login.Caller, clock.UnixMs))
        {
            log.Note(refusal);
        }
        else
        {
            log.NoteAgain(refusal);
        }
    }

    /// <summary>For whom a connection asks until it logs in: the user that its certificate names, else the default one.</summary>
    public Login Begin(Caller caller) => LogInByCertificate(caller) ?? BeginAsDefault(caller);

    /// <summary>Logs in by a secret, and by the name of whose it is unless that is null; null when they don't fit.</summary>
    public Login? LogIn(string? name, ReadOnlySpan<byte> secret, Caller caller)
    {
        UserDirectory directory = Users;
        if (directory.IsProvisional)
        {
            return null;
        }

        SecretHash hash = SecretHash.Of(secret);
        (User User, Secret Secret)? found = FindSecret(directory, name, hash);
        if (found is { } known && known.User.IsOn && !known.Secret.HasEnded(clock.UnixMs) && directory.Admits(caller, known.User))
        {
            hash = known.Secret.Hash;
            _uses[hash] = clock.UnixMs;
            return Welcome(new Login(directory, known.User, caller, LoginKind.Secret) { Secret = hash, EndsMs = known.Secret.EndsMs, Meter = MeterOf(known.User) });
        }

        // Clients that have a password in their settings go on working where none is needed.
        Login open = BeginAsDefault(caller);
        if (!open.IsNobody && name == User.DefaultName)
        {
            return open;
        }

        if (name is not null && directory.Find(name) is { } named && TakesAnySecret(directory, named, caller))
        {
            return Welcome(new Login(directory, named, caller, LoginKind.Secret) { Meter = MeterOf(named) });
        }

        RefuseLogin(name ?? "?", caller, LoginKind.Secret, found is { Secret: var ended } && ended.HasEnded(clock.UnixMs)
            ? "the secret has expired"
            : IsAmbiguous(name, secret) ? "several users have the secret"
            : "refused");
        return null;
    }

    /// <summary>Whether a login is refused because it names no user, and several users have its secret.</summary>
    public bool IsAmbiguous(string? name, ReadOnlySpan<byte> secret) =>
        name is null && Users.HoldersOf(SecretHash.Of(secret)) is [{ Secret.SlowHash: null }, _, ..];

    /// <summary>Whether a login would be refused only because its password has not been compared with a slow hash yet.</summary>
    public bool NeedsPasswordCheck(string? name, ReadOnlySpan<byte> secret) =>
        Users is { HasShortPasswords: true } directory && directory.Find(name ?? User.DefaultName) is { IsOn: true } user
        && SecretHash.Of(secret) is var hash && user.FindSecret(hash) is null && _passwords.IsUndecided(user, hash);

    /// <summary>
    /// Starts the slow check that a login needs, and calls <paramref name="done"/> on another thread when the login can be decided.
    /// Returns false if it needs none, or if too many are waiting.
    /// </summary>
    public bool TryBeginPasswordCheck(string? name, ReadOnlySpan<byte> secret, Action done)
    {
        if (Worker is null || !NeedsPasswordCheck(name, secret))
        {
            return false;
        }

        byte[] password = secret.ToArray();
        return Worker.TryRun((name, SecretHash.Of(secret)), () => CheckPassword(name, password), done);
    }

    /// <summary>Does the slow check that a login needs, if any. Never call it on an event loop.</summary>
    public void CheckPassword(string? name, byte[] password)
    {
        if (Users is var directory && directory.Find(name ?? User.DefaultName) is { } user && NeedsPasswordCheck(name, password))
        {
            _passwords.Check(directory, user, password);
        }
    }

    /// <summary>Goes on with the session of a browser, whose signature was checked; null when it holds no more.</summary>
    /// <param name="session">The session.</param>
    /// <param name="caller">Where the browser is.</param>
    /// <param name="signedBy">The cluster's key that signed it; empty if the node's own did.</param>
    public Login? LogIn(BrowserSession session, Caller caller, ReadOnlyMemory<byte> signedBy = default)
    {
        UserDirectory directory = Users;
        long endsMs = Math.Min(session.EndsMs, directory.SessionKeys.AcceptedUntilMs(signedBy.Span));
        return directory.Find(session.User) is { IsOn: true } user && user.HasSession(session.BeganMs) && clock.UnixMs < endsMs
            && directory.Admits(caller, user)
            ? new Login(directory, user, caller, LoginKind.Session)
            {
                BeganMs = session.BeganMs,
                EndsMs = endsMs,
                SignedBy = signedBy,
                Meter = MeterOf(user),
            }
            : null;
    }

    /// <summary>
    /// Lets a login by token outlast the token, like a login by secret. Null once the user's credentials have changed, one of the user's
    /// secrets has expired, or all sessions were ended.
    /// </summary>
    public Login? Extend(Login login)
    {
        UserDirectory directory = Users;
        bool wasEnded = directory.SessionKeys.EndedSessions && login.BeganMs < directory.SessionKeys.RotatedMs;
        if (wasEnded || directory.Find(login.User.Name) is not { IsOn: true } user || !user.HasSession(login.BeganMs)
            || !directory.Admits(login.Caller, user))
        {
            return null;
        }

        // A token does not name the secret that it was made from.
        long endsMs = user.Secrets.Select(static secret => secret.EndsMs).Where(ends => ends > login.BeganMs).DefaultIfEmpty().Min();
        return endsMs == 0 || clock.UnixMs < endsMs
            ? new Login(directory, user, login.Caller, LoginKind.Session)
            {
                BeganMs = login.BeganMs,
                EndsMs = endsMs,
                IsExtended = true,
                Meter = MeterOf(user),
            }
            : null;
    }

    /// <summary>
    /// The login of a caller whom another node has authenticated. Null unless this node has the same version of the users, so that
    /// both nodes would allow the same.
    /// </summary>
    public Login? Delegate(string name, ulong usersVersion, Caller caller, LoginKind kind) =>
        Users is { IsProvisional: false } directory && directory.Version == usersVersion && directory.Find(name) is { IsOn: true } user
            ? new Login(directory, user, caller, kind) { IsDelegated = true }
            : null;

    /// <summary>Tells that somebody could not show to be a user.</summary>
    public void RefuseLogin(string name, Caller caller, LoginKind by, string why)
    {
        Refusals.Add("auth", "AUTH", name, caller, clock.UnixMs);
        log.Note(new AccessEvent("login", name, caller, by, "login", why));
    }

    /// <summary>Whether a login is judged by the users as they are now, and has not ended.</summary>
    public bool IsCurrent(Login login) =>
        ReferenceEquals(login.Directory, Users.Current) && (login.EndsMs == 0 || clock.UnixMs < login.EndsMs);

    /// <summary>The same login by the users as they are now; null when it holds no more.</summary>
    public Login? Renew(Login login)
    {
        UserDirectory directory = Users;
        if (login.IsDelegated)
        {
            return Delegate(login.User.Name, directory.Version, login.Caller, login.Kind);
        }

        // A space's user with the certificate's name may have come or gone.
        if (login.Kind == LoginKind.None
            || (login is { Kind: LoginKind.Certificate, Caller.Keyspace: not null }
                && FindByCertificate(directory, login.Caller)?.Name != login.User.Name))
        {
            return Begin(login.Caller);
        }

        if (login.IsExtended)
        {
            return Extend(login);
        }

        if (login.Kind == LoginKind.Session)
        {
            return LogIn(new BrowserSession(login.User.Name, login.BeganMs, login.EndsMs), login.Caller, login.SignedBy);
        }

        bool holds = directory.Find(login.User.Name) is { IsOn: true } user && (login.EndsMs == 0 || clock.UnixMs < login.EndsMs)
            && directory.Admits(login.Caller, user)
            && (login.Kind == LoginKind.Secret
                ? user.FindSecret(login.Secret) is not null || TakesAnySecret(directory, user, login.Caller)
                : user.TakesCertificate);
        return holds
            ? new Login(directory, directory.Find(login.User.Name)!, login.Caller, login.Kind)
            {
                Secret = login.Secret,
                EndsMs = login.EndsMs,
                Meter = MeterOf(directory.Find(login.User.Name)!),
            }
            : null;
    }

    /// <summary>When a secret was last used at this node, in ms since the Unix epoch; 0 when it wasn't since the node started.</summary>
    public long LastUse(in SecretHash hash) => _uses.GetValueOrDefault(hash);

    /// <summary>A login that holds, which is told of.</summary>
    internal Login Welcome(Login login)
    {
        log.Note(new AccessEvent("login", login.User.Name, login.Caller, login.Kind, "login", "done"));
        return login;
    }

    /// <summary>The meter of a user's connections.</summary>
    internal UserMeter MeterOf(User user)
    {
        if (user.Limits == UserLimits.None && !_meters.ContainsKey(user.Name))
        {
            return UserMeter.Unlimited;
        }

        UserMeter meter = _meters.GetOrAdd(user.Name, static (_, limits) => new UserMeter(limits), user.Limits);
        meter.Limits = user.Limits;
        return meter;
    }

    private static User? FindByCertificate(UserDirectory directory, Caller caller) => caller.CertificateNames
        .Select(name => directory.FindFor(caller, name)).FirstOrDefault(static user => user is { IsOn: true, TakesCertificate: true });

    // The identifier of a slow hash is the fast hash of its text, which ACL LIST shows. That text must not work as a password.
    private (User User, Secret Secret)? FindSecret(UserDirectory directory, string? name, SecretHash hash)
    {
        if (directory.HasShortPasswords && directory.Find(name ?? User.DefaultName) is { } user
            && _passwords.Find(user, hash) is { } secret)
        {
            return (user, secret);
        }

        if (name is null)
        {
            return directory.HoldersOf(hash) is [{ Secret.SlowHash: null } only] ? only : null;
        }

        return directory.Find(name) is { } named && named.FindSecret(hash) is { SlowHash: null } own ? (named, own) : null;
    }

    // As in Redis's protected mode, other machines are kept out only while the default user needs no secret.
    private bool TakesAnySecret(UserDirectory directory, User user, Caller caller) =>
        user is { IsOn: true, NeedsNoSecret: true, Name: not User.DefaultName }
        && (caller.IsLocal || TakesStrangers || !directory.Default.NeedsNoSecret);

    private Login BeginAsDefault(Caller caller)
    {
        UserDirectory directory = Users;
        User user = directory.Default;
        bool isOpen = user is { IsOn: true, NeedsNoSecret: true } && (caller.IsLocal || TakesStrangers);
        return new Login(directory, user, caller, LoginKind.None) { IsNobody = !isOpen, Meter = MeterOf(user) };
    }

    private Login? LogInByCertificate(Caller caller)
    {
        UserDirectory directory = Users;
        User? user = FindByCertificate(directory, caller);
        return user is null ? null : Welcome(new Login(directory, user, caller, LoginKind.Certificate) { Meter = MeterOf(user) });
    }

    private sealed class StoppedClock : IAccessClock
    {
        public long UnixMs => 0;

        public long MonotonicMs => 0;
    }

    private sealed class Deaf : IAccessLog
    {
        public void Note(AccessEvent happened)
        {
            // Where everybody may do everything nobody asks.
        }
    }
}
