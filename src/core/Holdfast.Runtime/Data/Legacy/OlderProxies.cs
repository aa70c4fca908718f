using Holdfast.Access;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Data.Legacy;

/// <summary>A proxy of 0.2.0 or earlier can't read short passwords, so its copy of a user lacks them.</summary>
/// <remarks>Delete it once such proxies can no longer connect.</remarks>
internal static class OlderProxies
{
    /// <summary>Whether a command from such a proxy changes a user who has a short password.</summary>
    public static bool WouldDropPassword(SystemCommand command, SystemSnapshot? state) =>
        command.User?.User is { } changed && state?.Users?.Users.Any(user =>
            user.Name == changed.Name && user.Secrets.Any(static secret => PasswordHash.Read(secret.Hash) is not null)) == true;
}
