using Holdfast.Primitives;
using Holdfast.Verify;
using Holdfast.Workbench.Verify.Consistency;

namespace Holdfast.Workbench.Verify.Clients;

/// <summary>A client with one operation in flight at a time, in the current round.</summary>
/// <param name="number">Its number.</param>
/// <param name="kind">What it does.</param>
/// <param name="store">What it does it with.</param>
/// <param name="stats">Where its operations count; null is nowhere.</param>
/// <param name="random">What is drawn from.</param>
internal sealed class TestClient(int number, ClientKind kind, IStore store, OperationStats? stats, SeededRandom random) : ITestClient
{
    private const int ShortPauseMs = 8;
    private const int LongPauseMs = 60;

    /// <inheritdoc/>
    public async Task RunAsync(Func<Round> roundOfNow, CancellationToken stop, CancellationToken cancellationToken)
    {
        Round? round = null;
        RoundWorkload? workload = null;
        while (!stop.IsCancellationRequested)
        {
            Round now = roundOfNow();
            if (now != round)
            {
                (round, workload) = (now, new RoundWorkload(number, kind, random.Fork()));
            }

            ClientOperation told = await store.RunAsync(round.Number, workload!.Next(round.Begin(number)), cancellationToken);
            round.End(told);
            workload.Saw(told);
            stats?.Note(told);

            // Bursts make operations overlap.
            await Task.Delay(random.Next(random.Chance(0.7) ? ShortPauseMs : LongPauseMs), cancellationToken);
        }
    }

    public ValueTask DisposeAsync() => store.DisposeAsync();
}
