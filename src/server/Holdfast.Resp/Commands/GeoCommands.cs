using Holdfast.Api;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Replies;

namespace Holdfast.Resp.Commands;

/// <summary>The commands that look for places and may store them.</summary>
internal static class GeoCommands
{
    /// <summary>A handler for GEORADIUS or GEORADIUSBYMEMBER: one function shows what is found, the other stores it.</summary>
    public static CommandHandler Radius(Function shown, Function stored)
    {
        CommandHandler show = FunctionCommands.Of(shown);
        return (RespSession session, in RespCommand command) =>
        {
            KeyArguments keys = session.Server.Commands.Find(command)!.Keys.In(command);
            if (keys.Count == 1)
            {
                show(session, command);
                return;
            }

            // All its options follow as they came: the store reads them as Redis does.
            byte[][] others = new byte[command.Count - 2][];
            for (int i = 0; i < others.Length; i++)
            {
                others[i] = command[i + 2].ToArray();
            }

            CallArguments call = new(stored, [command[keys[0]].ToArray(), command[keys[1]].ToArray()], others);
            session.Ask(ReplyShape.Result, call.ToRequest());
        };
    }
}
