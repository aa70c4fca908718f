using Holdfast.Api;
using Holdfast.Resp.Protocol;

namespace Holdfast.Resp.Commands;

/// <summary>ZRANK and ZREVRANK, which call a second function for WITHSCORE.</summary>
internal static class RankCommands
{
    public static CommandHandler Of(Function plain, Function withScore)
    {
        (CommandHandler rank, CommandHandler rankAndScore) = (FunctionCommands.Of(plain), FunctionCommands.Of(withScore));
        return (RespSession session, in RespCommand command) =>
        {
            if (command.Count > 4)
            {
                session.Writer.Error($"ERR wrong number of arguments for '{plain.Row().Name}' command");
                return;
            }

            (command.Count == 3 ? rank : rankAndScore)(session, command);
        };
    }
}
