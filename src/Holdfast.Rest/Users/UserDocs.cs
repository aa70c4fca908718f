using Holdfast.Rest.Json;
using Holdfast.Rest.OpenApi;

namespace Holdfast.Rest.Users;

/// <summary>Describes the calls on users.</summary>
internal static class UserDocs
{
    private static readonly Shape User = Shape.Written(RestJson.Default.UserBody);

    private static readonly AnswerDoc Removed = AnswerDoc.Json(200, "Removed", Shape.Written(RestJson.Default.ClearBody));

    private static readonly ParameterDoc Force = ParameterDoc.Flag("force", "Makes the change even if nobody can manage users afterwards");

    /// <summary><c>GET /v1/users</c>.</summary>
    public static readonly CallDoc List = CallDoc.OfView("Lists the users", Shape.Written(RestJson.Default.UsersBody));

    /// <summary><c>GET /v1/users/{user}</c>.</summary>
    public static readonly CallDoc Show = CallDoc.OfView("Shows a user", User) with { Refusals = [404] };

    /// <summary><c>POST /v1/users</c>.</summary>
    public static readonly CallDoc Add = new("Makes a user")
    {
        Parameters = [Parameters.DryRun, Force, Parameters.Timeout],
        Body = [ContentDoc.Json(Shape.Read(RestJson.Default.NewUserBody))],
        Answers = [AnswerDoc.Json(201, "Made. The secret is shown this once", Shape.Written(RestJson.Default.MadeUserBody)) with { Headers = ["Location"] }, AnswerDoc.Json(200, "With `dry_run`: the user as it would be", User)],
        Refusals = Refusals.OfChanges,
    };

    /// <summary><c>PATCH /v1/users/{user}</c>.</summary>
    public static readonly CallDoc Update = new("Changes what the body names of a user")
    {
        Parameters = Add.Parameters,
        Body = [ContentDoc.Json(Shape.Read(RestJson.Default.UserChangeBody))],
        Answers = [AnswerDoc.Json(200, "The user as it is now", User)],
        Refusals = Refusals.OfChanges,
    };

    /// <summary><c>DELETE /v1/users/{user}</c>.</summary>
    public static readonly CallDoc Remove =
        new("Removes a user") { Parameters = [Force, Parameters.Timeout], Answers = [Removed], Refusals = Refusals.OfChanges };

    /// <summary><c>POST /v1/users/{user}/secrets</c>.</summary>
    public static readonly CallDoc AddSecret = new("Gives a user one more secret, or another in the place of that name")
    {
        Parameters = [Force, Parameters.Timeout],
        Body = [ContentDoc.Json(Shape.Read(RestJson.Default.NewSecretBody))],
        Answers = [AnswerDoc.Json(201, "Made. The secret is shown this once", Shape.Written(RestJson.Default.MadeSecretBody))],
        Refusals = Refusals.OfChanges,
    };

    /// <summary><c>DELETE /v1/users/{user}/secrets/{secret}</c>.</summary>
    public static readonly CallDoc RemoveSecret = Remove with { Summary = "Ends a secret" };

    /// <summary><c>DELETE /v1/sessions</c>.</summary>
    public static readonly CallDoc EndSessions = new("Ends the sessions of all browsers, and replaces the key that signs them")
    {
        Parameters = [Parameters.Timeout],
        Answers = [AnswerDoc.Json(200, "Ended", Shape.Written(RestJson.Default.EndedSessionsBody))],
        Refusals = Refusals.OfChanges,
    };
}
