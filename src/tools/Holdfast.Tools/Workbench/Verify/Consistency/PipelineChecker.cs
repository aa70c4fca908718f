using Holdfast.Verify;
using Holdfast.Workbench.Verify.Clients;

namespace Holdfast.Workbench.Verify.Consistency;

/// <summary>Reads the final values of a round's pipelines, and checks that commands took effect in the order sent.</summary>
internal sealed class PipelineChecker(PipelineStore reader, TimeProvider clock)
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    /// <summary>How many commands were answered without an error, and checked.</summary>
    public int Commands { get; private set; }

    /// <summary>The rule that a finished round breaks; null if it breaks none.</summary>
    public async Task<Violation?> FindAsync(Round round, TimeSpan timeout, CancellationToken cancellationToken)
    {
        PipelineCommand[] sent = round.Pipelined();
        List<PipelineCommand> all = [.. sent];
        IReadOnlyList<PipelineCommand> unread = PipelineWorkload.ReadAll(sent);
        long began = clock.GetTimestamp();
        while (unread.Count > 0)
        {
            PipelineCommand[] reads = await reader.RunAsync(round.Number, unread, cancellationToken);
            all.AddRange(reads);
            unread = [.. reads.Where(static read => read.Outcome != OperationOutcome.Done)];
            if (unread.Count > 0 && clock.GetElapsedTime(began) > timeout)
            {
                string details = $"'{unread[0].Keys[0]}' could not be read for {timeout.TotalSeconds} s";
                return new Violation(round.Number, Violation.Liveness, details);
            }

            await Task.Delay(unread.Count > 0 ? Pause : TimeSpan.Zero, clock, cancellationToken);
        }

        Commands += sent.Count(static command => command.Outcome == OperationOutcome.Done);
        return PipelineOrder.FindBroken(all) is { } broken
            ? new Violation(round.Number, nameof(PipelineOrder), broken) { Pipelined = all }
            : null;
    }
}
