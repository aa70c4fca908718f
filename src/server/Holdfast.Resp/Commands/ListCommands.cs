using Holdfast.Api;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Replies;

namespace Holdfast.Resp.Commands;

/// <summary>The commands on lists that are others with some of their arguments given.</summary>
internal static class ListCommands
{
    /// <summary>RPOPLPUSH source destination: LMOVE source destination RIGHT LEFT.</summary>
    public static void RPopLPush(RespSession session, in RespCommand command) =>
        session.Ask(ReplyShape.Result, RightToLeft(command).ToRequest());

    /// <summary>The arguments of LMOVE for a command that names a source and a destination.</summary>
    public static CallArguments RightToLeft(in RespCommand command) =>
        new(Function.LMove, [command[1].ToArray(), command[2].ToArray()], ["RIGHT"u8.ToArray(), "LEFT"u8.ToArray()]);
}
