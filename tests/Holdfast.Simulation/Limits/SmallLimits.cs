using Holdfast.Buffers;
using Holdfast.Primitives;
using Holdfast.Runtime;

namespace Holdfast.Simulation;

/// <summary>Limits that ordinary requests exceed. They decide how entries are applied, so all processes of a world have the same.</summary>
/// <param name="ValueBytes">The longest string.</param>
/// <param name="ReplyBytes">The longest reply.</param>
/// <param name="WorkBytes">The bytes that a batch may read and copy.</param>
public sealed record SmallLimits(int ValueBytes, int ReplyBytes, int WorkBytes)
{
    /// <summary>Draws the limits of a world.</summary>
    public static SmallLimits Draw(SeededRandom random) =>
        new(random.Next(2_000, 6_000), random.Next(6_000, 16_000), random.Next(12_000, 40_000));

    /// <summary>Draws the budget of one process, from 16 KiB to 512 KiB. Scripts get more, for their fixed overhead.</summary>
    public static BufferBudget DrawBudget(SeededRandom random) =>
        new((long)random.Next(16 << 10, 32 << 10) << random.Next(5)) { Scripts = new BudgetShare("scripts", 1 << 20) };

    /// <summary>The options of a node or proxy with these limits.</summary>
    public EngineOptions Apply(EngineOptions options) =>
        options with { MaxValueBytes = ValueBytes, MaxReplyBytes = ReplyBytes, MaxBatchWorkBytes = WorkBytes };
}
