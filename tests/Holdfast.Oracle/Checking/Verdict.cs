using Holdfast.Oracle.Protocol;

namespace Holdfast.Oracle.Checking;

/// <summary>The result of checking a history. Operations are given by their indexes in the history.</summary>
internal abstract record Verdict
{
    /// <summary>Redis does the same in some serial order.</summary>
    public sealed record Same : Verdict;

    /// <summary>The search exceeded its bound.</summary>
    public sealed record Undecided : Verdict;

    /// <summary>The history is wrong in whichever order its operations took effect.</summary>
    public sealed record Wrong(string Reason) : Verdict;

    /// <summary>No serial order fits.</summary>
    /// <param name="Longest">The longest beginning of an order that was found to fit.</param>
    /// <param name="Mismatches">The operations that could follow it, but don't fit.</param>
    public sealed record NoOrder(int[] Longest, Mismatch[] Mismatches) : Verdict;
}

/// <summary>What Redis does with an operation that doesn't fit.</summary>
/// <param name="Operation">The operation.</param>
/// <param name="Reply">Redis's reply.</param>
/// <param name="Messages">The messages that Redis publishes.</param>
/// <param name="Overtaken">An operation whose messages would have arrived in another order relative to those.</param>
internal sealed record Mismatch(int Operation, Reply Reply, string[] Messages, int? Overtaken);
