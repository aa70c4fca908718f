using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Serialization;
using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Rest.Calls;
using Holdfast.Rest.Gate;
using Holdfast.Rest.Json;
using Holdfast.Rest.OpenApi;
using Holdfast.Rest.Problems;
using Holdfast.Rest.Routing;

namespace Holdfast.Rest.Spaces;

/// <summary>The users that can reach an etcd keyspace.</summary>
public sealed record KeyspaceAccessBody(string Name, bool Private, IReadOnlyList<KeyspaceUserBody> Users);

/// <summary>An enabled user's access to an etcd keyspace.</summary>
/// <param name="Name">Its name in the cluster's user list.</param>
/// <param name="Read">The keys that it may read through the etcd API: <c>all</c>, <c>some</c> or <c>none</c>.</param>
/// <param name="Write">The keys that it may write, likewise.</param>
/// <param name="Roles">Its roles, if it is one of the keyspace's own users.</param>
/// <param name="Administrator">Whether it may change users or restore backups, and so can give itself any access.</param>
/// <param name="Anonymous">Whether clients are this user without a login.</param>
public sealed record KeyspaceUserBody(
    string Name, string Read, string Write, IReadOnlyList<string>? Roles, bool Administrator, bool Anonymous);

/// <summary>The body of <c>PATCH /v1/etcd/{keyspace}/access</c>.</summary>
/// <param name="Private">Whether only the keyspace's own users, administrators, and rules that name the keyspace give access.</param>
public sealed record KeyspaceAccessChangeBody([property: JsonRequired] bool Private);

/// <summary>Shows who can reach an etcd keyspace, and makes it private or shared. Thread-safe.</summary>
internal sealed class KeyspaceAccessCalls(GateCallPool calls)
{
    private const int NameSegment = 3;

    private static readonly Shape OfAccess = Shape.Written(RestJson.Default.KeyspaceAccessBody);

    public static CallDoc ShowDoc { get; } = CallDoc.OfView("Lists the users that can read or write an etcd keyspace", OfAccess);

    public static CallDoc ChangeDoc { get; } = new("Makes an etcd keyspace private or shared")
    {
        Parameters = [Parameters.Timeout],
        Body = [ContentDoc.Json(Shape.Read(RestJson.Default.KeyspaceAccessChangeBody))],
        Answers = [AnswerDoc.Json(200, "The users that have access now", OfAccess)],
        Refusals = Refusals.OfChanges,
    };

    /// <summary><c>GET /v1/etcd/{keyspace}/access</c>.</summary>
    public async ValueTask<Problem?> ShowAsync(RestCall call)
    {
        if (!TryReadName(call, out SpaceName? space, out Problem? invalid))
        {
            return invalid;
        }

        UserDirectory users = calls.Access.Users;
        bool isPrivate = users.AccessTo(space.ToString()).IsPrivate;
        IEnumerable<KeyspaceUserBody> reaching = users.All.Where(static user => user.IsOn)
            .Select(user => Describe(user, new SpaceRules(users, user, space), isPrivate))
            .Where(static user => user is not { Read: "none", Write: "none", Administrator: false });
        var body = new KeyspaceAccessBody(space.ToString(), isPrivate, [.. reaching]);
        await call.Response.WriteJsonAsync(200, body, RestJson.Default.KeyspaceAccessBody);
        return null;
    }

    /// <summary><c>PATCH /v1/etcd/{keyspace}/access</c>. The keyspace may be absent, so that it is private from its first write.</summary>
    public async ValueTask<Problem?> ChangeAsync(RestCall call)
    {
        if (!TryReadName(call, out SpaceName? space, out Problem? invalid))
        {
            return invalid;
        }

        (Problem? malformed, KeyspaceAccessChangeBody? body) = await JsonBody.ReadAsync(call, RestJson.Default.KeyspaceAccessChangeBody);
        uint timeoutMs = 0;
        if ((malformed ?? CallOptions.ReadTimeout(call, out timeoutMs)) is { } refusal)
        {
            return refusal;
        }

        if (!call.Login.RulesIn(space).MayManage)
        {
            calls.Access.Refused(call.Login, "command", "acl|setuser");
            return Problem.Of(
                FaultCode.Forbidden, $"The etcd keyspace '{space}' is private. Log in as an administrator, or use 'etcdctl' as its root.");
        }

        var change = new SpaceAccessChange(body!.Private ? SpaceAccessAction.MakePrivate : SpaceAccessAction.MakeShared);
        return await calls.ChangeAccessAsync(call.Login, space, change, timeoutMs) is { } fault ? Problem.Of(fault) : await ShowAsync(call);
    }

    private static bool TryReadName(RestCall call, [NotNullWhen(true)] out SpaceName? space, out Problem? problem)
    {
        problem = SpaceName.TryParse(call.Target.Path.Split('/')[NameSegment], out space)
            ? call.Query.Check()
            : Problem.Of(FaultCode.BadRequest, $"The name is invalid: {SpaceName.Rule}.");
        return problem is null && space is not null;
    }

    private static KeyspaceUserBody Describe(User user, SpaceRules rules, bool isPrivate)
    {
        string Extent(KeyAccess use) => rules.Allows(SpaceKeys.All, use) ? "all" : rules.AllowsAnyKey(use) ? "some" : "none";
        bool isAdministrator = (rules.MayManage && user.Member is null) || (Right.Backup.IsOf(user) && !(isPrivate && user.IsAnonymous));
        return new(user.Name, Extent(KeyAccess.Read), Extent(KeyAccess.Write), user.Member?.Roles, isAdministrator, user.IsAnonymous);
    }
}
