using Holdfast.Buffers;

namespace Holdfast.Simulation;

/// <summary>Counts a connection's replies in its process's budget until they are sent. Without a budget it does nothing.</summary>
internal sealed class ReplyAccount(World world, SimHost host)
{
    private const long SendMicros = 300;

    private readonly int _boot = host.Boot;

    /// <summary>The connection's reservation.</summary>
    public Reservation? Memory { get; } = host.Budget is { } budget ? new Reservation(budget.Replies) : null;

    /// <summary>Counts replies that have just been written.</summary>
    public void Send(int bytes)
    {
        if (Memory is { } memory)
        {
            memory.Add(bytes);
            world.After(SendMicros, () => host.Input(_boot, _ => memory.Add(-bytes)));
        }
    }

    /// <summary>Frees the memory of a connection that has ended.</summary>
    public void Close() => Memory?.Dispose();
}
