using Holdfast.Verify;

namespace Holdfast.Workbench.Verify;

/// <summary>A broken rule that ends a verification.</summary>
/// <param name="Round">The round whose history shows it; null if no history does.</param>
/// <param name="Rule">The name of the rule.</param>
/// <param name="Details">The operations or events that show it.</param>
internal sealed record Violation(int? Round, string Rule, string Details)
{
    /// <summary>The rule that a cluster recovers.</summary>
    public const string Liveness = "liveness";

    /// <summary>The rule that replicas of a partition hold the same.</summary>
    public const string EqualReplicas = "equal replicas";

    /// <summary>The prefix of the round's keys.</summary>
    public string? KeyPrefix { get; init; }

    /// <summary>All that was done in the round.</summary>
    public IReadOnlyList<ClientOperation> History { get; init; } = [];

    /// <summary>The commands of its pipelines.</summary>
    public IReadOnlyList<PipelineCommand> Pipelined { get; init; } = [];

    /// <summary>What that means to users.</summary>
    public string Meaning => Rule switch
    {
        nameof(RevisionOrder) => "a key reverted to an earlier revision",
        nameof(ListOrder) => "a write is missing, took effect twice, or appeared out of order",
        nameof(CounterOrder) => "an increment is missing or counted twice",
        nameof(BankOrder) => "a batch was only partly applied or partly visible",
        nameof(SerialOrder) => "operations on several keys are not serializable",
        nameof(WatchCompleteness) => "a watch missed a change, or reported one that never happened",
        nameof(TransactionNames) => "a watch grouped changes into the wrong transactions",
        nameof(PipelineOrder) => "a connection's commands were lost, repeated or reordered",
        Liveness => "the cluster did not recover after the faults ended",
        EqualReplicas => "replicas hold different data",
        _ => "the operations on a key are not linearizable",
    };

    /// <summary>Whether it may be gone once nothing is wrong with the cluster.</summary>
    public bool MayBeTransient => Rule is Liveness or nameof(WatchCompleteness);

    /// <summary>Writes the round's operations to <c>history.txt</c>; false if there are none.</summary>
    public bool TrySaveHistory(string folder)
    {
        string[] lines = History.Count > 0
            ? [.. History.OrderBy(operation => operation.Invoked).Select(operation => operation.ToString())]
            : [.. Pipelined.Select(command => command.ToString())];
        if (lines.Length > 0)
        {
            File.WriteAllLines(Path.Combine(folder, "history.txt"), lines);
        }

        return lines.Length > 0;
    }
}
