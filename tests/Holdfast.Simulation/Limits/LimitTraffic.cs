using Holdfast.Primitives;

namespace Holdfast.Simulation;

/// <summary>
/// Redis clients whose transactions and scripts often exceed a limit. They send at the same moments, several cases in one pipeline, so
/// the cases are packed and merged with each other.
/// </summary>
internal sealed class LimitTraffic(World world, SmallLimits limits) : ISideWork
{
    public const string Rule = "a request that exceeds a limit changes nothing";

    private const int Clients = 3;
    private const long BeatMicros = 100 * VirtualTime.Millisecond;
    private const long TimeoutMicros = 7 * VirtualTime.Second;

    private readonly SeededRandom _random = world.Random.Fork();
    private readonly RespFrontEnds _frontEnds = new();
    private readonly List<(string[] Keys, string Violation)> _suspects = [];
    private int _cases;
    private int _applied;
    private int _refused;
    private bool _isStopping;

    private long UntilNextBeat => BeatMicros - (world.Now % BeatMicros);

    /// <inheritdoc/>
    public void Start()
    {
        for (int i = 0; i < Clients; i++)
        {
            world.After(VirtualTime.Second, Connect);
        }
    }

    /// <inheritdoc/>
    public void End()
    {
        _isStopping = true;
        world.Run(world.Now + VirtualTime.Second);
    }

    /// <inheritdoc/>
    public void Check(IReadOnlyList<WatchedPartition> watches)
    {
        // An eviction changes a case's replies and keys, so such a case proves nothing.
        IEnumerable<WatchedChange> changes = KeyChanges.InOrder(watches);
        HashSet<string> evicted = [.. changes.Where(static change => change.IsEvicted).Select(static change => change.Key)];
        world.Expect(Rule, _suspects.Find(suspect => !evicted.Overlaps(suspect.Keys)).Violation);
    }

    /// <inheritdoc/>
    public void Count(WorkCounts work)
    {
        work.Add(WorkKind.WithinLimits, _applied);
        work.Add(WorkKind.OverLimit, _refused);
    }

    // A new cluster serves clients only after a moment.
    private static bool IsReady(SimHost host) =>
        host is { Node.Engines: [var engine, ..], IsKnown: true, IsReturning: false, HasLeft: false }
        && engine.View.Current.FeatureLevel?.Active >= FeatureLevels.Oldest;

    private void Connect()
    {
        if (world.Hosts.Where(IsReady).ToArray() is { Length: > 0 } ready)
        {
            Run(new RespPipeline(world, _random.Pick(ready), _random.Fork(), _frontEnds));
        }
        else if (!_isStopping)
        {
            world.After(BeatMicros, Connect);
        }
    }

    private void Run(PipelineConnection connection)
    {
        // A case that loses its connection leaves its keys behind. Without a TTL, a volatile policy could never evict them.
        bool expires = world.Options.HasEviction;
        LimitCase[] cases = [.. Enumerable.Range(0, _random.Next(1, 4)).Select(_ => new LimitCase(_cases++, limits, expires, _random))];
        Send(connection, cases.SelectMany(static one => one.SetUp), () =>
        {
            cases = Array.FindAll(cases, static one => one.SetUp.All(static command => command.Outcome == CommandOutcome.Done));
            Send(connection, cases.SelectMany(static one => one.Commands), () =>
                Send(connection, cases.SelectMany(static one => one.ReadBack), () => Finish(connection, cases)));
        });
    }

    private void Finish(PipelineConnection connection, LimitCase[] cases)
    {
        foreach (LimitCase one in cases)
        {
            if (one.FindViolation() is { } violation)
            {
                world.Expect(Rule, world.Options.HasEviction ? null : violation);
                _suspects.Add((one.Keys, violation));
            }

            _applied += one.Commands[^1].Outcome == CommandOutcome.Done ? 1 : 0;
            _refused += one.IsRefused ? 1 : 0;
        }

        connection.Close();
        Connect();
    }

    private void Send(PipelineConnection connection, IEnumerable<PipelinedCommand> commands, Action then)
    {
        if (!_isStopping)
        {
            connection.Send([.. commands]);
            Await(connection, world.Now + TimeoutMicros, then);
        }
    }

    private void Await(PipelineConnection connection, long deadline, Action then) => world.After(UntilNextBeat, () =>
    {
        if (connection.Unanswered == 0)
        {
            then();
        }
        else if (connection.IsOpen && world.Now < deadline)
        {
            Await(connection, deadline, then);
        }
        else
        {
            connection.Close();
            Connect();
        }
    });
}
