using System.Globalization;
using Holdfast.Api;
using Holdfast.Client;

namespace Holdfast.Workbench.Verify.Grow;

/// <summary>A client that appends to one list after the other, and reads each back.</summary>
internal sealed class LoadClient(
    int number, IHoldfastClient client, ClientGroup group, IReadOnlyList<TagList> lists, TimeProvider clock, Action<string> reportBroken)
{
    /// <summary>Sends a request at each interval, or once the last one is answered, until <paramref name="stop"/>. The last one is finished.</summary>
    public async Task RunAsync(TimeSpan interval, CancellationToken stop, CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(interval, clock);
        for (int i = 0; !stop.IsCancellationRequested; i++)
        {
            TagList list = lists[(number + i) % lists.Count];
            await AppendAsync(list, string.Create(CultureInfo.InvariantCulture, $"{number}-{i}{TagList.End}"), cancellationToken);
            await timer.WaitForNextTickAsync(cancellationToken);
            await ReadAsync(list, cancellationToken);
            await timer.WaitForNextTickAsync(cancellationToken);
        }
    }

    /// <summary>A plain write: one whose outcome is unknown is not retried, and breaks a rule.</summary>
    private async Task AppendAsync(TagList list, string tag, CancellationToken cancellationToken)
    {
        long known = list.Known;
        long began = clock.GetTimestamp();
        try
        {
            AppendResult result = await client.AppendAsync(list.Key, tag, cancellationToken: cancellationToken);
            group.Note(isWrite: true, clock.GetElapsedTime(began));
            Report(list.Acknowledged(tag, result.Length, known));
        }
        catch (HoldfastException failure)
        {
            if (failure.Outcome == Outcome.Unknown)
            {
                list.Uncertain(tag);
            }

            Report($"write {tag} to {list.Key} {group.Name} failed, outcome {failure.Outcome}: {failure.Message}");
        }
    }

    private async Task ReadAsync(TagList list, CancellationToken cancellationToken)
    {
        long known = list.Known;
        long began = clock.GetTimestamp();
        try
        {
            string? value = await client.GetStringAsync(list.Key, cancellationToken: cancellationToken);
            group.Note(isWrite: false, clock.GetElapsedTime(began));
            Report(list.Read(value ?? "", known));
        }
        catch (HoldfastException failure)
        {
            Report($"a read of {list.Key} {group.Name} failed: {failure.Message}");
        }
    }

    private void Report(string? broken)
    {
        if (broken is not null)
        {
            reportBroken(broken);
        }
    }
}
