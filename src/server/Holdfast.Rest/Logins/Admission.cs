using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Rest.Problems;
using Holdfast.Rest.Routing;
using Holdfast.Rest.Sessions;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Rest.Logins;

/// <summary>Finds out for whom a call asks, and whether that user may make it. Thread-safe.</summary>
internal sealed class Admission(IRequestGate gate, AccessControl access, BrowserSessions sessions)
{
    /// <summary>Starts the slow check that a login with a short password needs first. Usually there is none.</summary>
    public static Task CheckPassword(AccessControl access, string? name, byte[] secret)
    {
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        return access.TryBeginPasswordCheck(name, secret, done.SetResult) ? done.Task : Task.CompletedTask;
    }

    /// <summary>The same for the credentials of a call.</summary>
    public Task CheckPassword(HttpRequest request) =>
        access.Users.HasShortPasswords && Credentials.Of(request).ReadSecret() is var (name, secret)
            ? CheckPassword(access, name, secret)
            : Task.CompletedTask;

    /// <summary>Why a call is refused; null when it is not, and then <paramref name="login"/> says for whom it asks.</summary>
    public Problem? Check(HttpContext http, Right needs, out Login login)
    {
        ConnectionUser connection = ConnectionUser.Of(http, access, sessions);
        Login? found = needs == Right.OfAnybody ? null : connection.Find(Credentials.Of(http.Request));
        login = found ?? access.Begin(connection.Caller);
        return needs == Right.OfAnybody || found is { IsUnchecked: true } ? null
            : found is not null ? Check(connection, needs, found)
            : gate.PartitionCount == 0 ? Starting()
            : IsOfAnotherNode(access, http) ? Check(connection, needs, login)
            : RefuseCredentials(http);
    }

    /// <summary>
    /// Until somebody makes users, each node signs sessions by a key of its own, and browsers bring them to all nodes of a machine, also after a restart. Nobody could
    /// log in then, so those of others count for nothing.
    /// </summary>
    public static bool IsOfAnotherNode(AccessControl access, HttpContext http) =>
        access.Users.SessionKeys.Current.IsEmpty && http.Request.Headers.Authorization.Count == 0;

    /// <summary>A browser would bring a session that is over with each call, and could not even ask as the default user.</summary>
    private Problem RefuseCredentials(HttpContext http)
    {
        if (Credentials.Of(http.Request).ReadSecret() is var (name, secret) && access.IsAmbiguous(name, secret))
        {
            return Problem.Of(FaultCode.LoginRequired, "Several users have this secret. Send the user name too, by Basic authentication.");
        }

        if (http.Request.Headers.Authorization.Count > 0)
        {
            return Problem.Of(FaultCode.LoginRequired, "The user name or secret is wrong, or the user is disabled.");
        }

        BrowserSessions.Forget(http.Response);
        return Problem.Of(FaultCode.LoginRequired, "The session has ended. Log in again.");
    }

    private Problem? Check(ConnectionUser connection, Right needs, Login login)
    {
        if (login.IsNobody)
        {
            return Problem.Of(FaultCode.LoginRequired, "Log in first: send 'Authorization: Bearer SECRET'.");
        }

        if (login.IsProvisional && !needs.IsOf(login.User))
        {
            return Starting();
        }

        if (!needs.IsOf(login.User))
        {
            string missing = needs.MissingFor(login.User);
            access.Refused(login, "command", missing);
            return Problem.Of(FaultCode.Forbidden, $"User '{login.User.Name}' may not use '{missing}'.");
        }

        // What the call takes besides is counted where it passes to the store and back.
        return !connection.TryConnect(login) ? TooMany($"User '{login.User.Name}' has reached its connection limit.")
            : login.Meter.Refuse(bytes: 0, access.Clock.MonotonicMs) is { } limit ? TooMany(limit)
            : null;
    }

    private static Problem Starting() => Problem.Of(FaultCode.Starting, "The node has not loaded the cluster's users yet.");

    private static Problem TooMany(string detail) => Problem.Of(FaultCode.TooManyRequests, detail);
}
