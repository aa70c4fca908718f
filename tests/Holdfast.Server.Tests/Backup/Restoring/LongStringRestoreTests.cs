using Holdfast.Api;
using Holdfast.Backup.Restoring;
using Holdfast.Backup.Taking;
using Holdfast.Backup.Tests.Fakes;

namespace Holdfast.Backup.Tests.Restoring;

/// <summary>Backups of a long string that gets many short writes.</summary>
public sealed class LongStringRestoreTests : IDisposable
{
    private readonly StoredCluster _cluster = new(1);
    private readonly StoreInMemory _store = new();
    private readonly SteppingClock _clock = new();
    private int _writes;

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public async Task Each_moment_has_the_whole_value_and_the_backup_does_not_read_it_once_per_write()
    {
        _cluster.Put("text", new string('.', 500_000));
        var work = new BackupWork(_cluster, _store, _clock);
        await work.BeginCopyAsync(default);

        // One write per request, so the value changes between a moment and the reading of its changes.
        int requests = 0;
        _cluster.WhenAsked = () =>
        {
            requests++;
            Write();
        };
        var moments = new List<(DateTimeOffset Time, IReadOnlyList<string> Pairs)>();
        while (moments.Count < 3)
        {
            for (int i = 0; i < 1000; i++)
            {
                Write();
            }

            await work.WaitAsync(TimeSpan.FromSeconds(10), default);
            await work.StepAsync(default);
            if (work.IsRestorable)
            {
                moments.Add((work.Until!.Value, _cluster.AtLastMoment));
            }
        }

        Assert.InRange(requests, 1, _writes / 10);
        foreach ((DateTimeOffset time, IReadOnlyList<string> pairs) in moments)
        {
            using var other = new StoredCluster(2);
            await new Restorer(other, _store, _clock, new Progress<BackupProgress>()).RunAsync(new RestoreOptions { At = time }, default);
            Assert.Equal(pairs, other.All());
        }
    }

    private void Write() => Assert.True(_cluster.Call(Function.SetRange, 1, "text", $"{_writes * 7919 % 500_000}", $"{_writes++}"));
}
