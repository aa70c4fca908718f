using Holdfast.Api;
using Holdfast.EtcdWatch;
using Holdfast.Primitives;
using static Holdfast.Simulation.SpaceHistory;

namespace Holdfast.Simulation;

/// <summary>
/// A client that caches keys as Kubernetes does: it lists them, watches from the next revision, resumes at any node when its stream
/// ends, and lists again after a compaction. It reads slowly at times, and has short-lived watchers on the same stream.
/// </summary>
internal sealed class SpaceCache(World world, SpaceHistory history, Func<SimHost, HostedHub> hubOf, SeededRandom random)
{
    private const long CacheId = 1;

    private readonly SpaceKeys _keys = random.Chance(0.3) ? SpaceKeys.All : SpaceWriter.DrawKeys(random, single: 0.2);
    private readonly SortedDictionary<string, SpaceKeyValue> _cache = new(StringComparer.Ordinal);
    private readonly Dictionary<long, WatchRecord> _live = [];
    private readonly List<WatchEvent> _fragments = [];
    private long _lastId = CacheId;

    public List<WatchRecord> Records { get; } = [];

    /// <summary>The revision that the cache shows.</summary>
    public long Revision { get; private set; }

    public void List() => history.Run(SpaceTxn.Of(new SpaceRange(_keys)), attempt =>
    {
        if (attempt.Result?.Results is not [SpaceRangeResult list])
        {
            world.After(100 * VirtualTime.Millisecond, List);
            return;
        }

        _cache.Clear();
        list.Items.ToList().ForEach(item => _cache.Add(Text(item.Key), item));
        Revision = list.Revision;
        Connect();
    });

    /// <summary>How the cache differs from the keys of its revision; null if it does not.</summary>
    public string? FindDifference(SpaceArchive archive)
    {
        string cached = string.Join(' ', _cache.Values.Select(Text));
        string stored = string.Join(' ', archive.KeysAt(Revision).Values.Where(item => _keys.Contains(item.Key.Span)).Select(Text));
        return cached == stored ? null : $"at revision {Revision} the cache has\n  {cached}\ninstead of\n  {stored}";
    }

    private void Connect() => world.After(random.Next(200_000), () =>
    {
        if (history.PickHost() is not { } host)
        {
            Connect();
            return;
        }

        _live.Clear();
        _fragments.Clear();
        var link = new Link(hubOf(host));
        link.Hub.Post(0, hub => link.Stream = hub.Open(random.Chance(0.7), () => Read(link)));
        Create(link, new WatchSpec(_keys) { Id = CacheId, StartRevision = Revision + 1 });
        Act(link);
    });

    private void Create(Link link, WatchSpec spec)
    {
        spec = spec with { WithPrevious = random.Chance(0.5), AllowsFragments = random.Chance(0.5), NotifiesProgress = random.Chance(0.5) };
        Records.Add(_live[spec.Id] = new WatchRecord(spec, history.Seen));
        link.Hub.Post(0, _ => link.Stream!.Create(spec));
    }

    private void Act(Link link) => world.After(random.Next(200_000), () =>
    {
        if (link.IsOver)
        {
            return;
        }

        if (!link.Hub.IsUp || link.Stream?.Failure is not null || random.Chance(0.02))
        {
            End(link, Connect);
            return;
        }

        if (random.Chance(0.7))
        {
            link.Hub.Post(0, _ => link.Stream!.RequestProgress());
        }
        else if (_live.Count < 4)
        {
            long start = random.Chance(0.3) ? 0 : Math.Max(1, history.Seen + 3 - random.Spread(1, 7));
            Create(link, new WatchSpec(SpaceWriter.DrawKeys(random, single: 0.4)) { Id = ++_lastId, StartRevision = start });
        }
        else
        {
            long id = _live.Keys.Where(static id => id != CacheId).Min();
            link.Hub.Post(0, _ => link.Stream!.Cancel(id));
        }

        Act(link);
    });

    private static void End(Link link, Action then)
    {
        link.IsOver = true;
        link.Hub.Post(0, _ => link.Stream!.Close());
        then();
    }

    private void Read(Link link)
    {
        if (link.IsReading || link.IsOver)
        {
            return;
        }

        link.IsReading = true;
        link.Hub.Post(random.Chance(0.01) ? random.Spread(20_000, 7) : random.Next(500), _ =>
        {
            IReadOnlyList<WatchResponse> responses = link.Stream!.Take();
            link.IsReading = false;
            foreach (WatchResponse response in responses.TakeWhile(_ => !link.IsOver))
            {
                Receive(link, response);
            }

            if (responses.Count > 0)
            {
                Read(link);
            }
        });
    }

    private void Receive(Link link, WatchResponse response)
    {
        history.See(response.Revision);
        WatchRecord[] records = response.WatchId == WatchResponse.NoWatcher
            ? [.. _live.Values.Where(static record => record.Responses.Count > 0)]
            : [_live[response.WatchId]];
        Array.ForEach(records, record => record.Responses.Add(response));
        if (response.IsCanceled && _live.Remove(response.WatchId) && response.WatchId == CacheId)
        {
            End(link, List);
        }
        else if (!response.IsCreated && Array.Exists(records, static record => record.Spec.Id == CacheId))
        {
            _fragments.AddRange(response.Events);
            if (!response.IsFragment)
            {
                _fragments.ForEach(Apply);
                _fragments.Clear();
                Revision = response.Revision;
            }
        }
    }

    private void Apply(WatchEvent item)
    {
        _cache.Remove(Text(item.Item.Key));
        if (!item.IsDeletion)
        {
            _cache.Add(Text(item.Item.Key), item.Item);
        }
    }

    private sealed class Link(HostedHub hub)
    {
        public HostedHub Hub => hub;

        public WatchStream? Stream { get; set; }

        public bool IsReading { get; set; }

        public bool IsOver { get; set; }
    }
}
