using Holdfast.Primitives;

namespace Holdfast.Simulation;

/// <summary>Redis clients that WATCH absent keys while others create and delete them, as the workers of a job queue do.</summary>
internal sealed class ClaimTraffic(World world) : ISideWork
{
    private const int ParallelRounds = 4;
    private const long TimeoutMicros = 7 * VirtualTime.Second;

    private readonly SeededRandom _random = world.Random.Fork();
    private readonly ClaimWorkload _workload = new(world.Random.Fork());
    private readonly RespFrontEnds _frontEnds = new();
    private int _activeClients;
    private bool _isStopping;

    private IEnumerable<WatchedTransaction> Transactions => _workload.Rounds.SelectMany(static round => round.Transactions);

    /// <inheritdoc/>
    public void Start() => world.After(10 * VirtualTime.Millisecond, () =>
    {
        SimHost[] up = [.. world.Hosts.Where(static host => host is { Node: not null, IsKnown: true, IsReturning: false, HasLeft: false })];
        if (!_isStopping && _activeClients <= (ParallelRounds - 1) * ClaimWorkload.Clients && up.Length > 0 && up.All(IsOpen))
        {
            foreach (PipelinedCommand[][] pipelines in _workload.NextRound())
            {
                _activeClients++;
                Send(new RespPipeline(world, _random.Pick(up), _random.Fork(), _frontEnds), pipelines);
            }
        }

        if (!_isStopping)
        {
            Start();
        }
    });

    /// <inheritdoc/>
    public void End()
    {
        _isStopping = true;
        world.RunUntil(() => _activeClients == 0, world.Now + (4 * TimeoutMicros));
    }

    /// <inheritdoc/>
    public void Check(IReadOnlyList<WatchedPartition> watches)
    {
        foreach (ClaimRound round in _workload.Rounds)
        {
            world.Expect(ClaimRound.AbortRule, round.FindMissedCreation());

            // Marks expire early when most clocks jump.
            world.Expect(ClaimRound.CommitRule, world.ClocksLostAt == long.MaxValue ? round.FindSpuriousAbort(world.HandOverTimes) : null);
        }
    }

    /// <inheritdoc/>
    public void Count(WorkCounts work)
    {
        work.Add(WorkKind.WatchedCommit, Transactions.Count(static transaction => transaction.IsCommitted));
        work.Add(WorkKind.WatchedAbort, Transactions.Count(static transaction => transaction.IsAborted));
    }

    private static bool IsOpen(SimHost host) =>
        host.Node!.Engines is [var engine, ..] && engine.View.Current.FeatureLevel?.Active >= FeatureLevels.Oldest;

    // Some clients pause long enough for a failover, a snapshot or a restart.
    private void Send(PipelineConnection connection, PipelinedCommand[][] pipelines) =>
        world.After(_random.Next(_random.Chance(0.95) ? 20_000 : 2_000_000), () =>
        {
            connection.Send(pipelines[0]);
            AwaitReplies(connection, pipelines[1..]);
        });

    private void AwaitReplies(PipelineConnection connection, PipelinedCommand[][] rest) => world.After(2 * VirtualTime.Millisecond, () =>
    {
        if (connection is { IsOpen: true, Unanswered: > 0 } && world.Now - connection.Sent[^1].SentAt < TimeoutMicros)
        {
            AwaitReplies(connection, rest);
        }
        else if (connection is { IsOpen: true, Unanswered: 0 } && rest.Length > 0)
        {
            Send(connection, rest);
        }
        else
        {
            connection.Close();
            _activeClients--;
        }
    });
}
