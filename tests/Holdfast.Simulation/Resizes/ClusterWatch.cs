using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Simulation;

/// <summary>
/// Watches all partitions with the product's <see cref="HistoryCursor"/>, and learns of new ones only from markers. Some of its polls
/// are slow, so that the target's history is often ahead of the source's.
/// </summary>
internal sealed class ClusterWatch(World world) : ISideWork
{
    public const string OrderRule = "a watch delivers each key's changes once and in order";

    private const uint TimeoutMs = 500;
    private const long RetryMicros = 700 * VirtualTime.Millisecond;

    private readonly SeededRandom _random = world.Random.Fork();
    private readonly HistoryCursor _cursor = new(new Revision[world.FirstPartitions]);
    private readonly Dictionary<string, ulong> _lastRevisions = [];
    private readonly HashSet<(string Key, ulong Revision)> _delivered = [];

    /// <summary>For each partition, the number of its last poll. Replies to earlier ones are ignored.</summary>
    private readonly List<ulong> _polls = [];
    private int _waits;

    private bool IgnoresMarkers => world.Options.Bug == PlantedBug.PassesMarkersEarly;

    /// <inheritdoc/>
    public void Start()
    {
        while (_polls.Count < _cursor.Partitions)
        {
            _polls.Add(0);
            Poll(_polls.Count - 1);
        }
    }

    /// <inheritdoc/>
    public void End()
    {
        // It must still deliver the changes that other clients make in the end.
    }

    /// <inheritdoc/>
    public void Check(IReadOnlyList<WatchedPartition> watches)
    {
        WatchedChange[] missing = [.. KeyChanges.InOrder(watches).Where(change => change.Kind != ChangeKind.Flush && IsMissing(change))];
        world.RunUntil(() => !missing.Any(IsMissing), world.Now + (20 * VirtualTime.Second));
        world.Expect(OrderRule, Array.Find(missing, IsMissing) is { } lost ? $"it never delivered {lost}" : null);

        bool IsMissing(WatchedChange change) => !_delivered.Contains((change.Key, change.Revision));
    }

    /// <inheritdoc/>
    public void Count(WorkCounts work) => work.Add(WorkKind.MarkerAwaited, _waits);

    private void Poll(int partition)
    {
        ulong number = ++_polls[partition];
        SimHost[] up = [.. world.Hosts.Where(host => host is { Node: not null, IsKnown: true, HasLeft: false })];
        if (up.Length == 0 || (_cursor.IsWaiting(partition) && !IgnoresMarkers))
        {
            PollLater(partition, Resizer.LayoutPollMicros);
            return;
        }

        var request = new Request
        {
            Operation = Operation.Changes,
            Flags = RequestFlags.Stale,
            Id = number,
            TimeoutMs = TimeoutMs,
            Partition = new PartitionId((uint)partition),
            SlotVersion = 0,
            Revision = _cursor[partition],
            Argument = 200,
            Value = ChangeItem.AskForEdits,
        };
        PollLater(partition, RetryMicros);
        SingleRequest.Send(world, _random.Pick(up), 20 + _random.LongTailed(100), request, (in Reply reply) =>
        {
            if (number == _polls[partition])
            {
                _polls[partition]++;
                Read(partition, reply);
                PollLater(partition, _random.Next(_random.Chance(0.9) ? 30_000 : 400_000));
            }
        });
    }

    private void PollLater(int partition, long micros)
    {
        ulong number = _polls[partition];
        world.After(micros, () =>
        {
            if (number == _polls[partition])
            {
                Poll(partition);
            }
        });
    }

    private void Read(int partition, in Reply reply)
    {
        if (reply.Fault != FaultCode.None)
        {
            return;
        }

        world.Expect(OrderRule, reply.Flags.HasFlag(ReplyFlags.Gap) ? $"partition {partition} has a gap after {_cursor[partition]}" : null);
        ReadOnlySpan<byte> page = reply.Payload;
        do
        {
            while (_cursor.TryRead(partition, ref page, new Revision((ulong)reply.Number), out ChangeItem change))
            {
                Deliver(partition, change);
            }
        }
        while (IgnoresMarkers && ChangeItem.TryRead(ref page, out _));

        _waits += _cursor.IsWaiting(partition) ? 1 : 0;
        Start();
    }

    private void Deliver(int partition, in ChangeItem change)
    {
        if (change.Kind is ChangeKind.Flush or ChangeKind.Events)
        {
            return;
        }

        (string key, ulong revision) = (Encoding.Latin1.GetString(change.Key), change.Revision.Value);
        ulong last = _lastRevisions.GetValueOrDefault(key);
        world.Expect(OrderRule, revision > last ? null : $"'{key}' changed at {last}, then at {revision} in partition {partition}");
        _lastRevisions[key] = revision;
        _delivered.Add((key, revision));
    }
}
