using System.Runtime.CompilerServices;
using System.Text;
using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Resp.Commands;
using Holdfast.Resp.Protocol;

namespace Holdfast.Resp.Server;

/// <summary>What a user may do with the commands of the table.</summary>
internal static class CommandRights
{
    private static readonly ConditionalWeakTable<User, bool[]> Known = [];

    /// <summary>Whether each command is allowed, by its number: worked out once for each version of a user.</summary>
    public static bool[] Of(User user) => Known.GetValue(user, static user => [.. CommandTable.Rows.Select(row => user.Commands.Allows(row.Word))]);

    /// <summary>A key of a command that a user may not use so, for people; null when there is none.</summary>
    public static string? FindForbiddenKey(User user, CommandSpec spec, in RespCommand command)
    {
        KeyRights keys = user.Keys;
        if (keys.AllowsAll || spec.Keys.Access == KeyPositions.NoKey)
        {
            return null;
        }

        if (spec.NeedsOfAll != KeyAccess.None)
        {
            return keys.AllowsRange(default, default, spec.NeedsOfAll) ? null : "all keys";
        }

        KeyArguments named = spec.Keys.In(command);
        for (int i = 0; i < named.Count; i++)
        {
            if (!keys.Allows(command[named[i]], i == 0 ? spec.Keys.Needs : spec.Keys.OtherNeeds)
                && !(IsSetWithoutRead(spec, command) && keys.Allows(command[named[i]], KeyAccess.Write)))
            {
                return Encoding.UTF8.GetString(command[named[i]]);
            }
        }

        return null;
    }

    // As in Redis, SET needs read access only with an option that returns the old value or compares it (IFEQ and its relatives).
    private static bool IsSetWithoutRead(CommandSpec spec, in RespCommand command)
    {
        bool isPlain = spec.FullName == "set";
        for (int i = 3; isPlain && i < command.Count; i++)
        {
            isPlain = !Ascii.EqualsIgnoreCase(command[i], "get"u8) && command[i] is not [(byte)'i' or (byte)'I', ..];
        }

        return isPlain;
    }

    /// <summary>A channel of a command that a user may not use so, for people; null when there is none.</summary>
    public static string? FindForbiddenChannel(User user, CommandSpec spec, in RespCommand command)
    {
        if (spec.Channels is not { } channels)
        {
            return null;
        }

        for (int i = 1; i < (channels.IsFirstAlone ? 2 : command.Count); i++)
        {
            if (!user.MayUseChannel(command[i], channels.Kind))
            {
                return Encoding.UTF8.GetString(command[i]);
            }
        }

        return null;
    }
}
