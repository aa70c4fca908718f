using System.Text.Json.Serialization;

namespace Holdfast.Rest.Sessions;

/// <summary>The body of <c>POST /v1/session</c>: a user's name and password, a secret, or a link's token.</summary>
internal sealed record NewSessionBody(string? User, string? Password, string? Secret, string? Link);

/// <summary>The answer of <c>GET</c> and <c>POST /v1/session</c>.</summary>
/// <param name="User">The name of the user.</param>
/// <param name="Rules">What it may do, in the words of ACL SETUSER.</param>
/// <param name="May">What it may do at all, in the words of <see cref="SessionRights"/>.</param>
/// <param name="LoggedIn">Whether a browser's session says who asks, which can be ended.</param>
/// <param name="Token">Of a login: what <c>POST /v1/session/token</c> would answer. A page that came from another node doesn't get the cookie.</param>
internal sealed record SessionBody(
    string User,
    IReadOnlyList<string> Rules,
    IReadOnlyList<string> May,
    bool LoggedIn,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? Token);

/// <summary>The body of <c>POST /v1/session/password</c>.</summary>
internal sealed record PasswordChangeBody([property: JsonRequired] string CurrentPassword, [property: JsonRequired] string NewPassword);

/// <summary>The reply to <c>POST /v1/session/password</c>.</summary>
internal sealed record ChangedPasswordBody(bool Changed);

/// <summary>The answer of <c>POST /v1/session/token</c>.</summary>
/// <param name="Token">What to send as a bearer; null where nobody has made users yet, so that none is needed.</param>
internal sealed record SessionTokenBody(string? Token);
