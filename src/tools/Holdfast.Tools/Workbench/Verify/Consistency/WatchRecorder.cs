using System.Globalization;
using System.Text;
using Holdfast.Api;
using Holdfast.Client;
using Holdfast.Primitives;
using Holdfast.Verify;
using Holdfast.Workbench.Verify.Clients;

namespace Holdfast.Workbench.Verify.Consistency;

/// <summary>Records the changes to all keys of a run, and reconnects every few seconds to test resuming. Thread-safe.</summary>
internal sealed class WatchRecorder(IHoldfastClient client, KeyNames names, int partitions, SeededRandom random)
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    private readonly Lock _lock = new();
    private readonly Dictionary<int, List<WatchedChange>[]> _rounds = [];
    private readonly HashSet<int> _forgotten = [];
    private readonly int[] _gaps = new int[partitions];
    private readonly ulong[] _told = new ulong[partitions];
    private readonly TaskCompletionSource _begun = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private string? _token;
    private bool _isBehind;

    /// <summary>Ends once everything from then on is told.</summary>
    public Task Begun => _begun.Task;

    /// <summary>How many changes were told.</summary>
    public int Changes { get; private set; }

    /// <summary>Watches until it is cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (!cancellationToken.IsCancellationRequested)
        {
            using var visit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            visit.CancelAfter(TimeSpan.FromMilliseconds(random.Spread(2_000, 3)));
            try
            {
                var options = new WatchOptions { Prefix = names.All, From = _token, Edits = false };
                await foreach (WatchEvent told in client.WatchAsync(options, visit.Token))
                {
                    Take(told);
                }
            }
            catch (OperationCanceledException)
            {
                // It comes back, unless the run is over.
            }
            catch (HoldfastException)
            {
                await Task.Delay(Pause, CancellationToken.None);
            }
        }
    }

    /// <summary>What was told of a round, by partition.</summary>
    public WatchedPartition[] Of(int round)
    {
        lock (_lock)
        {
            List<WatchedChange>[] changes = ChangesOf(round);
            return [.. changes.Select((told, i) => new WatchedPartition(new PartitionId((uint)i), [.. told], _gaps[i]) { HasAllKeys = false })];
        }
    }

    /// <summary>Forgets a round, and what will be told of it.</summary>
    public void Forget(int round)
    {
        lock (_lock)
        {
            _rounds.Remove(round);
            _forgotten.Add(round);
        }
    }

    private void Take(WatchEvent told)
    {
        lock (_lock)
        {
            uint partition = told.Partition.Value;
            if (told.Kind == WatchEventKind.Gap)
            {
                _gaps[partition]++;
            }
            else if (told.Kind != WatchEventKind.Progress && names.Find(told.Key.Span) is var (round, key) && IsRecorded(round, key)
                && !(_isBehind && told.Revision.Value <= _told[partition]))
            {
                Changes++;
                ChangesOf(round)[partition].Add(new WatchedChange(
                    told.Revision.Value, KindOf(told.Kind), key, Encoding.Latin1.GetString(told.Value.Span), told.TimeToLive is not null, TransactionOf(told.Transaction)));
                _told[partition] = told.Revision.Value;
            }

            // In clusters with very many partitions only some events have one, and what came after it is told again.
            _isBehind = told.Token is null;
            _token = told.Token ?? _token;
        }

        _begun.TrySetResult();
    }

    // The keys of pipelines have a check of their own.
    private bool IsRecorded(int round, string key) =>
        !_forgotten.Contains(round) && !key.StartsWith(PipelineWorkload.KeyPrefix, StringComparison.Ordinal);

    private List<WatchedChange>[] ChangesOf(int round)
    {
        if (!_rounds.TryGetValue(round, out List<WatchedChange>[]? changes))
        {
            _rounds.Add(round, changes = [.. Enumerable.Range(0, partitions).Select(_ => new List<WatchedChange>())]);
        }

        return changes;
    }

    private static ChangeKind KindOf(WatchEventKind kind) => kind switch
    {
        WatchEventKind.Put => ChangeKind.Put,
        WatchEventKind.Delete => ChangeKind.Delete,
        WatchEventKind.Expire => ChangeKind.Expire,
        _ => throw Invariant.Unreachable($"no workload leads to a {kind}"),
    };

    private static TransactionId TransactionOf(string? text) => text?.Split('-') is [var high, var low]
        ? new TransactionId(ulong.Parse(high, NumberStyles.HexNumber, CultureInfo.InvariantCulture), ulong.Parse(low, NumberStyles.HexNumber, CultureInfo.InvariantCulture))
        : default;
}
