using Holdfast.Rest.Json;
using Holdfast.Rest.OpenApi;

namespace Holdfast.Rest.Sessions;

/// <summary>Describes the sessions of browsers.</summary>
internal static class SessionDocs
{
    private static readonly Shape Session = Shape.Written(RestJson.Default.SessionBody);

    /// <summary><c>GET /v1/session</c>.</summary>
    public static readonly CallDoc Show = new(
        "Shows the current user and its permissions") { Answers = [AnswerDoc.Json(200, "The user", Session)] };

    /// <summary><c>POST /v1/session</c>.</summary>
    public static readonly CallDoc Begin = new("Starts a browser session")
    {
        Details = "The body must contain `secret`, or `link` (a one-time login token), or both `user` and `password`.",
        Body = [ContentDoc.Json(Shape.Read(RestJson.Default.NewSessionBody))],
        Answers = [AnswerDoc.Json(200, "Logged in; the response sets a session cookie", Session)],
        Refusals = [401, 429, .. Refusals.OfBodies],
    };

    /// <summary><c>DELETE /v1/session</c>.</summary>
    public static readonly CallDoc End = new("Ends the browser session")
    {
        Answers = [AnswerDoc.Json(200, "Whether the browser was logged in", Shape.Written(RestJson.Default.ClearBody))],
        Refusals = Refusals.OfChanges,
    };

    /// <summary><c>POST /v1/session/password</c>.</summary>
    public static readonly CallDoc ChangePassword = new("Changes the current user's console password")
    {
        Details = "Needs the current password, but no permission. All browser sessions and tokens of the user end.",
        Parameters = [Parameters.Timeout],
        Body = [ContentDoc.Json(Shape.Read(RestJson.Default.PasswordChangeBody))],
        Answers = [AnswerDoc.Json(200, "Changed", Shape.Written(RestJson.Default.ChangedPasswordBody))],
        Refusals = [412, .. Refusals.OfChanges],
    };

    /// <summary><c>POST /v1/session/token</c>.</summary>
    public static readonly CallDoc Pass = new("Issues a token that lets the console send requests to other nodes")
    {
        Answers = [AnswerDoc.Json(200, "A token that is valid for ten minutes", Shape.Written(RestJson.Default.SessionTokenBody))],
    };
}
