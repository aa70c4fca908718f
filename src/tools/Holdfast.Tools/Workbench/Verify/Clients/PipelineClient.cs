using Holdfast.Primitives;
using Holdfast.Verify;
using Holdfast.Workbench.Verify.Consistency;

namespace Holdfast.Workbench.Verify.Clients;

/// <summary>A client with one pipeline in flight at a time, in the current round.</summary>
internal sealed class PipelineClient(int number, PipelineStore store, SeededRandom random) : ITestClient
{
    private const int MaxPauseMs = 20;

    /// <inheritdoc/>
    public async Task RunAsync(Func<Round> roundOfNow, CancellationToken stop, CancellationToken cancellationToken)
    {
        Round? round = null;
        PipelineWorkload? workload = null;
        while (!stop.IsCancellationRequested)
        {
            Round now = roundOfNow();
            if (now != round)
            {
                (round, workload) = (now, new PipelineWorkload(number, random.Fork()));
            }

            round.BeginPipeline();
            PipelineCommand[] results = await store.RunAsync(round.Number, workload!.Next(), cancellationToken);
            round.EndPipeline(results);
            workload.Saw(results);
            await Task.Delay(random.Next(MaxPauseMs), cancellationToken);
        }
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => store.DisposeAsync();
}
