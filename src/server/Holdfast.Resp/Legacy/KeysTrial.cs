using Holdfast.Api;
using Holdfast.Resp.Commands;
using Holdfast.Resp.Listings;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Replies;

namespace Holdfast.Resp.Legacy;

/// <summary>Below <see cref="FeatureLevels.Listings"/>, KEYS runs after the commit, so its limits are checked before.</summary>
/// <remarks>Delete it once clusters below level 18 can no longer be upgraded.</remarks>
internal static class KeysTrial
{
    /// <summary>The <see cref="CommandTrial"/> of KEYS.</summary>
    public static GatheredReply? Start(RespSession session, in RespCommand command, ulong number)
    {
        KeyListing trial = new(KeyCommands.KeysQuery(session, command[1])) { Number = number, IsTrial = true };
        trial.Start(session, session.Covered(Operation.List));
        return trial.Outstanding > 0 ? trial : null;
    }
}
