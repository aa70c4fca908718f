using System.CommandLine;
using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;
using Holdfast.Cli.Hosting;
using Holdfast.Client;
using Spectre.Console;
using static Holdfast.Cli.Output.Tables;

namespace Holdfast.Cli.Commands;

/// <summary><c>events</c></summary>
internal sealed class EventsCommand : ClientCommand
{
    private const int UsualLimit = 20;

    private static readonly Option<string?> Kind = new("--kind")
    {
        Description = "Show only events of this kind: cluster, data or access",
        HelpName = "kind",
    };

    private static readonly Option<int?> Limit = Switches.Number<int>("--limit",
        $"Maximum number of events, 1 to 1000 [default: {UsualLimit}]", "a number");

    static EventsCommand() => Kind.OneOf("cluster", "data", "access");

    public EventsCommand(CliHost host)
        : base(host, "events", "List recent cluster events and who caused them, newest first")
    {
        Options.Add(Kind);
        Options.Add(Limit);
        Options.Add(Switches.Json);
    }

    protected override async Task<int> RunAsync(Invocation call, CancellationToken cancellationToken)
    {
        EventsInfo page = await call.Client.GetEventsAsync(call.Flags.GetValue(Kind), call.Flags.GetValue(Limit) ?? UsualLimit, before: null, cancellationToken);
        if (call.Json)
        {
            call.Say(JsonSerializer.Serialize(page, EventsJson.Default.EventsInfo));
            return ExitStatus.Done;
        }

        Table table = TableOf("time (UTC)", "event", "user", "from");
        foreach (EventInfo happened in page.Events)
        {
            Color? colour = happened.Level switch { "bad" => Color.Red, "warn" => Color.Yellow, _ => null };
            table.AddRow(
                Cell(happened.Time.UtcDateTime.ToString("yyyy-MM-dd HH:mm:ss", CultureInfo.InvariantCulture), null),
                Cell(happened.What, colour),
                Cell(happened.User ?? "-", null),
                Cell(happened.From ?? "-", null));
        }

        Write(ConsoleOf(call.Host.Out, call.Host.OutputIsTerminal), call.Host.Out, table);
        return ExitStatus.Done;
    }
}

/// <summary>Events in the words of the HTTP API.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
[JsonSerializable(typeof(EventsInfo))]
internal sealed partial class EventsJson : JsonSerializerContext;
