using Holdfast.Cli.Verify.Clients;
using Holdfast.Verify;

namespace Holdfast.Cli.Verify.Judging;

/// <summary>Reads what a round left, and checks all that its clients were told.</summary>
internal sealed class Judge(IStore reader, PipelineJudge pipelines, WatchRecorder watch, TimeProvider clock)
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
    /// <param name="patience">How long each key may take until it can be read, and the watch until it was told of all changes.</param>
    /// <param name="cancellationToken">Ends it.</param>
    public async Task<Finding?> FindAsync(Round round, TimeSpan patience, CancellationToken cancellationToken)
    {
        ClientOperation[] reads = [.. RoundWorkload.ReadAll(round.Operations(), Reader)];
        foreach (ClientOperation read in reads)
        {
            if (!await ReadAsync(round, read, patience, cancellationToken))
            {
                return new Finding(round.Number, Finding.Liveness, $"'{read.Key}' could not be read for {patience.TotalSeconds} s");
            }
        }

        ClientOperation[] all = round.Operations();
        ClientOperation[] ofStrings = [.. all.Where(operation => !CollectionKeys.Has(operation.Key))];
        Keys += reads.Length;
        return (FirstBroken(ofStrings, []) is { } broken ? new Finding(round.Number, broken.Rule, broken.Broken) { History = all } : null)
            ?? FindWithoutOrder(round.Number, all, LinearizabilityChecker.Check(all.Where(operation => SharedKeys.IsRegister(operation.Key)).TakenApart(), SearchLimit))
            ?? FindWithoutOrder(round.Number, all, LinearizabilityChecker.CheckCollections(all.Where(operation => CollectionKeys.Has(operation.Key))))
            ?? await FindUntoldAsync(round.Number, ofStrings, patience, cancellationToken)
            ?? await pipelines.FindAsync(round, patience, cancellationToken);
    }

    private Finding? FindWithoutOrder(int round, ClientOperation[] history, LinearizabilityResult order)
    {
        Undecided += order.Undecided.Count;
        return order.Broken is { } unexplained ? new Finding(round, "linearizability", unexplained) { History = history } : null;
    }

    private static (string Rule, string Broken)? FirstBroken(ClientOperation[] history, WatchedPartition[] told) =>
        HistoryCheck.FirstBroken(history, told, mayHaveGaps: false, Reader, PartitionOf(told));

    /// <summary>What the watch lacks may be on its way.</summary>
    private async Task<Finding?> FindUntoldAsync(int round, ClientOperation[] history, TimeSpan patience, CancellationToken cancellationToken)
    {
        long began = clock.GetTimestamp();
        while (FirstBroken(history, watch.Of(round)) is { } broken)
        {
            if (clock.GetElapsedTime(began) > patience)
            {
                return new Finding(round, broken.Rule, broken.Broken) { History = history };
            }

            await Task.Delay(Pause, clock, cancellationToken);
        }

        return null;
    }

    private async Task<bool> ReadAsync(Round round, ClientOperation read, TimeSpan patience, CancellationToken cancellationToken)
    {
        long began = clock.GetTimestamp();
        while (clock.GetElapsedTime(began) < patience)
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

    // Of a key that was never told any partition will do: it lacks the key's changes.
    private static Func<string, int> PartitionOf(WatchedPartition[] told)
    {
        Dictionary<string, int> partitions = new(StringComparer.Ordinal);
        for (int i = 0; i < told.Length; i++)
        {
            foreach (WatchedChange change in told[i].Changes)
            {
                partitions[change.Key] = i;
            }
        }

        return key => partitions.GetValueOrDefault(key);
    }
}
