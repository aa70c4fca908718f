using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;
using Holdfast.Cli.Hosting;
using Holdfast.Client;
using Spectre.Console;
using static Holdfast.Cli.Output.Tables;

namespace Holdfast.Cli.Commands;

/// <summary><c>slow</c></summary>
internal sealed class SlowCommand : ClientCommand
{
    public SlowCommand(CliHost host)
        : base(host, "slow", "List a node's recent slow requests and where they spent their time") => Options.Add(Switches.Json);

    protected override async Task<int> RunAsync(Invocation call, CancellationToken cancellationToken)
    {
        SlowRequestsInfo slow = await call.Client.GetSlowRequestsAsync(cancellationToken);
        if (call.Json)
        {
            call.Say(JsonSerializer.Serialize(slow, SlowJson.Default.SlowRequestsInfo));
            return ExitStatus.Done;
        }

        Table table = TableOf("time (UTC)", "took", "operation", "partition", "node", "source", "where the time went");
        foreach (SlowRequestInfo request in slow.Requests)
        {
            table.AddRow(
                Cell(request.Time.UtcDateTime.ToString("yyyy-MM-dd HH:mm:ss", CultureInfo.InvariantCulture), null),
                Cell(Milliseconds(request.DurationUs), null),
                Cell(request.Description ?? request.Operation, null),
                Cell(Number(request.Partition), null),
                Cell(Number(request.Node), null),
                Cell(request.AskedBy, null),
                Cell(string.Join(", ", request.Stages.OrderByDescending(static stage => stage.Us).Select(static stage => $"{stage.Stage} {Milliseconds(stage.Us)}")), null));
        }

        Write(ConsoleOf(call.Host.Out, call.Host.OutputIsTerminal), call.Host.Out, table);
        return ExitStatus.Done;
    }

    private static string Milliseconds(long micros) => (micros / 1000.0).ToString("0.0", CultureInfo.InvariantCulture) + " ms";
}

/// <summary>Slow requests in the words of the HTTP API.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
[JsonSerializable(typeof(SlowRequestsInfo))]
internal sealed partial class SlowJson : JsonSerializerContext;
