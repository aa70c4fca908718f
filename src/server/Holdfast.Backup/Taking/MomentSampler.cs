using Holdfast.Api;
using Holdfast.Backup.Cluster;
using Holdfast.Backup.Format;
using Holdfast.Primitives;

namespace Holdfast.Backup.Taking;

/// <summary>A consistent moment of all partitions, with the users, libraries and indexes of that time.</summary>
internal sealed record Sample(DateTimeOffset Time, ulong[] Positions, Definitions Definitions)
{
    /// <summary>The last time at which nothing had changed since.</summary>
    public DateTimeOffset CurrentUntil { get; set; } = Time;

    /// <inheritdoc cref="Moment.Owners"/>
    public IReadOnlyList<PartitionId>? Owners { get; init; }

    /// <summary>Its moment.</summary>
    public Moment ToMoment() => new(Time, Positions, ClusterMs: 0) { Owners = Owners, Definitions = Definitions };
}

/// <summary>
/// Records consistent moments between the steps of a backup, so that a restore can stop at each of them. It never touches the store, so a
/// slow store costs no precision. One task samples; other members are thread-safe.
/// </summary>
internal sealed class MomentSampler(ClusterCalls calls, TimeProvider clock)
{
    /// <summary>An hour's worth, for when no step succeeds. By default the partitions keep their changes for less than that.</summary>
    private const int MaxSamples = 4_800;

    /// <summary>Leaves a quarter of the promised second for taking the moment.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(750);

    /// <summary>A moment that took longer may contain writes from well after its time.</summary>
    private static readonly TimeSpan MaxDuration = TimeSpan.FromSeconds(1);

    /// <summary>A listed time restores the writes that were acknowledged this long before it.</summary>
    private static readonly TimeSpan MaxDistance = TimeSpan.FromSeconds(2);

    private readonly Lock _lock = new();
    private readonly Queue<Sample> _samples = new();
    private Sample? _last;
    private Sample? _newest;
    private int _hasSeenDeletion;

    /// <summary>Samples until it is cancelled.</summary>
    public async Task RunAsync(Func<bool> isPaused, CancellationToken cancellation)
    {
        using var timer = new PeriodicTimer(Interval, clock);
        while (await timer.WaitForNextTickAsync(cancellation))
        {
            try
            {
                await (isPaused() ? Task.CompletedTask : SampleAsync(cancellation));
            }
            catch (BackupRefusedException)
            {
                // The next step makes the same requests, and reports it if the cluster still refuses.
            }
        }
    }

    /// <summary>Records the present moment, unless nothing has changed since the last one.</summary>
    public async Task SampleAsync(CancellationToken cancellation)
    {
        DateTimeOffset before = ToMilliseconds(clock.GetUtcNow());

        // Reading the revisions writes nothing; a moment costs each partition log entries.
        (ulong Position, IReadOnlyList<BulkDeletion> Deletions)[] now = await calls.ReadDeletionsAsync(_last?.Positions, cancellation);
        if (_last is { } last && now.Select(static partition => partition.Position).SequenceEqual(last.Positions)
            && (await calls.ReadDefinitionsAsync(cancellation)).Versions == last.Definitions.Versions)
        {
            lock (_lock)
            {
                _newest!.CurrentUntil = before;
            }

            return;
        }

        if (now.Any(static partition => partition.Deletions.Any(static deletion => deletion.HasDeleted)))
        {
            Volatile.Write(ref _hasSeenDeletion, 1);
        }

        Moment moment = await calls.TakeMomentAsync(countKeys: false, cancellation);
        if (clock.GetUtcNow() - moment.Time <= MaxDuration)
        {
            // Samples share equal definitions, which can be large.
            Definitions definitions = _last is { } same && same.Definitions.Versions == moment.Versions
                ? same.Definitions
                : moment.Definitions!;
            var sample = new Sample(ToMilliseconds(moment.Time), moment.Positions, definitions) { Owners = moment.Owners };
            Add(sample);

            // The earlier positions, so that a deletion that started between the two requests is seen next time.
            _last = sample with { Positions = [.. now.Select(static partition => partition.Position)] };
        }
    }

    /// <summary>Whether a flush or a deletion by prefix was seen since the last call.</summary>
    public bool TakeHasSeenDeletion() => Interlocked.Exchange(ref _hasSeenDeletion, 0) != 0;

    /// <summary>The samples between two moments, in order. Forgets earlier ones.</summary>
    public IReadOnlyList<Sample> Between(Moment from, Moment to)
    {
        lock (_lock)
        {
            while (_samples.TryPeek(out Sample? first) && !from.Positions.AreUpTo(first.Positions))
            {
                _samples.Dequeue();
            }

            return [.. _samples.Where(sample => sample.Time < to.Time && sample.Positions.AreUpTo(to.Positions)
                && (sample.Time > from.Time || !sample.Positions.AreUpTo(from.Positions)))];
        }
    }

    /// <summary>Whether a restore to a time between two consecutive moments could lack too many changes.</summary>
    public bool HaveGap(Moment earlier, Moment later) =>
        later.Time - earlier.Time > MaxDistance && (!later.Positions.AreUpTo(earlier.Positions) || later.Versions != earlier.Versions)
        && later.Time - CurrentUntil(earlier) > MaxDistance;

    /// <summary>The gaps between some moments, which are in order and start with that of the last <see cref="Between"/>.</summary>
    public IReadOnlyList<MomentGap> FindGaps(IReadOnlyList<Moment> moments) =>
    [
        .. moments.Zip(moments.Skip(1)).Where(pair => HaveGap(pair.First, pair.Second))
            .Select(pair => new MomentGap(ToMilliseconds(CurrentUntil(pair.First)), ToMilliseconds(pair.Second.Time), moments[0].Keys)),
    ];

    private static DateTimeOffset ToMilliseconds(DateTimeOffset time) =>
        DateTimeOffset.FromUnixTimeMilliseconds(time.ToUnixTimeMilliseconds());

    private DateTimeOffset CurrentUntil(Moment moment)
    {
        lock (_lock)
        {
            return _samples.TakeWhile(sample => sample.Positions.AreUpTo(moment.Positions))
                .Where(sample => sample.Definitions.Versions == moment.Versions)
                .Select(static sample => sample.CurrentUntil).Append(moment.Time).Max();
        }
    }

    private void Add(Sample sample)
    {
        lock (_lock)
        {
            if (_samples.Count == MaxSamples)
            {
                _samples.Dequeue();
            }

            _samples.Enqueue(sample);
            _newest = sample;
        }
    }
}
