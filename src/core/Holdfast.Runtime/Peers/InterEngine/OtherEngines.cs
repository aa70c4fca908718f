using Holdfast.Consensus;

namespace Holdfast.Runtime.Peers.InterEngine;

/// <summary>The node's other engines: the last status of each, and whether they need a new one from this engine.</summary>
/// <param name="outbox">Null if there are no other engines.</param>
/// <param name="written">The number of batches in each one's log at the start.</param>
/// <param name="clock">The engine's time.</param>
internal sealed class OtherEngines(EngineOutbox? outbox, IEnumerable<ulong> written, RaftClock clock)
{
    /// <summary>An engine that sends no status for this long is considered stalled.</summary>
    private const long StalledMicros = 2_000_000;

    public EngineOutbox? Outbox => outbox;

    public EngineStatus[] Statuses { get; } = [.. written.Select(count => new EngineStatus { AtMicros = clock.Micros, Written = count })];

    /// <summary>The statuses of the engines that are not stalled.</summary>
    public IEnumerable<EngineStatus> Running => Statuses.Where(status => clock.Micros - status.AtMicros < StalledMicros);

    /// <summary>Whether this engine's status should be sent with the next tick.</summary>
    public bool IsStatusDue { get; private set; }

    /// <summary>Whether the controller should report to other nodes as soon as it has that status.</summary>
    public bool IsStatusUrgent { get; private set; }

    public void MarkStatusDue() => IsStatusDue = outbox is not null;

    public void MarkStatusUrgent() => IsStatusDue = IsStatusUrgent = true;

    public void Send(EngineStatus status)
    {
        outbox!.SendAll(status);
        IsStatusDue = IsStatusUrgent = false;
    }

    /// <summary>Stores another engine's status, and returns its previous one.</summary>
    public EngineStatus Replace(EngineStatus status)
    {
        int index = status.From < outbox!.Sender.Number ? status.From : status.From - 1;
        EngineStatus previous = Statuses[index];
        Statuses[index] = status;
        return previous;
    }
}
