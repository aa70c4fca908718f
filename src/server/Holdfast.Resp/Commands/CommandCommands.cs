using System.Text;
using Holdfast.Primitives;
using Holdfast.Resp.Protocol;

namespace Holdfast.Resp.Commands;

/// <summary>COMMAND, and HELP of the containers: the command table as clients read it.</summary>
internal static class CommandCommands
{
    /// <summary>COMMAND.</summary>
    public static void All(RespSession session, in RespCommand command)
    {
        session.Writer.Array(session.Server.Commands.All.Count);
        foreach (CommandSpec spec in session.Server.Commands.All)
        {
            CommandDescription.WriteInfo(session.Writer, spec);
        }
    }

    /// <summary>COMMAND COUNT.</summary>
    public static void Count(RespSession session, in RespCommand command) => session.Writer.Integer(session.Server.Commands.All.Count);

    /// <summary>COMMAND INFO [name ...].</summary>
    public static void Info(RespSession session, in RespCommand command)
    {
        if (command.Count == 2)
        {
            All(session, command);
            return;
        }

        session.Writer.Array(command.Count - 2);
        for (int i = 2; i < command.Count; i++)
        {
            if (session.Server.Commands.FindByFullName(command[i]) is { } spec)
            {
                CommandDescription.WriteInfo(session.Writer, spec);
            }
            else
            {
                session.Writer.Null();
            }
        }
    }

    /// <summary>COMMAND DOCS [name ...].</summary>
    public static void Docs(RespSession session, in RespCommand command)
    {
        List<CommandSpec> specs = [];
        for (int i = 2; i < command.Count; i++)
        {
            if (session.Server.Commands.FindByFullName(command[i]) is { } spec)
            {
                specs.Add(spec);
            }
        }

        IReadOnlyList<CommandSpec> chosen = command.Count == 2 ? session.Server.Commands.All : specs;
        session.Writer.Map(chosen.Count);
        foreach (CommandSpec spec in chosen)
        {
            CommandDescription.WriteDocs(session.Writer, spec);
        }
    }

    /// <summary>COMMAND LIST [FILTERBY PATTERN pattern | FILTERBY ACLCAT category | FILTERBY MODULE name].</summary>
    public static void List(RespSession session, in RespCommand command)
    {
        IEnumerable<CommandSpec> chosen = session.Server.Commands.All.SelectMany(static spec => spec.Subcommands.Prepend(spec));
        if (command.Count == 5 && Ascii.EqualsIgnoreCase(command[2], "filterby"u8))
        {
            byte[] value = Encoding.ASCII.GetBytes(Encoding.Latin1.GetString(command[4]).ToLowerInvariant());
            if (Ascii.EqualsIgnoreCase(command[3], "pattern"u8))
            {
                var matcher = new GlobMatcher(value, Api.Limits.MaxKeyBytes);
                chosen = chosen.Where(spec => matcher.Matches(Encoding.ASCII.GetBytes(spec.FullName)));
            }
            else if (Ascii.EqualsIgnoreCase(command[3], "aclcat"u8))
            {
                chosen = chosen.Where(spec => CommandDescription.Categories(spec).Contains("@" + Encoding.ASCII.GetString(value)));
            }
            else if (Ascii.EqualsIgnoreCase(command[3], "module"u8))
            {
                byte[] module = command[4].ToArray();
                string? group = BuiltInModules.All.FirstOrDefault(known => Ascii.EqualsIgnoreCase(module, known.Name)).Group;
                chosen = chosen.Where(spec => spec.Group == group);
            }
            else
            {
                session.Writer.Error("ERR syntax error"u8);
                return;
            }
        }
        else if (command.Count != 2)
        {
            session.Writer.Error("ERR syntax error"u8);
            return;
        }

        string[] names = [.. chosen.Select(spec => spec.FullName)];
        session.Writer.Array(names.Length);
        foreach (string name in names)
        {
            session.Writer.Bulk(name);
        }
    }

    /// <summary>COMMAND GETKEYS name [argument ...].</summary>
    public static void GetKeys(RespSession session, in RespCommand command) => GetKeys(session, command, withFlags: false);

    /// <summary>COMMAND GETKEYSANDFLAGS name [argument ...].</summary>
    public static void GetKeysAndFlags(RespSession session, in RespCommand command) => GetKeys(session, command, withFlags: true);

    private static void GetKeys(RespSession session, in RespCommand command, bool withFlags)
    {
        int count = command.Count - 2;
        if (session.Server.Commands.Find(command.From(2)) is not { } spec)
        {
            session.Writer.Error("ERR Invalid command specified"u8);
            return;
        }

        if (!spec.Keys.AreKeys)
        {
            session.Writer.Error("ERR The command has no key arguments"u8);
            return;
        }

        if (!spec.TakesCount(count))
        {
            session.Writer.Error("ERR Invalid number of arguments specified for command"u8);
            return;
        }

        KeyArguments keys = spec.Keys.In(command, skipped: 2);
        if (keys.Count == 0 && (spec.Traits & CommandTraits.NoMandatoryKeys) == CommandTraits.None)
        {
            session.Writer.Error("ERR Invalid arguments specified for command"u8);
            return;
        }

        session.Writer.Array(keys.Count);
        for (int i = 0; i < keys.Count; i++)
        {
            if (!withFlags)
            {
                session.Writer.Bulk(command[2 + keys[i]]);
                continue;
            }

            string[] flags = FlagsOf(spec, command.From(2), i).Split(' ');
            session.Writer.Array(2);
            session.Writer.Bulk(command[2 + keys[i]]);
            session.Writer.Set(flags.Length);
            Array.ForEach(flags, session.Writer.Simple);
        }
    }

    /// <summary>How a command with these arguments uses its key of an index, in the flags of a key specification.</summary>
    public static string FlagsOf(CommandSpec spec, in RespCommand command, int key) => spec.Name switch
    {
        "set" => HasWord(command, from: 3, "get") ? "RW access update" : "OW update",
        "bitfield" => HasWord(command, from: 2, "set") || HasWord(command, from: 2, "incrby") ? "RW access update" : "RO access",
        _ when key > 0 && spec.Keys.Options is not null => "OW update",
        _ => (key == 0 ? spec.Keys.Access : spec.Keys.OtherAccess ?? spec.Keys.Access)
            .Replace(" variable_flags", "", StringComparison.Ordinal),
    };

    private static bool HasWord(in RespCommand command, int from, string word)
    {
        while (from < command.Count && !Ascii.EqualsIgnoreCase(command[from], word))
        {
            from++;
        }

        return from < command.Count;
    }

    /// <summary>HELP of a container: its commands and what they do.</summary>
    public static void Help(RespSession session, in RespCommand command)
    {
        CommandSpec container = session.Server.Commands.FindContainer(command)!;
        session.Writer.Array((container.Subcommands.Count * 2) + 1);
        string name = container.Name.ToUpperInvariant();
        session.Writer.Simple($"{name} <subcommand> [<arg> [value] [opt] ...]. Subcommands are:");
        foreach (CommandSpec sub in container.Subcommands)
        {
            session.Writer.Simple(sub.Name.ToUpperInvariant());
            session.Writer.Simple($"    {sub.Summary.TrimEnd('.')}.");
        }
    }
}
