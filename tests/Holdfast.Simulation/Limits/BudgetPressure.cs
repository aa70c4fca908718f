using Holdfast.Buffers;
using Holdfast.Primitives;
using Holdfast.Runtime;

namespace Holdfast.Simulation;

/// <summary>Clients that read slowly: now and then one of them holds all of a process's memory for replies, or most of it.</summary>
internal sealed class BudgetPressure(World world) : ISideWork
{
    public const string Rule = "all memory for replies is freed in calm";
    public const int MaxHoldMicros = 60_000;

    private const string ForwardedRule = "all memory for forwarded transactions and scripts is freed in calm";

    private readonly SeededRandom _random = world.Random.Fork();
    private readonly HashSet<BufferBudget> _budgets = [];
    private bool _isStopping;

    /// <inheritdoc/>
    public void Start()
    {
        foreach (SimHost host in world.Hosts)
        {
            Press(host);
        }
    }

    /// <inheritdoc/>
    public void End() => _isStopping = true;

    /// <inheritdoc/>
    public void Check(IReadOnlyList<WatchedPartition> watches)
    {
        world.RunUntil(() => FindHolder() is null, world.Now + VirtualTime.Second);
        world.Expect(Rule, FindHolder() is { } host ? $"n{host.Index} has {host.Budget!.Replies.UsedBytes} bytes reserved" : null);
        world.RunUntil(() => FindForwarded() is null, world.Now + (5 * VirtualTime.Second));
        world.Expect(ForwardedRule, FindForwarded() is { } leader ? $"n{leader.Index} still counts some" : null);
    }

    /// <inheritdoc/>
    public void Count(WorkCounts work)
    {
        // Only a read whose reply was dropped waits for memory, since the slow clients here take theirs only when nobody else holds any.
        work.Add(WorkKind.ReadRepeated, _budgets.Sum(static budget => budget.Replies.Waits));
        work.Add(WorkKind.ProposalDelayed, _budgets.Sum(static budget => budget.Replication.Waits));
    }

    private SimHost? FindHolder() => world.Hosts.FirstOrDefault(static host => host is { Node: not null, Budget.Replies.UsedBytes: > 0 });

    private SimHost? FindForwarded() =>
        world.Hosts.FirstOrDefault(static host => host.Node?.Engines.OfType<Engine>().Any(static one => one.ForwardedBytes > 0) == true);

    private void Press(SimHost host) => world.After(_random.Next(2 * MaxHoldMicros), () =>
    {
        Reservation? held = null;
        if (host.Budget is { } budget)
        {
            _budgets.Add(budget);
            if (!_isStopping && budget.Replies is { UsedBytes: 0, IsContended: false } share)
            {
                // With an overdraft, no other client gets any memory.
                held = new Reservation(share);
                held.Claim(share.LimitBytes + (_random.Chance(0.5) ? 1 : -_random.Next(400)), onGranted: null);
            }
        }

        world.After(_random.Next(MaxHoldMicros), () =>
        {
            held?.Dispose();
            if (!_isStopping)
            {
                Press(host);
            }
        });
    });
}
