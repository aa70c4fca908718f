using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Rest.Gate;
using Holdfast.Rest.Users;

namespace Holdfast.Rest.Spaces;

/// <summary>Sends changes of a space's users, roles and privacy to the engine, for the HTTP and etcd APIs.</summary>
public static class SpaceAccessRequests
{
    /// <summary>Makes a change that the caller has authorized, and audits it. Returns null on success.</summary>
    public static async Task<Fault?> ChangeAccessAsync(
        this GateCallPool calls, Login login, SpaceName space, SpaceAccessChange change, uint timeoutMs)
    {
        UserChange wanted = change.In(space.ToString());
        Fault? fault = await calls.ChangeUsersAsync(wanted, timeoutMs);
        calls.Access.Note(RequestAudit.Describe(wanted), login, fault?.Code.Name() ?? AccessEvent.IsDone);
        return fault;
    }
}
