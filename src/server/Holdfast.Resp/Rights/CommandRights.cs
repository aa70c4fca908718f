using System.Runtime.CompilerServices;
using System.Text;
using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Resp.Commands;
using Holdfast.Resp.Protocol;

namespace Holdfast.Resp.Rights;

/// <summary>What a user may do with the commands of the table. Immutable.</summary>
internal sealed class CommandRights
{
    private static readonly ConditionalWeakTable<Permissions, CommandRights> Known = [];

    // Each selector, with whether it allows each command, by the command's number. Null: that depends on the first argument.
    private readonly (Selector Rules, bool?[] Commands)[] _selectors;

    private CommandRights(Permissions permissions) => _selectors =
        [.. permissions.All.Select(static one => (one, CommandTable.Rows.Select(row => Decide(one.Commands, row)).ToArray()))];

    /// <summary>The rights of a user, which are computed once for each version of its rules.</summary>
    public static CommandRights Of(User user) => Known.GetValue(user.Permissions, static permissions => new CommandRights(permissions));

    /// <summary>Whether some selector allows a command, leaving its keys and channels aside.</summary>
    public bool Allows(CommandSpec spec) => _selectors.Any(selector => selector.Commands[spec.Number] == true);

    /// <summary>Whether one selector allows a command, reading all keys, and writing the key with this name, if there is one.</summary>
    public bool AllowsOnAllKeys(CommandSpec spec, byte[]? written = null) => _selectors.Any(selector =>
        selector.Commands[spec.Number] == true && selector.Rules.Keys.AllowsRange(default, default, KeyAccess.Read)
        && (written is null || selector.Rules.Keys.Allows(written, KeyAccess.Write)));

    /// <summary>Null if one selector allows all of a command. Otherwise, as in Redis, the denial of the one that got furthest.</summary>
    public Denial? FindDenial(CommandSpec spec, in RespCommand command)
    {
        var furthest = new Denial(DenialKind.Command, 0);
        foreach ((Selector rules, bool?[] commands) in _selectors)
        {
            if (!(commands[spec.Number] ?? rules.Commands.Allows(WithFirstArgument(spec, command))))
            {
                continue;
            }

            if ((FindForbiddenKey(rules.Keys, spec, command) ?? FindForbiddenChannel(rules, spec, command)) is not { } denial)
            {
                return null;
            }

            furthest = (denial.Kind, denial.Argument).CompareTo((furthest.Kind, furthest.Argument)) > 0 ? denial : furthest;
        }

        return furthest;
    }

    private static bool? Decide(CommandRules rules, CommandSpec spec) =>
        spec.Subcommands.Count == 0 && !rules.AllowsAll && rules.NamesArgumentOf(spec.FullName) ? null : rules.Allows(spec.Word);

    private static CommandWord WithFirstArgument(CommandSpec spec, in RespCommand command) =>
        command.Count > 1 && command[1].Length <= Limits.MaxShortKeyBytes
            ? spec.Word with { Name = $"{spec.FullName}|{Encoding.UTF8.GetString(command[1]).ToLowerInvariant()}" }
            : spec.Word;

    private static Denial? FindForbiddenKey(KeyRights keys, CommandSpec spec, in RespCommand command)
    {
        if (keys.AllowsAll || spec.Keys.Access == KeyPositions.NoKey)
        {
            return null;
        }

        if (spec.NeedsOfAll != KeyAccess.None)
        {
            return keys.AllowsRange(default, default, spec.NeedsOfAll) ? null : new Denial(DenialKind.Key, 0);
        }

        KeyArguments named = spec.Keys.In(command);
        for (int i = 0; i < named.Count; i++)
        {
            if (!keys.Allows(command[named[i]], i == 0 ? spec.Keys.Needs : spec.Keys.OtherNeeds)
                && !(IsSetWithoutRead(spec, command) && keys.Allows(command[named[i]], KeyAccess.Write)))
            {
                return new Denial(DenialKind.Key, named[i]);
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

    private static Denial? FindForbiddenChannel(Selector rules, CommandSpec spec, in RespCommand command)
    {
        if (spec.Channels is not { } channels)
        {
            return null;
        }

        for (int i = 1; i < (channels.IsFirstAlone ? 2 : command.Count); i++)
        {
            if (!rules.AllowsChannel(command[i], channels.Kind))
            {
                return new Denial(DenialKind.Channel, i);
            }
        }

        return null;
    }
}
