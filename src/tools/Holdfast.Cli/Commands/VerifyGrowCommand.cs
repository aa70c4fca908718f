using System.CommandLine;
using Holdfast.Cli.Hosting;
using Holdfast.Workbench.Verify;

namespace Holdfast.Cli.Commands;

/// <summary><c>verify grow</c>: replaces all nodes of a cluster under load.</summary>
internal sealed class VerifyGrowCommand : Command
{
    private const int DefaultRate = 1000;

    /// <summary>Each client sends at most one request a millisecond.</summary>
    private const int MaxRate = 8000;

    private static readonly Option<int?> Rate = Switches.Number<int>(
        "--rate", $"Requests per second, half of them writes [default: {DefaultRate}]", "a number");

    public VerifyGrowCommand(CliHost host)
        : base("grow", "Test membership changes under load: add three nodes to a three-node cluster, then remove the original three")
    {
        Options.Add(Rate);
        SetAction(async (flags, cancellationToken) =>
        {
            int rate = flags.GetValue(Rate) ?? DefaultRate;
            if (rate is < 1 or > MaxRate)
            {
                throw new UsageException($"--rate: '{rate}' is not a number from 1 to {MaxRate}");
            }

            await Verification.CheckGrowthAsync(host.ForVerify(), rate, cancellationToken);
            return ExitStatus.Done;
        });
    }
}
