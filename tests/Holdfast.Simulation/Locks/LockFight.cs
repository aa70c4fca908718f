using Holdfast.Api;

namespace Holdfast.Simulation;

/// <summary>Clients that fight for one lock, and the rules that hold of it.</summary>
internal sealed class LockFight : ISideWork
{
    private const int Contenders = 5;

    /// <summary>Longer than it takes when each leaves it to expire, one after the other, with what a busy cluster takes.</summary>
    private const long FreeMicros = 30 * VirtualTime.Second;

    private readonly World _world;
    private readonly TokenLog _log = new();
    private readonly LockContender[] _contenders;
    private readonly LockContender _reader;
    private string? _written;

    /// <summary>A fight that has not begun.</summary>
    public LockFight(World world)
    {
        _world = world;
        _contenders = [.. Enumerable.Range(0, Contenders).Select(number => new LockContender(world, number, _log, world.Random.Fork()))];
        _reader = new LockContender(world, Contenders, _log, world.Random.Fork());
    }

    /// <inheritdoc/>
    public void Start() => Array.ForEach(_contenders, contender => contender.Start());

    /// <inheritdoc/>
    public void End()
    {
        Array.ForEach(_contenders, contender => contender.Stop());
        bool isOver = _world.RunUntil(() => Array.TrueForAll(_contenders, contender => contender.IsIdle), _world.Now + FreeMicros);
        if (!isOver && _world.ClocksLostAt == long.MaxValue)
        {
            _world.Fail("a lock goes on to the next in calm", $"{_contenders.Count(contender => !contender.IsIdle)} clients still wait for the lock");
        }

        // Where most clocks were wrong at once, the time of a partition may stand still for long, and keys don't expire meanwhile.
        Array.ForEach(_contenders, contender => contender.Leave());
        _reader.ReadLog(read => _written = read);
        _world.RunUntil(() => _written is not null, _world.Now + FreeMicros);
    }

    /// <inheritdoc/>
    public void Check(IReadOnlyList<WatchedPartition> watches)
    {
        _world.Expect(nameof(TokenLog), _log.Check(_world.Options.HasEviction ? WrittenAsTold(watches) : _written ?? "").FirstOrDefault());
        _world.Expect("a lock has one holder", FindTwoHolders());
    }

    /// <inheritdoc/>
    public void Count(WorkCounts work)
    {
        work.Add(WorkKind.LockTaken, _contenders.Sum(contender => contender.Tenures.Count));
        work.Add(WorkKind.LateWrite, _log.Refused);
    }

    /// <summary>All that holders have written, with what was evicted of it.</summary>
    private static string WrittenAsTold(IReadOnlyList<WatchedPartition> watches)
    {
        WatchedChange[] changes = [.. KeyChanges.InOrder(watches).Where(change => change.Key == LockContender.Log)];
        return string.Concat(changes.Where((_, i) => i == changes.Length - 1 || changes[i + 1].Kind != ChangeKind.Put).Select(change => change.Value));
    }

    /// <summary>Two tenures at one time, or in another order than their tokens. Where most clocks were wrong at once, the time of the cluster leaps, and so do the ends of locks.</summary>
    private string? FindTwoHolders()
    {
        LockTenure[] all = [.. _contenders.SelectMany(contender => contender.Tenures).Where(tenure => tenure.Until > tenure.From).OrderBy(tenure => tenure.From)];
        return all.Zip(all.Skip(1)).Where(pair => pair.Second.From < _world.ClocksLostAt && (pair.First.Until > pair.Second.From || pair.First.Token >= pair.Second.Token))
            .Select(pair => $"{pair.First} and {pair.Second}").FirstOrDefault();
    }
}
