using Holdfast.Oracle.Workload;

namespace Holdfast.Oracle.Recording;

/// <summary>Runs a plan against the cluster: the setup, the concurrent clients, and a read of the final state.</summary>
/// <param name="nodes">The cluster.</param>
/// <param name="plan">The requests.</param>
/// <param name="firstNode">The node of the first client. The others connect to the following nodes.</param>
internal sealed class Round(Nodes nodes, RoundPlan plan, int firstNode) : IDisposable
{
    private readonly List<Client> _clients = [];
    private readonly List<Subscriber> _subscribers = [];
    private readonly List<IOException> _failures = [];

    /// <summary>Why connections ended during the round.</summary>
    public IEnumerable<IOException> Failures => _failures.Concat(_clients.Select(client => client.Failure).OfType<IOException>());

    /// <param name="onStart">Called when the concurrent clients start.</param>
    public (Operation[] Operations, string[][] Messages) Run(Action onStart)
    {
        for (int i = 0; i < RoundScope.Subscribers; i++)
        {
            _subscribers.Add(nodes.Subscribe(firstNode + 1 + i, plan.Scope.Channel));
        }

        Connect().Run(plan.Setup);
        RunClients(onStart);
        Operation[] operations = [.. _clients.SelectMany(client => client.Operations), .. ReadFinalState()];
        return (operations, [.. _subscribers.Select(MessagesOf)]);
    }

    /// <summary>Deletes the round's keys. An earlier run of the same seed may have left some, so this also precedes the round.</summary>
    public void DeleteKeys()
    {
        // A needless DEL with an unknown outcome could take effect in the middle of the round.
        if (OnAllKeys("EXISTS").Reply!.Text != "0")
        {
            _ = OnAllKeys("DEL");
        }

        Operation OnAllKeys(string name) => Complete($"run {name}", [Request.Of(new([name, .. plan.Scope.Keys], plan.Scope.Keys))])[0];
    }

    public void Dispose()
    {
        _clients.ForEach(client => client.Dispose());
        _subscribers.ForEach(subscriber => subscriber.Dispose());
    }

    private Client Connect()
    {
        _clients.Add(nodes.Connect(_clients.Count, firstNode + _clients.Count, plan.Scope.Protocol));
        return _clients[^1];
    }

    private void RunClients(Action onStart)
    {
        using var start = new Barrier(plan.Clients.Length + 1);
        Client[] clients = [.. plan.Clients.Select(_ => Connect())];
        Task[] running = [.. clients.Zip(plan.Clients, (client, pipelines) => Task.Factory.StartNew(
            () =>
            {
                start.SignalAndWait();
                Array.ForEach(pipelines, client.Run);
            },
            CancellationToken.None,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default))];
        start.SignalAndWait();
        onStart();
        Task.WaitAll(running);
    }

    private Operation[] ReadFinalState()
    {
        string[] keys = plan.Scope.Keys;
        Operation[] types = Complete("read the types", [.. keys.Select(key => Request.Of(Command.Parse($"TYPE @{key}")))]);
        IEnumerable<Request> reads = keys.Zip(types)
            .Where(key => key.Second.Reply!.Text != "none")
            .Select(key => Request.Transaction([ReadOf(key.First, key.Second.Reply!.Text), Command.Parse($"PEXPIRETIME @{key.First}")]));
        return [.. types, .. Complete("read the values", [.. reads])];
    }

    private Command ReadOf(string key, string? type) => Command.Parse(type switch
    {
        "list" => $"LRANGE @{key} 0 -1",
        "hash" => $"HGETALL @{key}",
        "set" => $"SMEMBERS @{key}",
        "zset" => $"ZRANGE @{key} 0 -1 WITHSCORES",
        "stream" => $"XRANGE @{key} - +",
        _ => plan.HyperLogLogs.Contains(key) ? $"PFCOUNT @{key}" : $"GET @{key}",
    });

    /// <summary>Repeats a pipeline on new connections until all of its requests complete, and returns that attempt.</summary>
    private Operation[] Complete(string purpose, Request[] pipeline) => Nodes.Retry<Operation[]>(purpose, attempt =>
    {
        using Client client = nodes.Connect(_clients.Count, firstNode + attempt, plan.Scope.Protocol);
        client.Run(pipeline);
        return client.Operations.FirstOrDefault(operation => operation.Outcome != Outcome.Completed) is { } failed
            ? throw client.Failure ?? new IOException($"the reply was {failed.Reply}")
            : [.. client.Operations];
    });

    private string[] MessagesOf(Subscriber subscriber)
    {
        List<string> messages = [];
        try
        {
            subscriber.Collect(messages);
        }
        catch (IOException failure)
        {
            _failures.Add(failure);
        }

        return [.. messages];
    }
}
