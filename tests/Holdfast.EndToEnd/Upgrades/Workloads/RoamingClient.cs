using System.Collections.Concurrent;
using Holdfast.Client;
using Holdfast.EndToEnd.Harness;
using Holdfast.Redis;
using Holdfast.RedisClient;

namespace Holdfast.EndToEnd.Upgrades.Workloads;

/// <summary>What a client knows about the effect of a request.</summary>
internal enum WriteOutcome
{
    Acknowledged,
    NotApplied,
    Unknown,
}

/// <summary>A client that moves on to the next node after a few steps or a failure, and never retries a write.</summary>
internal sealed class RoamingClient(Cluster cluster, string name, int firstNode)
{
    private const int StepsPerNode = 2;

    /// <summary>Leaves CPU time to the nodes that are starting.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    private readonly ConcurrentDictionary<int, bool> _servedBy = new();
    private int _node = firstNode;
    private RedisLink? _link;

    public string Name => name;

    /// <summary>The port of the current node.</summary>
    public int Port => cluster.PortOf(_node);

    /// <summary>Whether a step has made progress on each node since <see cref="ForgetProgress"/>.</summary>
    public bool IsServedByAllNodes => _servedBy.Count == cluster.Count;

    public void ForgetProgress() => _servedBy.Clear();

    /// <summary>Sends a command that is safe to repeat until it succeeds.</summary>
    public static async Task<RedisReply> CallUntilDoneAsync(Cluster cluster, params RedisWord[] command)
    {
        var client = new RoamingClient(cluster, "the checker", firstNode: 0);
        return await Patience.ForAsync("a command succeeds", async () =>
        {
            (_, RedisReply? reply) = await client.SendAsync([command]);
            await client.MoveOnAsync();
            return reply;
        }, cluster.Story);
    }

    public async Task RunAsync(Func<RoamingClient, Task<bool>> step, CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            bool madeProgress = true;
            for (int i = 0; i < StepsPerNode && madeProgress; i++)
            {
                madeProgress = await step(this);
                if (madeProgress)
                {
                    _servedBy[_node] = true;
                }

                await Task.Delay(Pause, CancellationToken.None);
            }

            await MoveOnAsync();
        }
    }

    /// <summary>Sends one command, or one transaction. Returns the last reply if it was acknowledged.</summary>
    public async Task<(WriteOutcome Outcome, RedisReply? Reply)> SendAsync(RedisWord[][] commands)
    {
        try
        {
            var options = new HoldfastClientOptions { Endpoints = [new Endpoint("127.0.0.1", Port)], Timeout = Patience.Bound };
            _link ??= await RedisLink.OpenAsync(options, CancellationToken.None);
        }
        catch (IOException)
        {
            return (WriteOutcome.NotApplied, null);
        }

        try
        {
            Array.ForEach(commands, command => _link.Add(command));
            await _link.SendAsync(CancellationToken.None);
            RedisReply reply;
            WriteOutcome outcome;
            int replies = 0;
            do
            {
                reply = await _link.ReadAsync(CancellationToken.None);
                outcome = OutcomeOf(reply);
            }
            while (++replies < commands.Length);

            return (outcome, outcome == WriteOutcome.Acknowledged ? reply : null);
        }
        catch (IOException)
        {
            return (WriteOutcome.Unknown, null);
        }
    }

    /// <summary>Fails the test for any error that a restart doesn't explain, such as a command that needs a higher level.</summary>
    private WriteOutcome OutcomeOf(RedisReply reply) => !reply.IsError ? WriteOutcome.Acknowledged : reply.Text!.Split(' ')[0] switch
    {
        "TRYAGAIN" or "CLUSTERDOWN" or "LOADING" or "EXECABORT" => WriteOutcome.NotApplied,
        "UNKNOWN" => WriteOutcome.Unknown,
        _ => throw new InvalidOperationException($"node {_node} replied to {name}: {reply.Text}"),
    };

    private async Task MoveOnAsync()
    {
        if (_link is not null)
        {
            await _link.DisposeAsync();
            _link = null;
        }

        _node = (_node + 1) % cluster.Count;
    }
}
