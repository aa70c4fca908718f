using Holdfast.Backup.Format;
using Holdfast.Backup.Standby.Link;
using Holdfast.Primitives;

namespace Holdfast.Simulation;

/// <summary>The network between the two sites: it delays, loses and cuts, and observes what the sites send.</summary>
internal sealed class SiteNetwork(World world, WorkCounts work)
{
    public const string CopyRule = "a standby takes no second full copy while the history suffices";

    private readonly SeededRandom _random = world.Random.Fork();
    private readonly int _latencyMicros = world.Random.Chance(0.5) ? 1_000 : 50_000;
    private long _faultsEndAt;
    private long _cutUntil;

    public World World => world;

    public List<Site> Sites { get; } = [];

    /// <summary>Whether a request for a full copy breaks <see cref="CopyRule"/>.</summary>
    public bool ForbidsCopies { get; set; }

    /// <summary>Is called when a standby gets a reply that it applies in pieces.</summary>
    public Action<Site>? OnPieces { get; set; }

    /// <summary>Is called when a request to yield arrives.</summary>
    public Action? OnYield { get; set; }

    public bool IsCut => world.Now < _cutUntil;

    public Site Find(SitePeer peer) => Sites.Single(site => site.ToString() == peer.ToString());

    /// <summary>Loses messages and cuts the link now and then, until a time.</summary>
    public void BeginFaults(long until)
    {
        _faultsEndAt = until;
        for (long at = _random.Next(20_000_000); world.Now + at < until; at += _random.Next(20_000_000))
        {
            world.After(at, () => Cut(_random.Spread(50_000, 6)));
        }
    }

    public void Cut(long micros)
    {
        _cutUntil = Math.Max(_cutUntil, world.Now + micros);
        world.Record(TraceKind.Fault, -1, micros, note: $"the sites are cut apart for {micros} µs");
    }

    /// <summary>Delivers a message after a delay, or else calls <paramref name="onReset"/> as for a broken connection.</summary>
    public void Send(Action deliver, Action onReset)
    {
        bool isFaulty = world.Now < _faultsEndAt;
        long delay = _latencyMicros + (isFaulty && _random.Chance(0.02) ? _random.Spread(20_000, 7) : _random.Next(_latencyMicros / 4));
        if (!IsCut)
        {
            world.After(delay, isFaulty && _random.Chance(0.03) ? onReset : deliver);
        }
    }

    public void Observe(FeedRequest request)
    {
        work.Add(WorkKind.ResumedStep, request.WholeKeys ? 1 : 0);
        world.Expect(CopyRule, ForbidsCopies && request.From is null ? $"{request}" : null);
    }

    public void Observe(Site primary, FeedReply reply)
    {
        bool isCopy = reply.Parts is [{ Kind: BackupKind.Pairs }, ..];
        work.Add(WorkKind.FullCopy, isCopy ? 1 : 0);
        if (isCopy || reply.Parts.Any(static part => part.SlotFlushes is not null))
        {
            OnPieces?.Invoke(Sites[1 - primary.Index]);
        }
    }
}
