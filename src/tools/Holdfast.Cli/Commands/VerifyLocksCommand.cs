using System.CommandLine;
using Holdfast.Cli.Hosting;
using Holdfast.Workbench.Verify;

namespace Holdfast.Cli.Commands;

/// <summary><c>verify locks</c>: clients fight for a lock while nodes are killed.</summary>
internal sealed class VerifyLocksCommand : Command
{
    private readonly Option<TimeSpan?> _time = Switches.Time("--for",
        "How long to keep killing nodes, such as 60s, 10m or 8h [default: 60s]");
    private readonly Option<ulong?> _seed = Switches.Number<ulong>("--seed",
        "Seed of an earlier run, to kill nodes in the same order again [default: random]", "a number");

    public VerifyLocksCommand(CliHost host)
        : base("locks", "Test locks: ten clients compete for one lock while nodes are killed")
    {
        Options.Add(_time);
        Options.Add(_seed);
        SetAction(async (flags, cancellationToken) =>
        {
            TimeSpan duration = flags.GetValue(_time) ?? VerifyCommand.UsualTime;
            ulong seed = flags.GetValue(_seed) ?? VerifyCommand.NewSeed();
            await Verification.CheckLocksAsync(host.ForVerify(), duration, seed, cancellationToken);
            return ExitStatus.Done;
        });
    }
}
