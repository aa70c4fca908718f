using Holdfast.Primitives;

namespace Holdfast.Simulation;

/// <summary>Clients that fight for one lock, and the rules that hold of it.</summary>
internal sealed class LockFight
{
    private const int Contenders = 5;

    /// <summary>Longer than it takes when each leaves it to expire, one after the other, with what a busy cluster takes.</summary>
    private const long FreeMicros = 30 * VirtualTime.Second;

    private readonly World _world;
    private readonly TokenLog _log = new();
    private readonly LockContender[] _contenders;
    private readonly LockContender _reader;

    /// <summary>A fight that has not begun.</summary>
    public LockFight(World world)
    {
        _world = world;
        _contenders = [.. Enumerable.Range(0, Contenders).Select(number => new LockContender(world, number, _log, world.Random.Fork()))];
        _reader = new LockContender(world, Contenders, _log, world.Random.Fork());
    }

    /// <summary>How often somebody had the lock.</summary>
    public int Tenures => _contenders.Sum(contender => contender.Tenures.Count);

    /// <summary>How many writes of former holders were refused.</summary>
    public int Refused => _log.Refused;

    /// <summary>Begins.</summary>
    public void Start() => Array.ForEach(_contenders, contender => contender.Start());

    /// <summary>Ends it in calm; gives the rule that was broken, and how, or null.</summary>
    public (string Rule, string Broken)? End()
    {
        Array.ForEach(_contenders, contender => contender.Stop());
        bool isOver = _world.RunUntil(() => Array.TrueForAll(_contenders, contender => contender.IsIdle), _world.Now + FreeMicros);
        if (!isOver && _world.ClocksLostAt == long.MaxValue)
        {
            return ("a lock goes on to the next in calm", $"{_contenders.Count(contender => !contender.IsIdle)} clients still wait for the lock");
        }

        // Where most clocks were wrong at once, the time of a partition may stand still for long, and keys don't expire meanwhile.
        Array.ForEach(_contenders, contender => contender.Leave());

        string? text = null;
        _reader.ReadLog(read => text = read);
        _world.RunUntil(() => text is not null, _world.Now + FreeMicros);
        return _log.Check(text ?? "").FirstOrDefault() is { } broken ? (nameof(TokenLog), broken)
            : FindTwoHolders() is { } two ? ("a lock has one holder", two)
            : null;
    }

    /// <summary>Two tenures at one time, or in another order than their tokens. Where most clocks were wrong at once, the time of the cluster leaps, and so do the ends of locks.</summary>
    private string? FindTwoHolders()
    {
        LockTenure[] all = [.. _contenders.SelectMany(contender => contender.Tenures).Where(tenure => tenure.Until > tenure.From).OrderBy(tenure => tenure.From)];
        return all.Zip(all.Skip(1)).Where(pair => pair.Second.From < _world.ClocksLostAt && (pair.First.Until > pair.Second.From || pair.First.Token >= pair.Second.Token))
            .Select(pair => $"{pair.First} and {pair.Second}").FirstOrDefault();
    }
}
