using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Rest.Problems;

namespace Holdfast.Rest.Users;

/// <summary>The words of ACL SETUSER that a body stands for, and what can be wrong with it.</summary>
internal static class UserRules
{
    /// <summary>Takes the rules that a role is to replace.</summary>
    private static readonly string[] Clean = ["resetkeys", "resetchannels", "nocommands", "clearselectors"];

    /// <summary>Reads them, or says what is wrong with the body.</summary>
    public static Problem? Read(UserChangeBody body, out IReadOnlyList<string> rules)
    {
        rules = [];
        IReadOnlyList<string>? ofRole = body.Role is null ? [] : Roles.Find(body.Role, body.Prefixes ?? []);
        if (ofRole is null)
        {
            return Problem.Of(FaultCode.BadRequest, $"Unknown role '{body.Role}'. The valid roles are {string.Join(", ", Roles.Names)}.");
        }

        if (body.Role is null && body.Prefixes is not null)
        {
            return Problem.Of(FaultCode.BadRequest, "'prefixes' requires 'role'.");
        }

        if (body.Limits is { Requests: < 0 } or { Bytes: < 0 } or { Connections: < 0 })
        {
            return Problem.Of(FaultCode.BadRequest, "A limit must be a positive integer, or 0 for no limit.");
        }

        if (body.Password is { Length: > 0 and < PasswordHash.LeastLength })
        {
            return Problem.Of(FaultCode.BadRequest, $"A password must have at least {PasswordHash.LeastLength} characters.");
        }

        // A user that is off stays so when it gets another role.
        string[] state = body.Enabled is { } isOn ? [isOn ? "on" : "off"] : [];
        rules = [.. state, .. ofRole.Count == 0 ? [] : Clean, .. ofRole.Where(static word => word != "on"), .. body.Rules ?? []];
        return null;
    }
}
