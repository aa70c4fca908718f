using System.CommandLine;
using Holdfast.Cli.Hosting;
using Holdfast.Cli.Settings;
using Holdfast.Client;
using Holdfast.Workbench.Verify;

namespace Holdfast.Cli.Commands;

/// <summary><c>verify</c>: lets things go wrong with a cluster, and checks what its clients were told.</summary>
internal sealed class VerifyCommand : Command
{
    private const int UsualNodes = 3;
    private const int MaxNodes = 9;

    /// <summary>Short ones are easier to type.</summary>
    private const int MaxSeed = 1_000_000;

    public static readonly TimeSpan UsualTime = TimeSpan.FromMinutes(1);

    private readonly CliHost _host;
    private readonly Option<int?> _nodes = Switches.Number<int>("--nodes", "Number of nodes in the test cluster [default: 3]", "a number");
    private readonly Option<TimeSpan?> _time = Switches.Time("--for", "How long to inject faults, such as 60s, 10m or 8h [default: 60s]");
    private readonly Option<ulong?> _seed = Switches.Number<ulong>("--seed",
        "Seed of an earlier run, to repeat its faults and operations [default: random]", "a number");

    private readonly Option<string?> _faults = new("--faults")
    {
        Description = $"Comma-separated faults to inject, from {string.Join(',', Verification.FaultsFor(UsualNodes))} [default: all]",
        HelpName = "names",
    };

    private readonly Option<string?> _data = new("--data")
    {
        Description = "Empty or new directory for the test cluster [default: a temporary directory]",
        HelpName = "directory",
    };

    private readonly Option<bool> _keep = new("--keep") { Description = "Keep the directory even if the test passes" };

    private readonly Option<string?> _nodeFlags = new("--node-flags")
    {
        Description = "Extra flags for the test cluster's nodes, such as '--read-mode lease'",
        HelpName = "flags",
    };

    private readonly Option<string[]> _endpoint = new("--endpoint")
    {
        Description = "Use a running test cluster instead of starting one: HOST:PORT[,HOST:PORT...]",
        HelpName = "addresses",
    };

    private readonly Option<string?> _hook = new("--hook")
    {
        Description =
            "Command that injects the faults when you use --endpoint. It gets two arguments: the fault's name, and 'begin' or 'end'.",
        HelpName = "command",
    };

    private readonly Option<bool> _staleReads = new("--stale-reads")
    {
        Description = "For tests only: read stale data on purpose, to show that the checker detects it",
        Hidden = true,
    };

    public VerifyCommand(CliHost host)
        : base("verify", "Run a fault-injection test and check the results for consistency")
    {
        _host = host;
        foreach (Option option in (Option[])[_time, _seed, _faults, _nodes, _data, _keep, _nodeFlags, _endpoint, _hook, _staleReads, .. ClientLogin.All.Concat(ClientTls.All).Select(setting => setting.CreateFlag())])
        {
            Options.Add(option);
        }

        Add(new VerifyGrowCommand(host));
        Add(new VerifyLocksCommand(host));
        SetAction(RunAsync);
    }

    public static ulong NewSeed() => (ulong)Random.Shared.NextInt64(MaxSeed);

    private async Task<int> RunAsync(ParseResult flags, CancellationToken cancellationToken)
    {
        bool isExternal = flags.GetValue(_endpoint) is { Length: > 0 };
        int nodes = flags.GetValue(_nodes) ?? UsualNodes;
        if (nodes is < 1 or > MaxNodes)
        {
            throw new UsageException($"--nodes: '{nodes}' is not a number from 1 to {MaxNodes}");
        }

        string[] faults = FaultsOf(flags, isExternal, isExternal ? Verification.ExternalFaults : Verification.FaultsFor(nodes));
        var plan = new VerifyPlan(
            flags.GetValue(_time) ?? UsualTime, flags.GetValue(_seed) ?? NewSeed(), faults, flags.GetValue(_staleReads));
        if (isExternal)
        {
            SettingSources sources = await SettingSources.OfAsync(flags, _host.Variable, cancellationToken);
            HoldfastClientOptions clients = ClientSettings.Options(sources, patient: true);
            await Verification.CheckConsistencyAsync(_host.ForVerify(), plan, clients, flags.GetValue(_hook), cancellationToken);
            return ExitStatus.Done;
        }

        var cluster = new LocalClusterOptions(nodes)
        {
            Folder = flags.GetValue(_data),
            KeepsFolder = flags.GetValue(_keep),
            NodeFlags = flags.GetValue(_nodeFlags)?.Split(' ', StringSplitOptions.RemoveEmptyEntries) ?? [],
        };
        await Verification.CheckConsistencyAsync(_host.ForVerify(), plan, cluster, cancellationToken);
        return ExitStatus.Done;
    }

    private string[] FaultsOf(ParseResult flags, bool isExternal, IReadOnlyList<string> known)
    {
        bool hasHook = flags.GetValue(_hook) is not null;
        if (hasHook && !isExternal)
        {
            throw new UsageException("--hook only applies to a running cluster: add --endpoint");
        }

        string[]? names = flags.GetValue(_faults)?.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        if (hasHook)
        {
            return names is { Length: > 0 } ? names
                : throw new UsageException("--hook needs --faults to list the faults that the hook command can inject");
        }

        return names?.FirstOrDefault(name => !known.Contains(name)) is not { } unknown ? [.. names is { Length: > 0 } ? names : known]
            : throw new UsageException(isExternal && Verification.FaultsFor(UsualNodes).Contains(unknown)
                ? $"--faults: can't inject '{unknown}' into an external cluster; add --hook with a command that injects it"
                : $"--faults: '{unknown}' is not one of {string.Join(',', known)}");
    }
}
