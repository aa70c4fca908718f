using Holdfast.Primitives;
using Holdfast.Runtime;

namespace Holdfast.Simulation.Tests;

/// <summary>Nodes without faults, and a Redis client. The tags {a}, {b} and {c} are in different partitions.</summary>
internal sealed class RedisScene : IDisposable
{
    private readonly World _world;
    private readonly RespFrontEnds _frontEnds = new();
    private readonly RespPipeline[] _connections;

    public RedisScene(Func<EngineOptions, EngineOptions> configure, int nodes = 3)
    {
        var factory = new EngineFactory
        {
            Configure = options => configure(options with { SnapshotLogBytes = 1 << 30, MaxLogBytes = 1 << 30, Raft = new() }),
        };
        _world = new World(seed: 1, new WorldOptions { Nodes = nodes }, factory);
        SeedRunner.WatchAll(_world);
        _world.StartFounders();
        _world.Run(3 * VirtualTime.Second);
        _connections = [.. _world.Hosts.Select(host => new RespPipeline(_world, host, _world.Random.Fork(), _frontEnds))];
        Assert.All(_connections, connection => Assert.Equal(["PONG"], Send(connection, [["PING"]])));
    }

    /// <summary>The node to which the next commands go.</summary>
    public int Node { get; set; }

    /// <summary>Splits a command at spaces. A word such as <c>x*100</c> stands for that many characters.</summary>
    public static string[] Words(string command) => [.. command.Split(' ').Select(static word =>
        word is [var letter, '*', .. var count] && int.TryParse(count, null, out int length) ? new string(letter, length) : word)];

    public string Call(string command) => Pipeline(command)[0];

    public string[] Pipeline(params string[] commands) => Send(_connections[Node], [.. commands.Select(Words)]);

    /// <summary>The reply to EXEC.</summary>
    public string Exec(params string[] commands) => Pipeline(["MULTI", .. commands, "EXEC"])[^1];

    /// <summary>Sends a command whose last argument may contain spaces.</summary>
    public string Call(string command, string text) => Send(_connections[Node], [[.. Words(command), text]])[0];

    /// <summary>Runs a script that declares no keys.</summary>
    public string Eval(string script) => Send(_connections[Node], [["EVAL", script, "0"]])[0];

    /// <summary>Lets all replicas apply their logs, and the nodes report their memory.</summary>
    public void Settle() => _world.Run(_world.Now + VirtualTime.Second);

    public void Dispose() => _world.Dispose();

    private string[] Send(RespPipeline connection, string[][] commands)
    {
        PipelinedCommand[] sent = [.. commands.Select(static words => new PipelinedCommand(words))];
        connection.Send(sent);
        Assert.True(_world.RunUntil(() => connection.Unanswered == 0, _world.Now + (10 * VirtualTime.Second)), $"{_world.Violation}");
        return [.. sent.Select(static command => command.Reply ?? "")];
    }
}
