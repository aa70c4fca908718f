using Holdfast.Verify;
using Holdfast.Workbench.Verify.Clients;

namespace Holdfast.Workbench.Verify.Consistency;

/// <summary>Reads the final values of a round, and runs all consistency checks on its history.</summary>
internal sealed class RoundChecker(IStore reader, PipelineChecker pipelines, WatchRecorder watch, TimeProvider clock)
{
    private const int Reader = 999;

    /// <summary>How many configurations a search over one key looks at before it gives up: some seconds.</summary>
    private const int SearchLimit = 200_000;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    /// <summary>How many keys were judged.</summary>
    public int Keys { get; private set; }

    /// <summary>How many of them have too many writes of unknown outcome to find an order, or to rule one out.</summary>
    public int Undecided { get; private set; }

    /// <summary>The first rule that a round breaks, and how; null when it keeps all.</summary>
    /// <param name="round">The round, in which nobody does anything any more.</param>
    /// <param name="timeout">How long each key may take until it can be read, and the watch until it was told of all changes.</param>
    /// <param name="cancellationToken">Ends it.</param>
    public async Task<Violation?> FindAsync(Round round, TimeSpan timeout, CancellationToken cancellationToken)
    {
        ClientOperation[] reads = [.. RoundWorkload.ReadAll(round.Operations(), Reader)];
        foreach (ClientOperation read in reads)
        {
            if (!await ReadAsync(round, read, timeout, cancellationToken))
            {
                return new Violation(round.Number, Violation.Liveness, $"'{read.Key}' could not be read for {timeout.TotalSeconds} s");
            }
        }

        ClientOperation[] all = round.Operations();
        ClientOperation[] ofStrings = [.. all.Where(operation => !CollectionKeys.Has(operation.Key))];
        Keys += reads.Length;
        return (FirstBroken(ofStrings, []) is { } broken ? new Violation(round.Number, broken.Rule, broken.Broken) { History = all } : null)
            ?? FindWithoutOrder(round.Number, all, LinearizabilityChecker.Check(all.Where(operation => SharedKeys.IsRegister(operation.Key)).TakenApart(), SearchLimit))
            ?? FindWithoutOrder(round.Number, all, LinearizabilityChecker.CheckCollections(all.Where(operation => CollectionKeys.Has(operation.Key))))
            ?? await CheckWatchAsync(round.Number, ofStrings, timeout, cancellationToken)
            ?? await pipelines.FindAsync(round, timeout, cancellationToken);
    }

    private Violation? FindWithoutOrder(int round, ClientOperation[] history, LinearizabilityResult order)
    {
        Undecided += order.Undecided.Count;
        return order.Broken is { } unexplained ? new Violation(round, "linearizability", unexplained) { History = history } : null;
    }

    private static (string Rule, string Broken)? FirstBroken(ClientOperation[] history, WatchedPartition[] told) =>
        HistoryCheck.FirstBroken(history, told, mayHaveGaps: false, Reader);

    /// <summary>Retries, because changes that the watch lacks may still be in flight.</summary>
    private async Task<Violation?> CheckWatchAsync(
        int round, ClientOperation[] history, TimeSpan timeout, CancellationToken cancellationToken)
    {
        long began = clock.GetTimestamp();
        while (FirstBroken(history, watch.Of(round)) is { } broken)
        {
            if (clock.GetElapsedTime(began) > timeout)
            {
                return new Violation(round, broken.Rule, broken.Broken) { History = history };
            }

            await Task.Delay(Pause, clock, cancellationToken);
        }

        return null;
    }

    private async Task<bool> ReadAsync(Round round, ClientOperation read, TimeSpan timeout, CancellationToken cancellationToken)
    {
        long began = clock.GetTimestamp();
        while (clock.GetElapsedTime(began) < timeout)
        {
            ClientOperation moment = round.Begin(Reader);
            ClientOperation told = await reader.RunAsync(round.Number, read with { Invoked = moment.Invoked, InvokedAt = moment.InvokedAt }, cancellationToken);
            round.End(told);
            if (told.Outcome == OperationOutcome.Done)
            {
                return true;
            }

            await Task.Delay(Pause, clock, cancellationToken);
        }

        return false;
    }
}
