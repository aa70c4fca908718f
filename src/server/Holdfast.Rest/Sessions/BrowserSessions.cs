using System.Security.Cryptography;
using Holdfast.Access;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Rest.Sessions;

/// <summary>The sessions of browsers, which keep them in a cookie that scripts can't read. Thread-safe.</summary>
internal sealed class BrowserSessions(AccessControl access)
{
    private const string CookieName = "holdfast_session";
    private const long TokenLastsMs = 600_000;
    private const string TokenPrefix = "hf_session_";

    /// <summary>Signs while the cluster has no key, since nobody has made users yet. What it signed is known to this node alone.</summary>
    private volatile byte[] _ownKey = RandomNumberGenerator.GetBytes(HMACSHA256.HashSizeInBytes);

    /// <summary>The cookie of a call; empty when it has none.</summary>
    public static string CookieOf(HttpRequest request) => request.Headers.Cookie.Count == 0 ? "" : request.Cookies[CookieName] ?? "";

    /// <summary>Has the browser forget its session.</summary>
    public static void Forget(HttpResponse response) => response.Cookies.Delete(CookieName, OptionsFor(response));

    /// <summary>For whom a call with a cookie asks; null when its session is over, or none.</summary>
    public Login? Find(string cookie, Caller caller)
    {
        SessionKeys keys = access.Users.SessionKeys;
        foreach (ReadOnlyMemory<byte> key in (ReadOnlySpan<ReadOnlyMemory<byte>>)[keys.Current, keys.Previous])
        {
            if (!key.IsEmpty && BrowserSession.Read(cookie, key.Span) is { } session)
            {
                return access.LogIn(session, caller, key);
            }
        }

        return BrowserSession.Read(cookie, _ownKey) is { } own ? access.LogIn(own, caller) : null;
    }

    /// <summary>For whom a call with a bearer asks that <see cref="MakeToken"/> made; null when that is over, or it is none.</summary>
    public Login? FindToken(string bearer, Caller caller) => Find(bearer[TokenPrefix.Length..], caller);

    /// <summary>Whether a bearer says that it is such a token.</summary>
    public static bool IsToken(string bearer) => bearer.StartsWith(TokenPrefix, StringComparison.Ordinal);

    /// <summary>A token that identifies the user at any node; null while the cluster has no users, and so no key to sign it.</summary>
    public string? MakeToken(Login login, long lastsMs = TokenLastsMs)
    {
        long nowMs = access.Clock.UnixMs;
        ReadOnlyMemory<byte> key = access.Users.SessionKeys.SigningKey(nowMs);
        long endsMs = login.EndsMs == 0 ? nowMs + lastsMs : Math.Min(login.EndsMs, nowMs + lastsMs);

        // A logout ends the tokens that were made from the session too.
        long beganMs = login.Kind == LoginKind.Session ? login.BeganMs : login.User.NextSessionMs(nowMs);
        return key.IsEmpty ? null : TokenPrefix + new BrowserSession(login.User.Name, beganMs, endsMs).Sign(key.Span);
    }

    /// <summary>Ends the sessions that this node has signed while the cluster had no key.</summary>
    public void ReplaceOwnKey() => _ownKey = RandomNumberGenerator.GetBytes(HMACSHA256.HashSizeInBytes);

    /// <summary>Begins a session of a user that has shown who it is, and has the browser keep it; null when the user may not log in.</summary>
    /// <param name="response">The answer.</param>
    /// <param name="name">The user's name.</param>
    /// <param name="endsMs">When what it has shown ends, in ms since the Unix epoch; 0 is never.</param>
    /// <param name="caller">Where the browser is.</param>
    public Login? Begin(HttpResponse response, string name, long endsMs, Caller caller)
    {
        long nowMs = access.Clock.UnixMs;
        long lastMs = Math.Min(endsMs == 0 ? long.MaxValue : endsMs, nowMs + SessionKeys.SessionMs);
        var session = new BrowserSession(name, access.Users.Find(name)?.NextSessionMs(nowMs) ?? nowMs, lastMs);
        ReadOnlyMemory<byte> key = access.Users.SessionKeys.SigningKey(nowMs);
        Login? login = access.LogIn(session, caller, key);
        if (login is not null)
        {
            CookieOptions options = OptionsFor(response);
            options.MaxAge = TimeSpan.FromMilliseconds(lastMs - nowMs);
            response.Cookies.Append(CookieName, session.Sign(key.IsEmpty ? _ownKey : key.Span), options);
        }

        return login;
    }

    private static CookieOptions OptionsFor(HttpResponse response) =>
        new() { HttpOnly = true, SameSite = SameSiteMode.Strict, Secure = response.HttpContext.Request.IsHttps, Path = "/" };
}
