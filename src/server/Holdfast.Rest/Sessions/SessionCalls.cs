using System.Security.Cryptography;
using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Rest.Calls;
using Holdfast.Rest.Gate;
using Holdfast.Rest.Json;
using Holdfast.Rest.KeyValue;
using Holdfast.Rest.Logins;
using Holdfast.Rest.Problems;
using Holdfast.Rest.Users;

namespace Holdfast.Rest.Sessions;

/// <summary>Logs browsers in and out, and lets users change their own password. Thread-safe.</summary>
internal sealed class SessionCalls(
    AccessControl access, BrowserSessions sessions, PasswordWork passwords, LoginLinks links, GateCallPool calls)
{
    /// <summary><c>GET /v1/session</c>: who asks, and what it may do.</summary>
    public ValueTask<Problem?> ShowAsync(RestCall call) => AnswerAsync(call, call.Login, token: null);

    /// <summary><c>POST /v1/session</c>: begins a session by a password, a secret, or a link.</summary>
    public async ValueTask<Problem?> BeginAsync(RestCall call)
    {
        (Problem? malformed, NewSessionBody? body) = await JsonBody.ReadAsync(call, RestJson.Default.NewSessionBody);
        return body switch
        {
            null => malformed,
            { User: { } user, Password: { } password, Secret: null, Link: null } => await BeginByPasswordAsync(call, user, password),
            { User: null, Password: null, Secret: { } secret, Link: null } => await BeginBySecretAsync(call, secret),
            { User: null, Password: null, Secret: null, Link: { } link } => await BeginByLinkAsync(call, link),
            _ => Problem.Of(FaultCode.BadRequest, "To log in, specify 'secret', or 'link', or both 'user' and 'password'."),
        };
    }

    /// <summary><c>POST /v1/session/token</c>: by what a page shows other nodes who asks, since they don't get its cookie.</summary>
    public async ValueTask<Problem?> PassAsync(RestCall call)
    {
        await call.Response.WriteJsonAsync(200, new SessionTokenBody(sessions.MakeToken(call.Login)), RestJson.Default.SessionTokenBody);
        return null;
    }

    /// <summary><c>DELETE /v1/session</c>: ends the session of the request's cookie or token, on all nodes.</summary>
    public async ValueTask<Problem?> EndAsync(RestCall call)
    {
        var credentials = Credentials.Of(call.Http.Request);
        Login? ofCookie = credentials.Session.Length == 0 ? null : sessions.Find(credentials.Session, call.Login.Caller);
        Login? ofToken = credentials.ReadSecret() is null ? credentials.LogIn(access, sessions, call.Login.Caller) : null;
        Login[] ended =
        [
            .. new[] { ofCookie, ofToken }.OfType<Login>().Where(static login => login.Kind == LoginKind.Session)
                .DistinctBy(static login => (login.User.Name, login.BeganMs)),
        ];
        foreach (Login login in ended)
        {
            // The browser keeps its cookie, so that it can retry.
            if (await LogOutAsync(login) is { } fault)
            {
                return Problem.Of(fault);
            }
        }

        BrowserSessions.Forget(call.Response);
        await call.Response.WriteJsonAsync(200, new ClearBody(ended.Length), RestJson.Default.ClearBody);
        return null;
    }

    /// <summary><c>POST /v1/session/password</c>: replaces the caller's console password, given the current one.</summary>
    public async ValueTask<Problem?> ChangePasswordAsync(RestCall call)
    {
        uint timeoutMs = 0;
        (Problem? problem, PasswordChangeBody? body) = await JsonBody.ReadAsync(call, RestJson.Default.PasswordChangeBody);
        problem ??= call.Query.Check() ?? CallOptions.ReadTimeout(call, out timeoutMs);
        if ((problem ?? await ReplacePasswordAsync(call, body!, timeoutMs)) is { } refusal)
        {
            return refusal;
        }

        await call.Response.WriteJsonAsync(200, new ChangedPasswordBody(Changed: true), RestJson.Default.ChangedPasswordBody);
        return null;
    }

    private async Task<Problem?> ReplacePasswordAsync(RestCall call, PasswordChangeBody body, uint timeoutMs)
    {
        if (body.NewPassword.Length < PasswordHash.LeastLength)
        {
            return Problem.Of(FaultCode.BadRequest, $"A password must have at least {PasswordHash.LeastLength} characters.");
        }

        string name = call.Login.User.Name;
        if (call.Login.User.Password is not { } current)
        {
            return Problem.Of(FaultCode.Forbidden, $"User '{name}' has no console password. Only an administrator can set the first one.");
        }

        PasswordHash? next = null;
        byte[] salt = RandomNumberGenerator.GetBytes(PasswordHash.SaltBytes);
        void Hash() => next = current.IsOf(body.CurrentPassword) ? PasswordHash.Make(body.NewPassword, salt) : null;
        if (await passwords.RunAsync(Hash, call.Aborted) is { } busy)
        {
            return busy;
        }

        // An administrator may have reset the password or disabled the user meanwhile. IfVersion covers changes not yet known here.
        UserDirectory users = access.Users;
        if (next is null || users.Find(name) is not { IsOn: true } user || user.Password?.ToString() != current.ToString())
        {
            access.RefuseLogin(name, call.Login.Caller, call.Login.Kind, "refused");
            return Problem.Of(FaultCode.Forbidden, "The current password is wrong.");
        }

        var change = new UserChange { Kind = UserChangeKind.Update, Name = name, Password = next.ToString(), IfVersion = users.Version };
        Fault? fault = await calls.ChangeUsersAsync(change, timeoutMs);
        access.Note(RequestAudit.Describe(change), call.Login, fault?.Code.Name() ?? AccessEvent.IsDone);
        return fault is null ? null : Problem.Of(fault.Value);
    }

    private async Task<Fault?> LogOutAsync(Login login)
    {
        if (access.Users.SessionKeys.Current.IsEmpty)
        {
            sessions.ReplaceOwnKey();
            return null;
        }

        var change = new UserChange { Kind = UserChangeKind.LogOut, Name = login.User.Name, SessionBeganMs = login.BeganMs };
        Fault? fault = await calls.ChangeUsersAsync(change, timeoutMs: 0);
        access.Note("logout", login, "logout", fault?.Code.Name() ?? AccessEvent.IsDone);
        return fault;
    }

    private async ValueTask<Problem?> BeginByPasswordAsync(RestCall call, string name, string password)
    {
        // A user that isn't there takes as long to refuse as one with another password.
        PasswordHash hash = access.Users.Find(name)?.Password ?? PasswordHash.OfNobody;
        bool isRight = false;
        if (await passwords.RunAsync(() => isRight = hash.IsOf(password), call.Aborted) is { } busy)
        {
            return busy;
        }

        // It may have been changed meanwhile, because somebody else knows it.
        isRight &= access.Users.Find(name)?.Password?.ToString() == hash.ToString();
        return await BeginAsync(call, isRight, name);
    }

    private async ValueTask<Problem?> BeginBySecretAsync(RestCall call, string secret)
    {
        byte[] bytes = System.Text.Encoding.UTF8.GetBytes(secret);
        await Admission.CheckPassword(access, name: null, bytes);
        return access.LogIn(null, bytes, call.Login.Caller) is { } login
            && sessions.Begin(call.Response, login.User.Name, login.EndsMs, login.Caller) is { } session
            ? await AnswerAsync(call, session, sessions.MakeToken(session))
            : Refused();
    }

    private ValueTask<Problem?> BeginByLinkAsync(RestCall call, string link) =>
        BeginAsync(call, links.TryUse(link) && access.Users.Default.NeedsNoSecret, User.DefaultName);

    private async ValueTask<Problem?> BeginAsync(RestCall call, bool isShown, string name)
    {
        if (!isShown || sessions.Begin(call.Response, name, endsMs: 0, call.Login.Caller) is not { } login)
        {
            access.RefuseLogin(name, call.Login.Caller, LoginKind.Session, "refused");
            return Refused();
        }

        access.Note("login", login, "login", "done");
        return await AnswerAsync(call, login, sessions.MakeToken(login));
    }

    private static Problem Refused() => Problem.Of(FaultCode.LoginRequired, "The user name, password, secret or login link is not valid.");

    private static async ValueTask<Problem?> AnswerAsync(RestCall call, Login login, string? token)
    {
        var body = new SessionBody(login.User.Name, login.User.Words, SessionRights.Of(login.User), login.Kind == LoginKind.Session, token);
        await call.Response.WriteJsonAsync(200, body, RestJson.Readable.SessionBody);
        return null;
    }
}
