using Holdfast.Resp.Protocol;
using Holdfast.Resp.Replies;

namespace Holdfast.Resp.Legacy;

/// <summary>Starts a run of a command that changes nothing, and fails if the command would exceed a limit.</summary>
/// <param name="session">Sends the requests.</param>
/// <param name="command">The command.</param>
/// <param name="number">The number of the pending EXEC, which gets the replies.</param>
/// <returns>Null if there is nothing to check.</returns>
/// <remarks>Delete it once clusters below level 18 can no longer be upgraded.</remarks>
internal delegate GatheredReply? CommandTrial(RespSession session, in RespCommand command, ulong number);
