using Holdfast.Api;

namespace Holdfast.Access;

/// <summary>Refuses the native requests that would bypass the <see cref="SpaceRules"/> of a space, or lift them.</summary>
public static class SpaceProtection
{
    /// <summary>Why a login that <see cref="Login.IsOutsider"/> may not change users.</summary>
    public const string UsersNeedLogin = "an etcd keyspace is private, so users can't be changed without a login; "
        + "log in as an administrator, or create one with 'holdfast user reset' on a node's machine";

    /// <summary>The refusal of a request; null if only its command and keys remain to be checked.</summary>
    /// <remarks>A batch needs no check, because it can contain none of these requests.</remarks>
    public static Fault? Refuse(Login login, in Request request)
    {
        string? problem = request.IsOnSpace() ? RefuseCall(login, request)
            : !login.IsOutsider ? null
            : request.Operation == Operation.SetUser ? UsersNeedLogin
            : request.Collections is { WithSpaces: true } ? "an etcd keyspace is private, so reading all keyspaces needs a login"
            : null;
        return problem is null ? null : new Fault(FaultCode.Forbidden, Outcome.NotApplied, problem);
    }

    // These calls act on a space as a whole, and a rule such as +@admin allows them for all spaces.
    private static string? RefuseCall(Login login, in Request request)
    {
        string? problem = RefuseKey(login, request.Key);
        if (CallBody.TryRead(request.Value, out CallBody body))
        {
            ArgumentReader keys = body.Arguments;
            for (int i = 0; i < body.KeyCount; i++)
            {
                problem ??= RefuseKey(login, keys.Next());
            }
        }

        return problem;
    }

    private static string? RefuseKey(Login login, ReadOnlySpan<byte> key) =>
        (SpaceName.OfKey(key) ?? SpaceDraft.SpaceOf(key)) is not { } space
        || login.RulesIn(space) is { AllowsAll: true } or { MayManage: true }
            ? null
            : $"user '{login.User.Name}' may not use the whole etcd keyspace '{space}'";
}
