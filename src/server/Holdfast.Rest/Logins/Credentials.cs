using System.Net.Http.Headers;
using System.Text;
using Holdfast.Access;
using Holdfast.Rest.Sessions;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Rest.Logins;

/// <summary>What a call itself brings to show who asks. Its connection may have a certificate besides.</summary>
/// <param name="Authorization">The header of that name; empty without one.</param>
/// <param name="Session">The session of a browser; empty without one.</param>
internal readonly record struct Credentials(string Authorization, string Session)
{
    /// <summary>Whether the connection stays logged in after a token has expired.</summary>
    public bool ExtendsToken { get; init; }

    /// <summary>Those of a call.</summary>
    public static Credentials Of(HttpRequest request) => new(request.Headers.Authorization.ToString(), BrowserSessions.CookieOf(request));

    /// <summary>For whom the call asks; null when the credentials are wrong, which are never taken for none.</summary>
    public Login? LogIn(AccessControl access, BrowserSessions sessions, Caller caller) =>
        Authorization.Length > 0 ? LogInByHeader(access, sessions, caller)
        : Session.Length > 0 ? sessions.Find(Session, caller)
        : access.Begin(caller);

    /// <summary>The secret in <c>Bearer SECRET</c> or <c>Basic user:secret</c>, whose user may be empty; null if there is none.</summary>
    public (string? Name, byte[] Secret)? ReadSecret()
    {
        if (!AuthenticationHeaderValue.TryParse(Authorization, out AuthenticationHeaderValue? header) || header.Parameter is not { } given)
        {
            return null;
        }

        if (string.Equals(header.Scheme, "Bearer", StringComparison.OrdinalIgnoreCase))
        {
            return BrowserSessions.IsToken(given) ? null : (null, Encoding.UTF8.GetBytes(given));
        }

        byte[] pair = new byte[given.Length];
        if (!string.Equals(header.Scheme, "Basic", StringComparison.OrdinalIgnoreCase) || !Convert.TryFromBase64String(given, pair, out int length))
        {
            return null;
        }

        int colon = pair.AsSpan(0, length).IndexOf((byte)':');
        return colon < 0 ? null : (colon == 0 ? null : Encoding.UTF8.GetString(pair, 0, colon), pair[(colon + 1)..length]);
    }

    private Login? LogInByHeader(AccessControl access, BrowserSessions sessions, Caller caller)
    {
        if (ReadSecret() is var (name, secret))
        {
            return access.LogIn(name, secret, caller);
        }

        Login? login = AuthenticationHeaderValue.TryParse(Authorization, out AuthenticationHeaderValue? header)
            && header.Parameter is { } token
            && string.Equals(header.Scheme, "Bearer", StringComparison.OrdinalIgnoreCase)
            ? sessions.FindToken(token, caller)
            : null;
        return ExtendsToken && login is not null ? access.Extend(login) : login;
    }
}
