using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Simulation;

/// <summary>Clients that use the cluster as a cache, and the rules that hold of eviction.</summary>
/// <param name="world">Where they work; its nodes have little memory.</param>
/// <param name="repetitions">By what nodes know writes again.</param>
internal sealed class CacheTraffic(World world, IReadOnlyList<Repetition> repetitions) : ISideWork
{
    private const int Workers = 8;
    private const int Fillers = 8;
    private const int FillBytes = 600;
    private const int PressEachMicros = 40_000;

    /// <summary>How many times its memory is written in the end: a node may have less than half of the partitions.</summary>
    private const int FillTimes = 3;

    private readonly SideClients _clients = new(world);
    private bool _isOver;
    private int _evicted;

    /// <inheritdoc/>
    public void Start()
    {
        for (int i = 0; i < Workers; i++)
        {
            _clients.Add(number => new CacheWorkload(number, world.Memory.Policy.IsVolatile(), repetitions, world.Random.Fork()));
        }

        Press(world.Random.Fork());
    }

    /// <inheritdoc/>
    public void End()
    {
        const string rule = "writers make progress in calm";
        _isOver = true;
        _clients.Stop(rule);
        long filledFrom = world.Now;
        _clients.Await(rule, 10 * VirtualTime.Second, [.. Enumerable.Range(0, Fillers).Select(i => _clients.Play(script => Fill(script, i)))]);
        world.Expect(rule, _clients.Operations.FirstOrDefault(write => write.InvokedAt >= filledFrom && write.Fault == FaultCode.MemoryFull)?.ToString());

        bool isBack = world.RunUntil(() => Fullest() <= world.Memory.MaxBytes, world.Now + (5 * VirtualTime.Second));
        world.Expect("memory comes back under its bound", isBack ? null : DescribeMemory());
        world.Run(world.Now + VirtualTime.Second);

        // Where most clocks were wrong at once, all keys may have expired.
        world.Expect("no more is evicted than is needed", 2 * Fullest() > world.Memory.MaxBytes || world.ClocksLostAt != long.MaxValue ? null : DescribeMemory());
    }

    /// <inheritdoc/>
    public void Check(IReadOnlyList<WatchedPartition> watches)
    {
        ClientOperation[] history = [.. _clients.Operations.TakenApart()];
        var rules = new EvictionRules(history, watches);
        _evicted = watches.Sum(watch => watch.Changes.Count(change => change.IsEvicted));
        world.Expect("locks and lasting keys are not evicted", rules.FindSparedInVain(world.Memory.Policy));
        world.Expect("keys of open transactions are not evicted", rules.FindChangedWhilePrepared());
        world.Expect("evictions are told as such", rules.FindWronglyTold(mayExpire: world.ClocksLostAt != long.MaxValue) ?? rules.FindUntold());
        world.Expect(nameof(RevisionOrder), RevisionOrder.Check(history));
        world.Expect(nameof(WatchCompleteness), WatchCompleteness.Check(watches, mayHaveGaps: false, history, lastReader: -1));
    }

    /// <inheritdoc/>
    public void Count(WorkCounts work)
    {
        work.Add(WorkKind.SideOperation, _clients.Operations.Count);
        work.Add(WorkKind.Evicted, _evicted);
    }

    /// <summary>Writes without waiting for answers, so that keys are evicted also while a fault holds up all clients, and their transactions.</summary>
    private void Press(SeededRandom random)
    {
        if (_isOver)
        {
            return;
        }

        byte[] key = Encoding.ASCII.GetBytes(CacheWorkload.KeyOf($"pressure/{world.Now}"));
        var put = new Request { Operation = Operation.Put, Id = 1, Key = key, Value = new byte[FillBytes], Expiry = CacheWorkload.FarAway(random) };
        SingleRequest.Send(world, random.Pick(world.Hosts), latency: 0, put, static (in Reply _) => { });
        world.After(random.Next(PressEachMicros), () => Press(random));
    }

    private IEnumerable<Ask> Fill(Script script, int filler)
    {
        SeededRandom random = world.Random.Fork();
        return Enumerable.Range(0, (int)(FillTimes * world.Memory.MaxBytes / Fillers / FillBytes)).SelectMany(i => script.UntilDone(moment => moment with
        {
            Operation = Operation.Put,
            Key = CacheWorkload.KeyOf($"fill/{filler}/{i}"),
            Value = new string('.', FillBytes),
            Expiry = CacheWorkload.FarAway(random),
        }));
    }

    private long Fullest() => world.Hosts.Max(host => host.Node?.UsedBytes ?? 0);

    private string DescribeMemory() => $"nodes have {string.Join(", ", world.Hosts.Select(host => host.Node?.UsedBytes ?? 0))} of {world.Memory.MaxBytes} bytes under {world.Memory.Policy.Name()}";
}
