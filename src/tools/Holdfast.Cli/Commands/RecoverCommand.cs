using System.CommandLine;
using System.CommandLine.Parsing;
using Holdfast.Cli.Hosting;
using Holdfast.Server;

namespace Holdfast.Cli.Commands;

/// <summary><c>recover</c>: the way on after a majority was lost for good. It works on directories, since no node can decide anything then.</summary>
internal sealed class RecoverCommand : Command
{
    private static readonly Option<string[]> Data = new("--data")
    {
        Description = "Data directory of a stopped surviving node. Repeat for each surviving node on this machine.",
        HelpName = "directory",
        Arity = ArgumentArity.OneOrMore,
        Required = true,
    };

    private static readonly Option<string[]> Reports = new("--report")
    {
        Description = "Report about a surviving node on another machine, created there with --save. Repeat for each such node.",
        HelpName = "file",
        Arity = ArgumentArity.OneOrMore,
    };

    private static readonly Option<HashSet<uint>?> Lost = new("--lost")
    {
        Description = "IDs of the permanently lost nodes: NODE[,NODE...]",
        HelpName = "nodes",
        CustomParser = NodesOf,
    };

    private static readonly Option<string?> Save = new("--save")
    {
        Description =
            "Instead of recovering, write a report about the data directory to this file. "
            + "Then pass the file to --report on the other machines.",
        HelpName = "file",
    };

    private static readonly Option<bool> Yes = new("--yes") { Description = "Apply the recovery. Without this flag, nothing is changed." };

    public RecoverCommand(CliHost host)
        : base("recover", "Recover a cluster that has permanently lost its quorum, using the surviving nodes")
    {
        Options.Add(Data);
        Options.Add(Reports);
        Options.Add(Lost);
        Options.Add(Save);
        Options.Add(Yes);
        Validators.Add(Check);
        SetAction(flags =>
        {
            var options = new RecoverOptions
            {
                Data = flags.GetValue(Data) ?? [],
                Reports = flags.GetValue(Reports) ?? [],
                Lost = flags.GetValue(Lost) ?? [],
                Save = flags.GetValue(Save),
                Yes = flags.GetValue(Yes),
            };
            return host.Servers.RunRecover(options, host.Out, host.Error);
        });
    }

    private static void Check(CommandResult result)
    {
        if (result.GetResult(Save) is not null && (result.GetResult(Yes) is not null || result.GetResult(Data)?.Tokens.Count > 1))
        {
            result.AddError("--save needs exactly one --data and cannot be used with --yes");
        }
    }

    private static HashSet<uint>? NodesOf(ArgumentResult result)
    {
        var nodes = new HashSet<uint>();
        foreach (string text in result.Tokens[0].Value.Split(','))
        {
            if (!uint.TryParse(text, out uint node))
            {
                result.AddError($"--lost: '{text}' is not a node ID");
                return null;
            }

            nodes.Add(node);
        }

        return nodes;
    }
}
