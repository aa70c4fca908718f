using System.CommandLine;
using System.Text.Json;
using Holdfast.Cli.Hosting;
using Holdfast.Cli.Output;
using Holdfast.RedisClient;
using Holdfast.Server;
using Holdfast.Transfer.Migrate.Checking;

namespace Holdfast.Cli.Commands;

/// <summary><c>migrate check SERVER</c></summary>
internal sealed class MigrateCheckCommand : ClientCommand
{
    private const uint DefaultSample = 10_000;

    private static readonly Option<uint?> Sample = Switches.Number<uint>("--sample",
        $"Number of keys to sample [default: {DefaultSample}]", "a number of keys");

    public MigrateCheckCommand(CliHost host)
        : base(host, "check",
            "Find the features that applications use on a Redis server, and report those that Holdfast lacks or handles differently. "
            + "Changes nothing and needs no Holdfast cluster.")
    {
        OldServer.AddTo(this);
        Options.Add(Sample);
        Options.Add(Switches.Json);
    }

    protected override async Task<int> RunAsync(Invocation call, CancellationToken cancellationToken)
    {
        RedisAddress address = OldServer.AddressIn(call);
        await using RedisLink server = await OldServer.OpenAsync(call, cancellationToken);
        var survey = new OldServerSurvey(server, address.Database, call.Host.Clock, RedisCommands.TryFind);
        OldServerState state = await survey.AskAsync(cancellationToken);
        var progress = new ProgressLine(call.Host.Error, call.Host.ErrorIsTerminal, call.Host.Clock, "keys");
        var sampler = new KeySampler(server);
        var sample = new KeySample();
        await foreach (SampledKey key in sampler.TakeAsync(state.Info.Databases, call.Flags.GetValue(Sample) ?? DefaultSample, cancellationToken))
        {
            sample.Add(key);
            progress.Show(sample.Count);
        }

        progress.Clear();
        var report = new CheckReport
        {
            Server = address.ToString(),
            Version = state.Info.Text("valkey_version") is { } valkey ? $"Valkey {valkey}"
                : $"Redis {state.Info.Text("redis_version") ?? "(unknown version)"}",
            UptimeSeconds = state.Info.Number("uptime_in_seconds"),
            MemoryBytes = state.Info.Number("used_memory"),
            Keys = state.Info.Databases.Sum(database => database.Keys),
            SampledKeys = sample.Count,
            Findings = new CheckRules(state, sample, sampler).Judge(),
            Commands = state.Commands,
            Patterns = sample.Patterns.All(),
        };
        if (call.Json)
        {
            call.Say(JsonSerializer.Serialize(report, CheckJson.Default.CheckReport));
        }
        else
        {
            CheckText.Print(report, call.Host.Out, call.Host.OutputIsTerminal);
        }

        return report.Complete ? ExitStatus.Done : ExitStatus.Failed;
    }
}
