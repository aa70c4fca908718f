using Holdfast.Primitives;

namespace Holdfast.Simulation;

/// <summary>Redis clients that write indexed keys, and query them through other nodes as soon as they have the reply.</summary>
internal sealed class SearchTraffic(World world) : ISideWork
{
    private const int Clients = 4;
    private const int MinPollMicros = 200;
    private const long TimeoutMicros = 7 * VirtualTime.Second;

    private readonly SeededRandom _random = world.Random.Fork();
    private readonly SearchWorkload _workload = new(world.Random.Fork(), hasHashPrefix: world.Seed % 4 != 0);
    private readonly InstantWorkload _instants = new(world.Random.Fork());
    private readonly RespFrontEnds _frontEnds = new();
    private readonly List<PipelineConnection> _connections = [];
    private readonly List<string> _missingIndexes = [.. SearchWorkload.PermanentIndexes];
    private int _pending;
    private long _calmAt;
    private bool _isStopping;

    /// <inheritdoc/>
    public void Start()
    {
        for (int i = 0; i < Clients; i++)
        {
            Continue();
        }
    }

    /// <inheritdoc/>
    public void End()
    {
        // A slow client may still hold the memory for replies, and a query is refused without that.
        _calmAt = world.Now + BudgetPressure.MaxHoldMicros;
        world.Run(_calmAt + VirtualTime.Second);
        _isStopping = true;
        world.RunUntil(() => _pending == 0, world.Now + (3 * TimeoutMicros));
    }

    /// <inheritdoc/>
    public void Check(IReadOnlyList<WatchedPartition> watches)
    {
        world.Expect(SearchHistory.Rule, _workload.Queries.Select(_workload.History.FindViolation).OfType<string>().FirstOrDefault());
        world.Expect(InstantWorkload.Rule, _instants.FindViolation());
        HashSet<PipelinedCommand> calm = [.. _connections.Where(static connection => !connection.Host.HasLeft)
            .SelectMany(static connection => connection.Sent).Where(command => command.SentAt >= _calmAt)];
        VersionQuery? failed = _workload.Queries.Find(query =>
            calm.Contains(query.Command) && query is { FindsNoIndex: false, Command.Outcome: not CommandOutcome.Done });
        world.Expect("every query succeeds in calm", failed?.Command.ToString());
        world.Expect(ReplicaIndexes.Rule, ReplicaIndexes.FindDifference(world, [.. _workload.Keys, .. _instants.Keys]));
    }

    /// <inheritdoc/>
    public void Count(WorkCounts work)
    {
        PipelinedCommand[] done = [.. _connections.SelectMany(static connection => connection.Sent)
            .Where(static command => command.Outcome == CommandOutcome.Done)];
        work.Add(WorkKind.SearchWithHits, done.Count(static command => command is { Words: ["FT.SEARCH", ..], Reply: not "0" }));
        work.Add(WorkKind.IndexedScript, done.Count(static command => command.Words[0] == "EVAL"));
        work.Add(WorkKind.IndexedAbort, done.Count(static command => command is { Words: ["EXEC"], Reply: null }));
        work.Add(WorkKind.IndexDropped, done.Count(static command => command.Words[0] == "FT.DROPINDEX"));
    }

    private SimHost[] UpHosts() => [.. world.Hosts.Where(static host =>
        host is { Node.Engines: [var engine, ..], IsKnown: true, IsReturning: false, HasLeft: false }
        && engine.View.Current.FeatureLevel?.Active >= FeatureLevels.Oldest)];

    private void Continue() => world.After(1 + _random.Next(_random.Chance(0.7) ? 10_000 : 500_000), () =>
    {
        if (_isStopping)
        {
            return;
        }

        if (UpHosts() is not { Length: > 0 } up)
        {
            Continue();
        }
        else if (_missingIndexes.Count > 0 && _random.Chance(0.3))
        {
            Create(_random.Pick(up), _random.Pick(_missingIndexes));
        }
        else if (_random.Chance(0.2))
        {
            SendTogether(up, _instants.Next());
        }
        else
        {
            (SimHost host, PipelinedCommand[] write, int group) = (_random.Pick(up), _workload.NextWrite(), _workload.Group);
            Send(host, write, () => Query(host, group));
        }
    });

    private void SendTogether(SimHost[] hosts, PipelinedCommand[][] pipelines)
    {
        int left = pipelines.Length;
        foreach (PipelinedCommand[] pipeline in pipelines)
        {
            Send(_random.Pick(hosts), pipeline, () =>
            {
                if (--left == 0)
                {
                    Continue();
                }
            });
        }
    }

    private void Create(SimHost host, string index)
    {
        PipelinedCommand create = _workload.Create(index);
        Send(host, [create], () =>
        {
            if (create.Reply is "OK" or "Index already exists")
            {
                _missingIndexes.Remove(index);
            }

            Continue();
        });
    }

    private void Query(SimHost writer, int group)
    {
        if (Array.FindAll(UpHosts(), host => host != writer) is { Length: > 0 } others)
        {
            Send(_random.Pick(others), [_workload.NextQuery(_random.Pick(SearchWorkload.PermanentIndexes), group)], Continue);
        }
        else
        {
            Continue();
        }
    }

    private void Send(SimHost host, PipelinedCommand[] pipeline, Action next)
    {
        _pending++;
        _connections.Add(new RespPipeline(world, host, _random.Fork(), _frontEnds));
        _connections[^1].Send(pipeline);
        AwaitReplies(_connections[^1], next);
    }

    // It polls often at first, so that a query can arrive before an acknowledged transaction has finished in all partitions.
    private void AwaitReplies(PipelineConnection connection, Action next)
    {
        long waited = world.Now - connection.Sent[0].SentAt;
        if (connection is { IsOpen: true, Unanswered: > 0 } && waited < TimeoutMicros)
        {
            world.After(MinPollMicros + (waited / 32), () => AwaitReplies(connection, next));
            return;
        }

        connection.Close();
        _pending--;
        next();
    }
}
