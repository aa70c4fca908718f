using Holdfast.Api;
using Holdfast.Primitives;
using static Holdfast.Simulation.SpaceHistory;

namespace Holdfast.Simulation;

/// <summary>Clients that hold keys by leases and then revoke or abandon them, and the check that no lease ends early.</summary>
internal sealed class SpaceLeases(World world, SpaceHistory history, SpaceArchive archive, SeededRandom random)
{
    public const string EarlyRule = "no lease ends early";

    private const long SampleMicros = 50 * VirtualTime.Millisecond;

    /// <summary>Above the half second that an engine takes for a pause.</summary>
    private const long PauseMicros = 700 * VirtualTime.Millisecond;

    /// <summary>A lease clock counts 100 ms of each break, because it doesn't know when that began. Sampling adds an error.</summary>
    private const long CountedOfBreakMicros = (100 * VirtualTime.Millisecond) + SampleMicros;

    /// <summary>A change of leader that takes less is no break for a lease clock.</summary>
    private const long MinBreakMicros = 400 * VirtualTime.Millisecond;

    /// <summary>How far the time of the cluster may step while all clocks are right, and the error of sampling.</summary>
    private const long RightClocksMicros = SimClock.SpreadMicros;

    private readonly List<Lease> _leases = [];
    private readonly List<Tenure> _tenures = [];
    private bool _wasClockSet;

    public bool IsStopped { get; set; }

    public int Expired { get; private set; }

    /// <summary>Starts a client, which holds one lease after another.</summary>
    public void Hold()
    {
        if (IsStopped)
        {
            return;
        }

        var lease = new Lease(_leases.Count + 1, random.Next(2, 5)) { RenewedAt = world.Now };
        _leases.Add(lease);
        SpacePut[] puts = [.. "ab".Select(name => new SpacePut(Bytes($"l{lease.Id}{name}"), Bytes("held")) { Lease = lease.Id })];
        history.Call(SpaceCalls.Grant(SpaceName.Default, lease.Id, lease.Seconds), (grant, _) =>
        {
            if (grant.Header is null)
            {
                world.After(200 * VirtualTime.Millisecond, Hold);
                return;
            }

            history.Run(new SpaceTxn([], puts, []), _ => Renew(lease));
        });
    }

    /// <summary>Keeps noting from when to when each leader of the space's partition has run without a pause.</summary>
    public void SampleLeaders()
    {
        PartitionId partition = world.PartitionOf(Text(SpaceName.Default.Key));
        _wasClockSet |= world.Hosts.Any(static host => host.Clock.SetByMicros != 0);
        foreach (SimHost host in world.Hosts.Where(static host => !host.IsPaused))
        {
            if (host.Groups.Find(facts => facts is { Role: GroupRole.Leader, Group.IsSystem: false } && facts.Group.Partition == partition)
                is { } led)
            {
                Tenure? tenure = _tenures.FindLast(tenure =>
                    tenure.Group == led.Group && tenure.Term == led.Term && world.Now - tenure.Until < PauseMicros);
                if (tenure is null)
                {
                    _tenures.Add(tenure = new Tenure(led.Group, led.Term, world.Now));
                }

                tenure.Until = world.Now;
            }
        }

        world.After(SampleMicros, SampleLeaders);
    }

    /// <summary>Checks that each unexplained revision ends one lease with all its keys, and that none ended early.</summary>
    public void Check(List<long> unexplained)
    {
        foreach (long revision in unexplained)
        {
            SpaceEvent[] events = archive.EventsOf(revision);
            long id = events[0].Previous?.Lease ?? 0;
            if (id == 0 || !Array.TrueForAll(events, static item => item.IsDeletion) || !events.Select(static item => Text(item.Previous))
                .SequenceEqual(archive.KeysAt(revision - 1).Values.Where(item => item.Lease == id).Select(Text), StringComparer.Ordinal))
            {
                world.Fail(SpaceOrder.UniqueRule, $"nothing explains revision {revision}: {string.Join(' ', events.Select(Text))}");
                return;
            }

            Lease lease = _leases[(int)id - 1];
            lease.EndedBy = Math.Min(lease.EndedBy, archive.TimeOf(revision));
        }

        foreach (Lease lease in _leases.Where(lease => lease.EndedBy < Math.Min(lease.RevokedAt, world.ClocksLostAt)))
        {
            Expired++;
            long ttl = lease.Seconds * VirtualTime.Second;
            long least = ttl - (ttl / 10) - (_wasClockSet ? DeadlineBound.ToleranceMicros : RightClocksMicros);

            bool isDue = MeasureLeadership(lease.RenewedAt, lease.EndedBy) >= least;
            world.Expect(EarlyRule, isDue || least <= 0 ? null : $"{lease}; leaders: {string.Join(", ", _tenures)}");
        }
    }

    /// <summary>For how long leaders have run in a period. They must add up to a lease's whole TTL after its last renewal.</summary>
    private long MeasureLeadership(long from, long until)
    {
        (long led, long reached) = (0, from);
        foreach (Tenure tenure in _tenures.Where(tenure => tenure.Until > from && tenure.From < until))
        {
            long gap = Math.Max(0, tenure.From - reached);
            long end = Math.Max(reached, Math.Min(tenure.Until, until));
            led += end - reached - (gap > MinBreakMicros + (2 * SampleMicros) ? gap - CountedOfBreakMicros : 0);
            reached = end;
        }

        return led;
    }

    private void Renew(Lease lease) => world.After(random.Next(100_000, 900_000), () =>
    {
        if (IsStopped || lease.EndedBy != long.MaxValue || random.Chance(0.15))
        {
            Hold();
        }
        else if (random.Chance(0.05))
        {
            lease.RevokedAt = world.Now;
            history.Call(SpaceCalls.Revoke(SpaceName.Default, lease.Id), (_, _) => Hold());
        }
        else
        {
            history.Call(SpaceCalls.Renew(SpaceName.Default, [lease.Id]), (attempt, renewed) =>
            {
                lease.RenewedAt = renewed is [{ Seconds: > 0 }] ? attempt.InvokedAt : lease.RenewedAt;
                lease.EndedBy = renewed is [{ Seconds: 0 }] ? world.Now : lease.EndedBy;
                Renew(lease);
            });
        }
    });

    private sealed record Lease(long Id, long Seconds)
    {
        public long RenewedAt { get; set; }

        public long RevokedAt { get; set; } = long.MaxValue;

        public long EndedBy { get; set; } = long.MaxValue;
    }

    private sealed record Tenure(GroupId Group, Term Term, long From)
    {
        public long Until { get; set; }
    }
}
