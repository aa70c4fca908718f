using System.CommandLine;
using System.Text.Json;
using Holdfast.Cli.Diagnostics;
using Holdfast.Cli.Hosting;
using Holdfast.Cli.Settings;
using Holdfast.Primitives;
using Holdfast.Rest.Diagnostics;
using Holdfast.Transfer.Formatting;
using Spectre.Console;
using static Holdfast.Cli.Output.Tables;

namespace Holdfast.Cli.Commands;

/// <summary><c>hotkeys</c></summary>
internal sealed class HotKeysCommand : ClientCommand
{
    private const int DefaultLimit = 20;
    private const int DefaultSeconds = 5;

    private static readonly Option<TimeSpan?> For = Switches.Time("--for", $"How long to measure, up to 60s [default: {DefaultSeconds}s]");

    private static readonly Option<int?> Limit = Switches.Number<int>("--limit",
        $"Maximum number of keys, 1 to {ClusterHotKeys.MaxKeys} [default: {DefaultLimit}]", "a number");

    public HotKeysCommand(CliHost host)
        : base(host, "hotkeys", "Find the keys with the most commands on all nodes, and costly patterns")
    {
        Options.Add(For);
        Options.Add(Limit);
        Options.Add(Switches.Json);
    }

    protected override async Task<int> RunAsync(Invocation call, CancellationToken cancellationToken)
    {
        TimeSpan duration = call.Flags.GetValue(For) ?? TimeSpan.FromSeconds(DefaultSeconds);
        int limit = call.Flags.GetValue(Limit) ?? DefaultLimit;
        if (duration.TotalSeconds is < 0.1 or > 60)
        {
            throw new UsageException("--for must be between 100ms and 60s");
        }

        if (limit is < 1 or > ClusterHotKeys.MaxKeys)
        {
            throw new UsageException($"--limit must be between 1 and {ClusterHotKeys.MaxKeys}");
        }

        ClusterHotKeys found = await ClusterHotKeys.MeasureAsync(
            ClientSettings.Options(call.Settings, patient: false), await call.Client.GetNodesAsync(cancellationToken), duration, limit,
            cancellationToken);
        foreach (MissingNode missing in found.Missing)
        {
            await call.Host.Error.WriteLineAsync($"node {missing.Node} is not included: {missing.Reason}", CancellationToken.None);
        }

        if (call.Json)
        {
            call.Say(JsonSerializer.Serialize(found, DiagnosticJson.Default.ClusterHotKeys));
        }
        else
        {
            WriteKeys(call, found, duration);
            WriteHints(call, found);
        }

        return ExitStatus.Done;
    }

    private static void WriteKeys(Invocation call, ClusterHotKeys found, TimeSpan duration)
    {
        call.Say($"{Plural.Grouped(found.Nodes.Sum(static node => node.Commands), "command")} on keys in {Units.Duration(duration)}"
            + (found.Nodes.All(static node => node.Exact) ? "" : "; there were too many keys to count all, so the counts may be too low"));
        if (found.Keys.Count == 0)
        {
            return;
        }

        Table table = TableOf("commands", "per second", "writes", "transferred", "partition", "db", "key");
        foreach (HotKeyBody key in found.Keys)
        {
            string[] cells =
            [
                KeyText.Count(key.Commands), KeyText.Count(key.Commands / duration.TotalSeconds), KeyText.Count(key.Writes),
                Units.Size(key.Bytes), Number(key.Partition), Number(key.Key.Database), KeyText.Of(key.Key),
            ];
            table.AddRow(cells.Select(static text => Cell(text, null)));
        }

        call.Say("");
        Write(ConsoleOf(call.Host.Out, call.Host.OutputIsTerminal), call.Host.Out, table);
    }

    private static void WriteHints(Invocation call, ClusterHotKeys found)
    {
        IEnumerable<(uint? Node, HintBody Hint)> hints = found.Nodes.SelectMany(static one => one.Hints.Select(hint => (one.Node, hint)));
        foreach (IGrouping<string, (uint? Node, HintBody Hint)> same in hints.GroupBy(static one => one.Hint.Code))
        {
            call.Say(same.First().Hint.Title);
            foreach ((uint? node, HintBody hint) in same)
            {
                call.Say($"  {(node is null ? "proxy" : $"node {node}")}: {hint.Observed}");
                if (hint.Keys.Count > 0)
                {
                    call.Say($"    keys: {SafeText.Escape(string.Join(", ", hint.Keys.Select(KeyText.Of)))}");
                }
            }

            call.Say($"  What to change: {same.First().Hint.Advice}");
            call.Say("");
        }
    }
}
