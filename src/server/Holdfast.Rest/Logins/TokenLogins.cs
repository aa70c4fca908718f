using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Rest.Sessions;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Rest.Logins;

/// <summary>Logins for the etcd API on the same HTTP connections. Its clients exchange a password for a token. Thread-safe.</summary>
public sealed class TokenLogins
{
    private const long TokenLastsMs = 3_600_000;
    private const string Scheme = "Bearer ";

    private readonly AccessControl _access;
    private readonly BrowserSessions _sessions;

    internal TokenLogins(AccessControl access, BrowserSessions sessions) => (_access, _sessions) = (access, sessions);

    /// <summary>Whether the cluster has a key that signs tokens. It gets one with its first user.</summary>
    public bool CanMakeTokens => !_access.Users.SessionKeys.Current.IsEmpty;

    /// <summary>The login of a request that needs none.</summary>
    public Login Anonymous(HttpContext http, SpaceName space) => _access.Begin(ConnectionOf(http, space.ToString()).Caller);

    /// <summary>The login for a token or an Authorization header; null if that is invalid. Without one, the certificate counts.</summary>
    /// <remarks>A connection stays logged in after its token has expired, because some clients authenticate only once.</remarks>
    public Login? Find(HttpContext http, SpaceName space, string token)
    {
        token = IsIgnored(token, space.ToString()) ? "" : token;
        return ConnectionOf(http, space.ToString()).Find(
            new Credentials(token.Length == 0 || token.Contains(' ') ? token : Scheme + token, Session: "") { ExtendsToken = true });
    }

    /// <summary>Counts the connection as one of the user's; false if that is one too many.</summary>
    public bool TryConnect(HttpContext http, Login login) => ConnectionOf(http, login.Caller.Keyspace).TryConnect(login);

    /// <summary>The login of a request by the rules of the HTTP API, which accepts a browser's session; null if it is invalid.</summary>
    public Login? FindOfHttpApi(HttpContext http)
    {
        ConnectionUser connection = ConnectionUser.Of(http, _access, _sessions);
        return connection.Find(Credentials.Of(http.Request))
            ?? (Admission.IsOfAnotherNode(_access, http) ? _access.Begin(connection.Caller) : null);
    }

    /// <summary>A token that all nodes accept for an hour; null if the name or the secret is wrong.</summary>
    public async Task<string?> MakeTokenAsync(Caller caller, string name, byte[] secret)
    {
        await Admission.CheckPassword(_access, name, secret);

        // A default user without a secret accepts any, but only from callers that need no token.
        // Other users without a secret are then limited to this machine too, and a token would work from anywhere.
        return _access.LogIn(name, secret, caller) is { Kind: LoginKind.Secret } login
            && !(login.User.NeedsNoSecret && _access.Users.Default.NeedsNoSecret)
                ? _sessions.MakeToken(login, TokenLastsMs)
                : null;
    }

    // etcd ignores tokens while authentication is off, and its clients keep sending theirs. The credentials of a cluster user still count.
    private bool IsIgnored(string token, string keyspace)
    {
        UserDirectory users = _access.Users;
        if (token.Length == 0 || users.AccessTo(keyspace).IsPrivate)
        {
            return false;
        }

        token = token.StartsWith(Scheme, StringComparison.OrdinalIgnoreCase) ? token[Scheme.Length..] : token;
        if (BrowserSession.ClaimedUserOf(token) is not { } name)
        {
            return !users.Default.IsProtected && !token.Contains(' ') && users.HoldersOf(SecretText.Hash(token)).Count == 0;
        }

        return name.StartsWith(SpaceUsers.PrefixOf(keyspace), StringComparison.Ordinal)
            ? users.Find(name) is not { Member: null }
            : !users.Default.IsProtected && users.Find(name) is null;
    }

    private ConnectionUser ConnectionOf(HttpContext http, string? keyspace) => ConnectionUser.Of(http, _access, _sessions, keyspace);
}
