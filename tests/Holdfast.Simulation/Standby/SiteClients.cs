using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Simulation;

/// <summary>Writers that use whichever site accepts them, and readers at both sites.</summary>
internal sealed class SiteClients(IReadOnlyList<Site> sites, SiteHistory history, WorkCounts work)
{
    private const int Writers = 3;
    private const uint TimeoutMs = 1_000;
    private const int BurstRequests = 8;

    private readonly World _world = sites[0].World;
    private readonly SeededRandom _random = sites[0].World.Random.Fork();
    private int _writable;

    public required bool Flushes { get; init; }

    /// <summary>Until the second site is a standby, it is a cluster of its own, which clients leave alone.</summary>
    public bool UsesBothSites { get; set; }

    public bool HasStoppedWriting { get; set; }

    public bool HasStoppedReading { get; set; }

    /// <summary>The reads that have succeeded.</summary>
    public int Reads { get; private set; }

    public void Start()
    {
        for (int i = 0; i < Writers; i++)
        {
            KeepWriting();
        }

        KeepRenewing();
        KeepReading();
    }

    /// <summary>Reads often for a moment, because a standby is loading only briefly.</summary>
    public void ReadInBurst(Site standby) => Burst(() => Read(standby));

    /// <summary>Writes often for a moment, so that writes are in flight when the primary stops accepting them.</summary>
    public void WriteInBurst() => Burst(() => Write(DrawKind()));

    /// <summary>Moves the writers to a site.</summary>
    public void Redirect(Site site) => _writable = site.Index;

    private static long LeaseLengthOf(ReadOnlySpan<byte> items)
    {
        _ = BatchItem.TryRead(ref items, out BatchItem push);
        _ = new ResultReader(push.Payload).TryRead(out ResultNode length);
        return length.Number;
    }

    private void Burst(Action request)
    {
        for (int i = 0; i < BurstRequests; i++)
        {
            _world.After(_random.Next(60_000), request);
        }
    }

    private SiteWriteKind DrawKind() =>
        Flushes && _random.Chance(0.01) ? SiteWriteKind.Flush : _random.Chance(0.5) ? SiteWriteKind.Push : SiteWriteKind.Transfer;

    private void KeepWriting()
    {
        Write(DrawKind(), onAcknowledged: _random.Chance(0.3) ? () => Write(SiteWriteKind.Push) : null);
        _world.After(_random.Next(300_000), KeepWriting);
    }

    /// <summary>Most renewals come just in time at the primary, and so reach the standby after the deadline.</summary>
    private void KeepRenewing()
    {
        int ttlMs = _random.Chance(0.2) ? 2_000 : 300;
        Write(SiteWriteKind.Renewal, ttlMs);
        _world.After((ttlMs - _random.Next(-10, 100)) * VirtualTime.Millisecond, KeepRenewing);
    }

    private void KeepReading()
    {
        if (!HasStoppedReading)
        {
            Read(sites[0]);
            Read(sites[1]);
            _world.After(_random.Next(500_000), KeepReading);
        }
    }

    private void Write(SiteWriteKind kind, int ttlMs = 0, Action? onAcknowledged = null)
    {
        if (HasStoppedWriting)
        {
            return;
        }

        // With a missing fence, stray writes at the standby would hide whether the checker finds the loss in a switchover.
        bool strays = UsesBothSites && _world.Options.Bug != PlantedBug.IgnoresSiteFence && _random.Chance(0.15);
        var write = new SiteWrite
        {
            Id = history.Writes.Count,
            Kind = kind,
            Site = strays ? 1 - _writable : _writable,
            BeganAt = _world.Now,
            Log = kind == SiteWriteKind.Renewal ? 0 : _random.Next(1, SiteWrite.Logs.Length),
            From = _random.Next(SiteWrite.Accounts.Length),
            To = _random.Next(SiteWrite.Accounts.Length),
            TtlMs = ttlMs,
        };
        history.Add(write);
        Send(sites[write.Site], write.ToRequest(), (in Reply reply) =>
        {
            _world.Record(TraceKind.Respond, -1, write.Id, (ulong)reply.Fault, $"{write.Kind} {write.Id}: {reply.Fault}");
            if (reply.Fault == FaultCode.None)
            {
                history.OnAcknowledged(write, kind == SiteWriteKind.Renewal ? LeaseLengthOf(reply.Payload) : 0);
                work.Add(WorkKind.SiteFlush, kind == SiteWriteKind.Flush ? 1 : 0);
                onAcknowledged?.Invoke();
            }
            else if (reply.Outcome == Outcome.NotApplied)
            {
                history.OnRefused(write);
                work.Add(WorkKind.ReadOnlyRefusal, reply.Fault == FaultCode.ReadOnly ? 1 : 0);
                _writable = reply.Fault == FaultCode.ReadOnly && UsesBothSites ? 1 - write.Site : _writable;
            }
        });
    }

    private void Read(Site site)
    {
        long began = _world.Now;
        if (site.Index == 0 || UsesBothSites)
        {
            Send(site, SiteState.CreateRequest(), (in Reply reply) =>
            {
                _world.Record(TraceKind.Respond, -1, site.Index, Crc32C.Compute(reply.Payload), $"a read at {site}: {reply.Fault}");
                work.Add(WorkKind.LoadingRefusal, reply.Fault == FaultCode.Loading ? 1 : 0);
                if (reply.Fault == FaultCode.None)
                {
                    Reads++;
                    history.Check(site.Index, SiteState.Decode(began, reply.Payload));
                }
            });
        }
    }

    private void Send(Site site, Request request, ReplyAction onReply)
    {
        if (site.Running.Where(static process => process.Host.IsKnown).ToArray() is [_, ..] known)
        {
            (request.Id, request.TimeoutMs) = (1, TimeoutMs);
            SingleRequest.Send(site.World, _random.Pick(known).Host, _random.Next(50, 500), request, onReply);
        }
    }
}
