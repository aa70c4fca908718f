namespace Holdfast.Simulation;

/// <summary>The clients of some <see cref="ISideWork"/>, numbered as they come, with a history of their own.</summary>
internal sealed class SideClients(World world)
{
    /// <summary>Above those of all other clients: idempotency tokens begin with it.</summary>
    public const int FirstNumber = 100;

    /// <summary>Longer than a client goes on with one write.</summary>
    private const long StopMicros = 10 * VirtualTime.Second;

    private const int ShownOperations = 12;

    private readonly History _history = new();
    private readonly List<SimClient> _clients = [];

    /// <summary>What they have done so far.</summary>
    public IReadOnlyList<ClientOperation> Operations => _history.Operations;

    /// <summary>Starts one, with a workload for its number.</summary>
    public SimClient Add(Func<int, IWorkload> workload)
    {
        int number = FirstNumber + _clients.Count;
        var client = new SimClient(world, _history, number, workload(number), world.Random.Fork());
        _clients.Add(client);
        client.Start();
        return client;
    }

    /// <summary>Starts one that follows a script.</summary>
    public SimClient Play(Func<Script, IEnumerable<Ask>> steps) => Add(number => new Script(number, steps));

    /// <summary>Lets all end what they have under way; a rule is broken when they don't.</summary>
    public void Stop(string rule)
    {
        _clients.ForEach(client => client.Stop());
        Await(rule, StopMicros, [.. _clients]);
    }

    /// <summary>Lets time pass until some have come to their end; a rule is broken when that takes longer than so many µs.</summary>
    public void Await(string rule, long micros, params SimClient[] clients) => world.Expect(
        rule,
        world.RunUntil(() => Array.TrueForAll(clients, client => client.IsIdle), world.Now + micros) ? null : $"the last operations were\n  {string.Join("\n  ", Operations.TakeLast(ShownOperations))}");
}
