using System.Security.Cryptography;
using System.Text.Json;
using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Rest.Gate;

namespace Holdfast.Rest.Spaces;

/// <summary>Sends changes of a space's users, roles and privacy to the engine, for the HTTP and etcd APIs.</summary>
public static class SpaceAccessRequests
{
    /// <summary>Makes a change that the caller has authorized, and audits it. Returns null on success.</summary>
    /// <remarks>It can't be canceled, so that a change is audited even if its client leaves.</remarks>
    public static async Task<Fault?> ChangeAccessAsync(
        this GateCallPool calls, Login login, SpaceName space, SpaceAccessChange change, uint timeoutMs)
    {
        UserChange wanted = change.In(space.ToString()) with
        {
            AskedMs = calls.Access.Clock.UnixMs,
            SessionKey = RandomNumberGenerator.GetBytes(SecretText.RandomBytes),
        };
        byte[] json = JsonSerializer.SerializeToUtf8Bytes(wanted, UserJson.Default.UserChange);
        using GateCall gate = calls.RentForFrontEnd();
        await gate.SendAsync(new Request { Operation = Operation.SetUser, Value = json, TimeoutMs = timeoutMs }, CancellationToken.None);
        Fault? fault = gate.Reply.Fault == FaultCode.None ? null : gate.Reply.ToFault();
        calls.Access.Note(RequestAudit.Describe(wanted), login, fault?.Code.Name() ?? AccessEvent.IsDone);
        return fault;
    }
}
