using Holdfast.Primitives;

namespace Holdfast.Simulation;

/// <summary>Clients that keep connections open and pipeline their commands, and a subscriber that reads each key it is notified of.</summary>
internal sealed class PipelineTraffic(World world, FaultPlan plan) : ISideWork
{
    private const int RespClients = 4;
    private const int NativeClients = 2;

    /// <summary>A pipeline may have several commands that each wait for the timeout of five seconds.</summary>
    private const long TimeoutMicros = 7 * VirtualTime.Second;

    private const long CalmMicros = VirtualTime.Second;

    private readonly SeededRandom _random = world.Random.Fork();
    private readonly RespFrontEnds _frontEnds = new();
    private readonly List<PipelineConnection> _connections = [];
    private readonly PipelineWorkload _workload = new(world.Random.Fork());
    private PipelineConnection? _subscriber;
    private PipelineConnection? _reader;
    private PipelinedCommand? _failedInCalm;
    private string? _misorderedMessages;
    private bool _isStopping;

    private IEnumerable<PipelinedCommand> Commands => _connections.SelectMany(connection => connection.Sent);

    /// <inheritdoc/>
    public void Start()
    {
        for (int i = 0; i < RespClients + NativeClients; i++)
        {
            Continue(connection: null, isNative: i >= RespClients);
        }

        KeepSubscribed();
    }

    /// <inheritdoc/>
    public void End()
    {
        long calm = world.Now;
        world.Run(calm + CalmMicros);
        _isStopping = true;
        world.RunUntil(() => _connections.TrueForAll(connection => !connection.IsOpen || connection.Unanswered == 0), world.Now + TimeoutMicros);
        _failedInCalm = _connections
            .Where(connection => !connection.Host.HasLeft)
            .SelectMany(connection => connection.Sent)
            .FirstOrDefault(command => command.SentAt >= calm && command.Outcome != CommandOutcome.Done);

        SimHost[] hosts = UpHosts();
        if (Array.TrueForAll(hosts, static host =>
            host.Node!.Engines is [var first, ..] && first.View.Current.FeatureLevel?.Active >= FeatureLevels.Oldest))
        {
            _misorderedMessages = new CommitMessages(world, _random.Fork(), _frontEnds).Run(hosts);
        }
    }

    /// <inheritdoc/>
    public void Check(IReadOnlyList<WatchedPartition> watches)
    {
        var order = new PipelineOrder(watches, world.Options.HasResizes ? null : world.PartitionOf);
        foreach (PipelineConnection connection in _connections)
        {
            string? reordered = order.FindReordered(connection.Sent, connection.OrdersTransactions);
            world.Expect(PipelineOrder.Rule, reordered is null ? null : $"{connection.GetType().Name} to n{connection.Host.Index}: {reordered}");
        }

        world.Expect(PipelineOrder.MessageRule, order.FindEarlyMessage(Commands));
        world.Expect(PipelineOrder.OnceRule, order.FindUntruthful(Commands));
        world.Expect(PipelineOrder.ScriptRule, order.FindLostUpdate(Commands));

        // Only the first violation is reported, and a lost update is a cycle too. So the specific rules come first.
        CheckSerialOrder(watches);
        world.Expect(CommitMessages.Rule, _misorderedMessages);
        world.Expect("every pipelined command succeeds in calm", _failedInCalm?.ToString());
    }

    /// <inheritdoc/>
    public void Count(WorkCounts work)
    {
        PipelinedCommand[] done = [.. Commands.Where(command => command.Outcome == CommandOutcome.Done)];
        work.Add(WorkKind.Pipelined, done.Length);
        work.Add(WorkKind.PipelinedScript, done.Count(command => command.Words[0] == "EVAL"));
        work.Add(WorkKind.PipelinedPop, done.Count(command => command.Words[0] == "BLPOP"));
        work.Add(WorkKind.ReadAfterMessage, done.Count(command => command.After is not null));
        work.Add(WorkKind.Overtaken, Commands.Count(command => command.Reply?.Contains("later write", StringComparison.Ordinal) == true));
    }

    private void CheckSerialOrder(IReadOnlyList<WatchedPartition> watches)
    {
        PipelinedCommand[] sent = [.. _connections.SelectMany(connection => connection.Sent)];
        var order = new SerialOrder(KeyChanges.InOrder(watches).Select(change => (change.Key, change.Value)), sent);
        foreach (PipelineConnection connection in _connections.Where(connection => connection.IsStrict))
        {
            order.AddConnection(connection.Sent);
        }

        world.Expect(SerialOrder.Rule, order.FindCycle());
        world.Expect(SerialOrder.AtomicRule, SerialOrder.FindTorn(sent));
    }

    private SimHost[] UpHosts() =>
        [.. world.Hosts.Where(host => host is { Node: not null, IsKnown: true, IsReturning: false, HasLeft: false })];

    private SimHost? PickHost() => UpHosts() is { Length: > 0 } up ? _random.Pick(up) : null;

    private PipelineConnection? Connect(bool isNative, Action<string>? onMessage = null)
    {
        if (PickHost() is not { } host)
        {
            return null;
        }

        _connections.Add(isNative
            ? new NativePipeline(world, host, _random.Fork())
            : new RespPipeline(world, host, _random.Fork(), _frontEnds) { OnMessage = onMessage });
        return _connections[^1];
    }

    /// <summary>A client mostly waits for its replies, and sometimes sends the next pipeline behind the last.</summary>
    private void Continue(PipelineConnection? connection, bool isNative) => world.After(_random.Next(_random.Chance(0.7) ? 10_000 : 400_000), () =>
    {
        if (_isStopping)
        {
            return;
        }

        bool isLate = connection is { Unanswered: > 0 } && world.Now - connection.Sent[^1].SentAt > TimeoutMicros;
        if (connection is not { IsOpen: true } || isLate || (connection.Unanswered == 0 && _random.Chance(0.05)))
        {
            connection?.Close();
            connection = Connect(isNative);
        }

        if (connection is { Unanswered: 0 } || (connection is { Unanswered: < 10 } && _random.Chance(0.2)))
        {
            connection.Send(isNative ? _workload.Strings() : _workload.Mixed());
            if (_random.Chance(0.1))
            {
                SimHost host = connection.Host;
                world.After(_random.Next(3_000), () => Disturb(host));
            }
        }

        Continue(connection, isNative);
    });

    /// <summary>Faults at random times seldom hit the few milliseconds in which a pipeline is in flight.</summary>
    private void Disturb(SimHost host)
    {
        if (_random.Chance(0.7) && plan.Allows(FaultKind.ConnectionBreak))
        {
            world.Count(FaultKind.ConnectionBreak);
            foreach (SimHost other in world.Hosts.Where(other => other != host))
            {
                world.Network.Break(other.Index, host.Index);
            }
        }
        else if (plan.Allows(FaultKind.LeadershipTransfer) && PickHost()?.TryControl(ControlAction.TransferLeadership, _random) == true)
        {
            world.Count(FaultKind.LeadershipTransfer);
        }
    }

    private void KeepSubscribed() => world.After(100 * VirtualTime.Millisecond, () =>
    {
        // A process without clients needs its front end, too, for the scripts that are forwarded to it.
        foreach (SimHost host in world.Hosts.Where(static host => host.Node is not null))
        {
            host.Input(host.Boot, node => _frontEnds.Of(host, node));
        }

        if (_subscriber is not { IsOpen: true })
        {
            _subscriber = Connect(isNative: false, ReadAnnounced);
            _subscriber?.Send([new PipelinedCommand("SUBSCRIBE", PipelineWorkload.Channel)]);
        }

        if (!_isStopping)
        {
            KeepSubscribed();
        }
    });

    private void ReadAnnounced(string value)
    {
        if (!_isStopping)
        {
            PipelinedCommand write = _workload.Announced[value];
            _reader = _reader is { IsOpen: true } ? _reader : Connect(isNative: false);
            _reader?.Send([new PipelinedCommand("GET", write.Writes[0]) { Reads = write.Writes[0], After = write }]);
        }
    }
}
