using Holdfast.Access;

namespace Holdfast.Resp.Scripts;

/// <summary>For whom a script runs.</summary>
/// <param name="Server">The server of the engine that runs it. A session may move to another engine after it has queued a script.</param>
/// <param name="Login">The caller's login.</param>
/// <param name="Database">The database that it starts in.</param>
/// <param name="Resp3">Whether the result is in RESP3.</param>
internal readonly record struct ScriptCaller(Func<RespServer> Server, Login Login, int Database, bool Resp3)
{
    /// <summary>The caller of a session's current command.</summary>
    public static ScriptCaller Of(RespSession session)
    {
        SessionContext context = session.Context;
        return new(() => context.Server, session.Login, session.Database, session.Client.Resp3);
    }
}
