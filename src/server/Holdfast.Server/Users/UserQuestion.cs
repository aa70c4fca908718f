using System.Security.Cryptography;
using System.Text.Json;
using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Server.Hosting;

namespace Holdfast.Server.Users;

/// <summary>One change of a user that the program itself asks for.</summary>
internal static class UserQuestion
{
    /// <summary>Asks for it. Gives why it wasn't made; null when it was.</summary>
    public static async Task<Fault?> AskAsync(IRequestGate gate, UserChange change, long unixMs)
    {
        change = change with { AskedMs = unixMs, SessionKey = RandomNumberGenerator.GetBytes(SecretText.RandomBytes) };
        byte[] json = JsonSerializer.SerializeToUtf8Bytes(change, UserJson.Default.UserChange);

        // A standby takes these too: its nodes could otherwise not start with configured users, nor let a locked-out operator in.
        byte[] answer = await GateQuestion.AskAsync(gate, Operation.SetUser, json, SiteRole.AnyWriter);
        _ = Reply.TryRead(answer, out Reply reply, out _);
        return reply.Fault == FaultCode.None ? null : reply.ToFault();
    }
}
