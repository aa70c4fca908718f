using System.Security.Cryptography;
using System.Text.Json;
using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Rest.Gate;

namespace Holdfast.Rest.Users;

/// <summary>Sends the changes of users for which a client doesn't need the right to change all users.</summary>
internal static class AuthorizedUserChanges
{
    /// <summary>Makes a change that the caller has authorized. Returns null on success.</summary>
    /// <remarks>It can't be canceled, so that the caller can audit the result even if its client leaves.</remarks>
    public static async Task<Fault?> ChangeUsersAsync(this GateCallPool calls, UserChange change, uint timeoutMs)
    {
        change = change with { AskedMs = calls.Access.Clock.UnixMs, SessionKey = RandomNumberGenerator.GetBytes(SecretText.RandomBytes) };
        byte[] json = JsonSerializer.SerializeToUtf8Bytes(change, UserJson.Default.UserChange);
        using GateCall gate = calls.RentForFrontEnd();
        await gate.SendAsync(new Request { Operation = Operation.SetUser, Value = json, TimeoutMs = timeoutMs }, CancellationToken.None);
        return gate.Reply.Fault == FaultCode.None ? null : gate.Reply.ToFault();
    }
}
