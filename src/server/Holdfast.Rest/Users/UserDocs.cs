using Holdfast.Rest.Json;
using Holdfast.Rest.OpenApi;

namespace Holdfast.Rest.Users;

/// <summary>Describes the calls on users.</summary>
internal static class UserDocs
{
    private static readonly Shape User = Shape.Written(RestJson.Default.UserBody);

    private static readonly AnswerDoc Removed = AnswerDoc.Json(200, "Removed", Shape.Written(RestJson.Default.ClearBody));

    private static readonly ParameterDoc Force = ParameterDoc.Flag("force", "Applies the change even if it leaves no administrator");

    /// <summary><c>GET /v1/users</c>.</summary>
    public static readonly CallDoc List = CallDoc.OfView("Lists the users", Shape.Written(RestJson.Default.UsersBody));

    /// <summary><c>GET /v1/users/{user}</c>.</summary>
    public static readonly CallDoc Show = CallDoc.OfView("Shows a user", User) with { Refusals = [404] };

    /// <summary><c>POST /v1/users</c>.</summary>
    public static readonly CallDoc Add = new("Creates a user")
    {
        Parameters = [Parameters.DryRun, Force, Parameters.Timeout],
        Body = [ContentDoc.Json(Shape.Read(RestJson.Default.NewUserBody))],
        Answers = [AnswerDoc.Json(201, "Created. The secret is shown only in this response",
            Shape.Written(RestJson.Default.MadeUserBody)) with { Headers = ["Location"] }, AnswerDoc.Json(200,
            "With `dry_run`: the user that would be created", User)],
        Refusals = Refusals.OfChanges,
    };

    /// <summary><c>PATCH /v1/users/{user}</c>.</summary>
    public static readonly CallDoc Update = new("Updates the user fields that the body specifies")
    {
        Parameters = Add.Parameters,
        Body = [ContentDoc.Json(Shape.Read(RestJson.Default.UserChangeBody))],
        Answers = [AnswerDoc.Json(200, "The updated user", User)],
        Refusals = Refusals.OfChanges,
    };

    /// <summary><c>DELETE /v1/users/{user}</c>.</summary>
    public static readonly CallDoc Remove =
        new("Removes a user") { Parameters = [Force, Parameters.Timeout], Answers = [Removed], Refusals = Refusals.OfChanges };

    /// <summary><c>POST /v1/users/{user}/secrets</c>.</summary>
    public static readonly CallDoc AddSecret = new("Adds a secret to a user, or replaces the secret with the same name")
    {
        Parameters = [Force, Parameters.Timeout],
        Body = [ContentDoc.Json(Shape.Read(RestJson.Default.NewSecretBody))],
        Answers = [AnswerDoc.Json(201, "Created. The secret is shown only in this response",
            Shape.Written(RestJson.Default.MadeSecretBody))],
        Refusals = Refusals.OfChanges,
    };

    /// <summary><c>DELETE /v1/users/{user}/secrets/{secret}</c>.</summary>
    public static readonly CallDoc RemoveSecret = Remove with { Summary = "Revokes a secret" };

    /// <summary><c>DELETE /v1/sessions</c>.</summary>
    public static readonly CallDoc EndSessions = new("Ends all browser sessions and rotates the key that signs them")
    {
        Parameters = [Parameters.Timeout],
        Answers = [AnswerDoc.Json(200, "Ended", Shape.Written(RestJson.Default.EndedSessionsBody))],
        Refusals = Refusals.OfChanges,
    };
}
