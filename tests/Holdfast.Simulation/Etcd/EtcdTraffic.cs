using Holdfast.EtcdWatch;
using Holdfast.Primitives;

namespace Holdfast.Simulation;

/// <summary>The clients of an etcd keyspace, and their checks.</summary>
internal sealed class EtcdTraffic : ISideWork
{
    public const string LeasesEndRule = "leases end in calm";

    private const int Clients = 3;
    private const long CalmMicros = 15 * VirtualTime.Second;

    private readonly World _world;
    private readonly SeededRandom _random;
    private readonly SpaceHistory _history;
    private readonly SpaceArchive _archive;
    private readonly SpaceLeases _leases;
    private readonly SpaceLocks _locks;
    private readonly List<SpaceWriter> _writers = [];
    private readonly List<SpaceCache> _caches = [];
    private readonly Dictionary<SimHost, HostedHub> _hubs = [];

    public EtcdTraffic(World world)
    {
        (_world, _random) = (world, world.Random.Fork());
        _history = new SpaceHistory(world, _random.Fork());
        _archive = new SpaceArchive(world, _history);
        _leases = new SpaceLeases(world, _history, _archive, _random.Fork());
        _locks = new SpaceLocks(world, _random.Fork());
    }

    private IEnumerable<WatchRecord> Records => _caches.SelectMany(static cache => cache.Records);

    /// <inheritdoc/>
    public void Start()
    {
        _archive.Poll();
        _leases.SampleLeaders();
        for (int i = 0; i < Clients; i++)
        {
            _writers.Add(new SpaceWriter(_world, _history, _archive, i, _random.Fork()));
            _caches.Add(new SpaceCache(_world, _history, HubOf, _random.Fork()));
            _writers[i].Next();
            _caches[i].List();
            _leases.Hold();
            _locks.Start(lease: i + 1);
        }
    }

    /// <inheritdoc/>
    public void End()
    {
        _leases.IsStopped = true;
        long target = _history.Seen;
        Await("etcd clients make progress in calm", () => _history.Seen > target && _caches.TrueForAll(cache => cache.Revision > target));
        _writers.ForEach(static writer => writer.IsStopped = true);
        int grants = _locks.Grants;
        Await("etcd locks are granted in calm", () => _locks.Grants > grants);
        _locks.IsStopped = true;

        // After most clocks went back, the time of the partition may stand still for days.
        Await(LeasesEndRule, () => _world.ClocksLostAt != long.MaxValue
            || _archive.KeysAt(_archive.Revision).Values.All(static item => item.Lease == 0));
    }

    /// <inheritdoc/>
    public void Check(IReadOnlyList<WatchedPartition> watches)
    {
        Await("all etcd events can be read in calm", () => _archive.Revision >= _history.Seen);
        if (_world.Violation is not null)
        {
            return;
        }

        _leases.Check(new SpaceOrder(_world, _history, _archive).Check());
        Records.ToList().ForEach(record => record.Check(_world, _archive, _history.MaxCompacted));
        _caches.ForEach(cache => _world.Expect("a list and its watch add up to a later list", cache.FindDifference(_archive)));
        _world.Expect(SpaceLocks.ExclusionRule, _locks.Overlap);
    }

    /// <inheritdoc/>
    public void Count(WorkCounts work)
    {
        WatchResponse[] responses = [.. Records.SelectMany(static record => record.Responses)];
        work.Add(WorkKind.SideOperation, _history.Attempts.Count);
        work.Add(WorkKind.EtcdRevision, _archive.Revision - 1);
        work.Add(WorkKind.EtcdSwapFailed, _history.Attempts.Count(static attempt => attempt.Result is { Succeeded: false }));
        work.Add(WorkKind.EtcdLeaseExpired, _leases.Expired);
        work.Add(WorkKind.EtcdFragment, responses.Count(static response => response.IsFragment));
        work.Add(WorkKind.EtcdProgress, responses.Count(static response => response.WatchId == WatchResponse.NoWatcher));
        work.Add(WorkKind.EtcdWatchCompacted, responses.Count(static response => response.CompactRevision > 0));
    }

    private void Await(string rule, Func<bool> condition) => _world.Expect(
        rule,
        _world.RunUntil(condition, _world.Now + CalmMicros)
            ? null
            : $"the space is at {_history.Seen}, the archive at {_archive.Revision}, "
                + $"and the caches at {string.Join(", ", _caches.Select(static cache => cache.Revision))}");

    // The limits are so small that watchers fall behind and rejoin all the time.
    private HostedHub HubOf(SimHost host) => _hubs.GetValueOrDefault(host) is { IsUp: true } hub ? hub : _hubs[host] = new HostedHub(
        _world,
        host,
        new WatchOptions
        {
            ResponseBytes = 600,
            StreamBytes = (int)_random.Spread(1000, 4),
            TotalBytes = _random.Spread(4000, 4),
            MaxReads = 2,
            MinSharedWatchers = 2,
            AdmissionIntervalMs = 20,
            StallMs = 500,
            ProgressIntervalMs = 200,
            Bugs = EngineFactory.BugsOf(_world.Options.Bug),
        });
}
