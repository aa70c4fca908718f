using Holdfast.Buffers;
using Holdfast.Primitives;

namespace Holdfast.Simulation;

/// <summary>A client's connection to one process. Like TCP, it delays and splits what is sent, and keeps its order.</summary>
internal abstract class PipelineConnection(World world, SimHost host, SeededRandom random) : IDisposable
{
    private readonly int _boot = host.Boot;
    private long _arrivesAt;
    private long _returnsAt;

    /// <summary>The machine at the other end.</summary>
    public SimHost Host => host;

    /// <summary>All commands that were sent, in order.</summary>
    public List<PipelinedCommand> Sent { get; } = [];

    /// <summary>How many of them have no reply yet.</summary>
    public int Unanswered { get; private set; }

    /// <summary>Whether the process still runs, and neither side has closed the connection.</summary>
    public bool IsOpen => !IsClosed && host.Boot == _boot;

    /// <summary>Whether a transaction over partitions is ordered with all its other commands, or only with those on the same keys.</summary>
    public abstract bool OrdersTransactions { get; }

    /// <summary>Whether its commands keep their order across partitions.</summary>
    public bool IsStrict { get; protected set; }

    /// <summary>The replies that count in the process's budget.</summary>
    public Reservation? ReplyMemory => Account.Memory;

    protected ReplyAccount Account { get; } = new(world, host);

    protected bool IsClosed { get; private set; }

    /// <summary>Sends a pipeline, in one piece or in several.</summary>
    public void Send(IReadOnlyList<PipelinedCommand> pipeline)
    {
        var bytes = new List<byte>();
        foreach (PipelinedCommand command in pipeline)
        {
            command.SentAt = world.Now;
            bytes.AddRange(Encode(command, Sent.Count));
            Sent.Add(command);
            Unanswered++;
        }

        for (int start = 0; start < bytes.Count;)
        {
            int length = random.Chance(0.6) ? bytes.Count - start : 1 + random.Next(bytes.Count - start);
            byte[] piece = [.. bytes.GetRange(start, length)];
            start += length;
            ToServer(node => Receive(node, piece));
        }
    }

    /// <summary>Closes the connection. Commands without a reply keep an unknown outcome.</summary>
    public void Close()
    {
        if (!IsClosed)
        {
            IsClosed = true;
            ToServer(_ => Dispose());
        }
    }

    /// <summary>Runs in the server: the client has closed the connection.</summary>
    public abstract void Dispose();

    protected abstract byte[] Encode(PipelinedCommand command, int position);

    /// <summary>Runs in the server: bytes have arrived.</summary>
    protected abstract void Receive(ISimNode node, byte[] bytes);

    /// <summary>Runs an action in the server after the current event.</summary>
    protected void PostToServer(Action action) => host.Post(_boot, _ => action());

    /// <summary>Runs an action in the client once what the server sends now has arrived.</summary>
    protected void ToClient(Action action) => world.After(Delay(ref _returnsAt), () =>
    {
        if (!IsClosed)
        {
            action();
        }
    });

    /// <summary>Runs in the client: the command at a position has its reply.</summary>
    protected void Complete(int position, CommandOutcome outcome, string? reply)
    {
        (Sent[position].Outcome, Sent[position].Reply, Sent[position].RepliedAt) = (outcome, reply, world.Now);
        Unanswered--;
        world.Record(TraceKind.Respond, host.Index, position, (ulong)outcome, Sent[position]);
        if (outcome != CommandOutcome.Done && reply?.Contains("resized", StringComparison.Ordinal) == true)
        {
            world.SawMoved(Sent[position]);
        }
    }

    private void ToServer(Action<ISimNode> action) => world.After(Delay(ref _arrivesAt), () => host.Input(_boot, action));

    private long Delay(ref long lastAt)
    {
        lastAt = Math.Max(lastAt + 1, world.Now + 20 + random.LongTailed(200));
        return lastAt - world.Now;
    }
}
