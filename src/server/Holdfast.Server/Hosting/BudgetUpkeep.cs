using Holdfast.Buffers;
using Holdfast.Keyspace;
using Holdfast.Net.Loop;

namespace Holdfast.Server.Hosting;

/// <summary>Connects a node's budget to its event loops.</summary>
internal sealed class BudgetUpkeep(BufferBudget budget, EventLoop loop) : ILoopWork
{
    private const long MaxIdlePoolBytes = 256 << 20;

    /// <summary>Sizes the buffer pool, wakes the engines when memory is free, and looks for stalled clients from now on.</summary>
    public static void Start(BufferBudget budget, int nodesInProcess, IReadOnlyList<EventLoop> loops)
    {
        LargeArrays.BeforeAllocation = HeapGovernor.Check;
        BufferPool.Prepare = LargeCopies.Prepare;
        BufferPool.MaxIdleBytes = Math.Min(MaxIdlePoolBytes, budget.Bytes / 6 * nodesInProcess);
        var wake = new LoopWork(static () => { });
        budget.Replies.OnGranted = () =>
        {
            foreach (EventLoop other in loops.Where(static other => !other.IsLoopThread))
            {
                other.Post(wake);
            }
        };
        loops[0].Post(new BudgetUpkeep(budget, loops[0]));
    }

    /// <summary>It runs on a loop, so the time in which the node itself stands still doesn't count against its clients.</summary>
    public void Execute()
    {
        loop.Schedule(SharedWakeUps.Next(loop.NowMicros, BudgetShare.SweepMicros), this);
        budget.Sweep();
    }
}
