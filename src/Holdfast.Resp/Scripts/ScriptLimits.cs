using System.Globalization;
using Holdfast.Buffers;

namespace Holdfast.Resp.Scripts;

/// <summary>A limit on memory that a script uses. It is lower than <paramref name="FixedBytes"/> on a node with a small budget.</summary>
/// <param name="FixedBytes">The limit on any node.</param>
/// <param name="BudgetBytes">What the node's budget allows.</param>
internal readonly record struct ScriptLimit(long FixedBytes, long BudgetBytes)
{
    public long Bytes => Math.Min(FixedBytes, BudgetBytes);

    /// <summary>The error for exceeding it.</summary>
    /// <param name="subject">What has exceeded the budget.</param>
    /// <param name="ofFixedLimit">The error if it was the fixed limit instead.</param>
    public string Describe(string subject, string ofFixedLimit) =>
        BudgetBytes < FixedBytes ? BufferBudget.DescribeTooLarge(subject, BudgetBytes) : ofFixedLimit;
}

/// <summary>The memory limits of one run of a script. With a budget of 256 MiB or more, they are the fixed ones.</summary>
internal sealed class ScriptLimits(BufferBudget budget)
{
    /// <summary>The limits where all nodes must reach the same verdict.</summary>
    public static ScriptLimits Fixed { get; } = new(new BufferBudget(BufferBudget.AmpleBytes));

    /// <summary>The values of the Lua code.</summary>
    public ScriptLimit Lua { get; } = new(64 << 20, budget.Scripts.LimitBytes);

    /// <summary>One command that it calls.</summary>
    public ScriptLimit Command { get; } = new(new RespOptions().MaxCommandBytes, budget.Scripts.LimitBytes);

    /// <summary>The copies of its keys, and the record of their changes. They are outside of the .NET heap.</summary>
    public ScriptLimit Data { get; } = new(256 << 20, (2 * budget.Scripts.LimitBytes) + SurplusOf(budget));

    /// <summary>Its result and its published messages.</summary>
    public ScriptLimit Output { get; } = new(128 << 20, budget.MaxReplyBytes + (SurplusOf(budget) / 2));

    /// <summary>The error for a command that exceeds <see cref="Command"/>.</summary>
    public string CommandError => Command.Describe(
        "a command of the script",
        string.Create(CultureInfo.InvariantCulture, $"the script called a command that is larger than {Command.Bytes >> 20} MiB"));

    // A larger node has enough headroom for one script to overdraw its share.
    private static long SurplusOf(BufferBudget budget) => Math.Max(0, budget.Bytes - (128 << 20));
}
