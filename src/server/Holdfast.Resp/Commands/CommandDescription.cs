using Holdfast.Access;
using Holdfast.Redis;
using Holdfast.Resp.Protocol;

namespace Holdfast.Resp.Commands;

/// <summary>Writes rows of the command table in the forms of COMMAND INFO and COMMAND DOCS.</summary>
internal static class CommandDescription
{
    private static readonly (CommandTraits Trait, string Name)[] TraitNames =
    [
        (CommandTraits.Write, "write"),
        (CommandTraits.ReadOnly, "readonly"),
        (CommandTraits.DenyOom, "denyoom"),
        (CommandTraits.Admin, "admin"),
        (CommandTraits.PubSub, "pubsub"),
        (CommandTraits.NoScript, "noscript"),
        (CommandTraits.Blocking, "blocking"),
        (CommandTraits.Loading, "loading"),
        (CommandTraits.Stale, "stale"),
        (CommandTraits.SkipMonitor, "skip_monitor"),
        (CommandTraits.SkipSlowLog, "skip_slowlog"),
        (CommandTraits.Fast, "fast"),
        (CommandTraits.NoAuth, "no_auth"),
        (CommandTraits.NoMandatoryKeys, "no_mandatory_keys"),
        (CommandTraits.NoAsyncLoading, "no_async_loading"),
        (CommandTraits.NoMulti, "no_multi"),
        (CommandTraits.AllowBusy, "allow_busy"),
    ];

    /// <summary>Writes a command as COMMAND INFO does.</summary>
    public static void WriteInfo(RespWriter writer, CommandSpec spec)
    {
        writer.Array(10);
        writer.Bulk(spec.FullName);
        writer.Integer(spec.Arity);
        IEnumerable<string> traits = TraitNames.Where(trait => (spec.Traits & trait.Trait) != CommandTraits.None).Select(trait => trait.Name);
        WriteStatuses(writer, [.. traits, .. spec.Keys.CountAt > 0 || spec.Keys.AreAllMovable || spec.Keys.Options is not null ? ["movablekeys"] : (string[])[]]);
        writer.Integer(spec.Keys.AreAllMovable ? 0 : spec.Keys.First);
        writer.Integer(spec.Keys.AreAllMovable ? 0 : spec.Keys.Last);
        writer.Integer(spec.Keys.AreAllMovable ? 0 : spec.Keys.Step);
        WriteStatuses(writer, Categories(spec));
        writer.Set(spec.Tips.Count);
        foreach (string tip in spec.Tips)
        {
            writer.Bulk(tip);
        }

        WriteKeySpecifications(writer, spec);
        writer.Set(spec.Subcommands.Count);
        foreach (CommandSpec sub in spec.Subcommands)
        {
            WriteInfo(writer, sub);
        }
    }

    /// <summary>Writes a command's name and its description as COMMAND DOCS does.</summary>
    public static void WriteDocs(RespWriter writer, CommandSpec spec)
    {
        writer.Bulk(spec.FullName);
        IReadOnlyList<CommandArgument> arguments = CommandArgument.Parse(spec.Arguments);
        writer.Map(4 + (arguments.Count > 0 ? 1 : 0) + (spec.Subcommands.Count > 0 ? 1 : 0));
        writer.Bulk("summary"u8);
        writer.Bulk(spec.Summary);
        writer.Bulk("since"u8);
        writer.Bulk(spec.Since);
        writer.Bulk("group"u8);
        writer.Bulk(spec.Group);
        writer.Bulk("complexity"u8);
        writer.Bulk(spec.Complexity);
        if (arguments.Count > 0)
        {
            int keys = 0;
            writer.Bulk("arguments"u8);
            WriteArguments(writer, arguments, ref keys);
        }

        if (spec.Subcommands.Count == 0)
        {
            return;
        }

        writer.Bulk("subcommands"u8);
        writer.Map(spec.Subcommands.Count);
        foreach (CommandSpec sub in spec.Subcommands)
        {
            WriteDocs(writer, sub);
        }
    }

    /// <summary>The categories of access control that a command belongs to, in Redis' order.</summary>
    public static string[] Categories(CommandSpec spec) =>
        [.. CategoryNames.All.Where(category => (spec.Word.Categories & category) != CommandCategories.None).Select(category => "@" + category.Name())];

    /// <summary>Writes arguments; <paramref name="keys"/> counts those that are keys, each of which has a specification of its own.</summary>
    private static void WriteArguments(RespWriter writer, IReadOnlyList<CommandArgument> arguments, ref int keys)
    {
        writer.Array(arguments.Count);
        foreach (CommandArgument argument in arguments)
        {
            bool isKey = argument.Type == "key";
            string[] flags = [.. argument.IsOptional ? ["optional"] : (string[])[], .. argument.IsMultiple ? ["multiple"] : (string[])[]];
            writer.Map(2 + (isKey ? 1 : 0) + (argument.Token is null ? 0 : 1) + (flags.Length > 0 ? 1 : 0) + (argument.Arguments.Count > 0 ? 1 : 0));
            writer.Bulk("name"u8);
            writer.Bulk(argument.Name);
            writer.Bulk("type"u8);
            writer.Bulk(argument.Type);
            if (isKey)
            {
                writer.Bulk("key_spec_index"u8);
                writer.Integer(keys++);
            }

            if (argument.Token is not null)
            {
                writer.Bulk("token"u8);
                writer.Bulk(argument.Token);
            }

            if (flags.Length > 0)
            {
                writer.Bulk("flags"u8);
                WriteStatuses(writer, flags);
            }

            if (argument.Arguments.Count > 0)
            {
                writer.Bulk("arguments"u8);
                WriteArguments(writer, argument.Arguments, ref keys);
            }
        }
    }

    private static void WriteStatuses(RespWriter writer, string[] names)
    {
        writer.Set(names.Length);
        foreach (string name in names)
        {
            writer.Simple(name);
        }
    }

    private static void WriteKeySpecifications(RespWriter writer, CommandSpec spec)
    {
        KeyPositions keys = spec.Keys;
        if (keys.First == 0)
        {
            writer.Set(0);
        }
        else if (keys.Options is { } options)
        {
            writer.Set(1 + options.Shown.Count);
            WriteKeySpecification(writer, keys, spec.KeyNotes);
            foreach (OptionKey option in options.Shown)
            {
                WriteOption(writer, option, options.From);
            }
        }
        else if (keys.OtherAccess is { } other)
        {
            writer.Set(2);
            WriteKeySpecification(writer, keys with { Last = keys.First, CountAt = 0 }, spec.KeyNotes);
            WriteKeySpecification(
                writer, keys.CountAt > 0 ? KeyPositions.Counted(keys.CountAt, other) : new KeyPositions(keys.First + keys.Step, keys.Last, keys.Step, other), spec.KeyNotes);
        }
        else
        {
            writer.Set(1);
            WriteKeySpecification(writer, keys, spec.KeyNotes);
        }
    }

    private static void WriteKeySpecification(RespWriter writer, KeyPositions keys, string notes)
    {
        writer.Map(notes.Length > 0 ? 4 : 3);
        if (notes.Length > 0)
        {
            writer.Bulk("notes"u8);
            writer.Bulk(notes);
        }

        writer.Bulk("flags"u8);
        WriteStatuses(writer, keys.Access.Split(' '));
        writer.Bulk("begin_search"u8);
        if (keys.StreamsFrom > 0)
        {
            WriteKeyword(writer, "STREAMS", keys.StreamsFrom);
            writer.Bulk("find_keys"u8);
            WriteSearch(writer, "range", [("lastkey", -1), ("keystep", 1), ("limit", 2)]);
            return;
        }

        WriteSearch(writer, "index", [("index", keys.AreAllCounted ? keys.CountAt : keys.First)]);
        writer.Bulk("find_keys"u8);
        if (keys.AreAllCounted)
        {
            WriteSearch(writer, "keynum", [("keynumidx", 0), ("firstkey", 1), ("keystep", keys.Step)]);
            return;
        }

        // Relative to the first key: 0 is that key itself, negative counts from the last argument.
        int last = keys.Last < 0 ? keys.Last : keys.Last - keys.First;
        WriteSearch(writer, "range", [("lastkey", last), ("keystep", keys.Step), ("limit", 0)]);
    }

    private static void WriteOption(RespWriter writer, OptionKey option, int from)
    {
        writer.Map(option.Notes.Length > 0 ? 4 : 3);
        if (option.Notes.Length > 0)
        {
            writer.Bulk("notes"u8);
            writer.Bulk(option.Notes);
        }

        writer.Bulk("flags"u8);
        WriteStatuses(writer, option.Access.Split(' '));
        writer.Bulk("begin_search"u8);
        if (option.Keyword.Length == 0)
        {
            WriteSearch(writer, "unknown", []);
            writer.Bulk("find_keys"u8);
            WriteSearch(writer, "unknown", []);
            return;
        }

        WriteKeyword(writer, option.Keyword, from);
        writer.Bulk("find_keys"u8);
        WriteSearch(writer, "range", [("lastkey", 0), ("keystep", 1), ("limit", 0)]);
    }

    private static void WriteKeyword(RespWriter writer, string keyword, int from)
    {
        writer.Map(2);
        writer.Bulk("type"u8);
        writer.Bulk("keyword"u8);
        writer.Bulk("spec"u8);
        writer.Map(2);
        writer.Bulk("keyword"u8);
        writer.Bulk(keyword);
        writer.Bulk("startfrom"u8);
        writer.Integer(from);
    }

    private static void WriteSearch(RespWriter writer, string type, (string Name, int Value)[] fields)
    {
        writer.Map(2);
        writer.Bulk("type"u8);
        writer.Bulk(type);
        writer.Bulk("spec"u8);
        writer.Map(fields.Length);
        foreach ((string name, int value) in fields)
        {
            writer.Bulk(name);
            writer.Integer(value);
        }
    }
}
