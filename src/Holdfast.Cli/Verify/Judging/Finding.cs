using Holdfast.Verify;

namespace Holdfast.Cli.Verify.Judging;

/// <summary>A rule that was broken.</summary>
/// <param name="Round">The round whose history shows it; null where it is of no history.</param>
/// <param name="Rule">The rule.</param>
/// <param name="Broken">How, for a person: the part of the history that shows it.</param>
internal sealed record Finding(int? Round, string Rule, string Broken)
{
    /// <summary>The rule that a cluster recovers.</summary>
    public const string Liveness = "liveness";

    /// <summary>The rule that replicas of a partition hold the same.</summary>
    public const string EqualReplicas = "equal replicas";

    /// <summary>All that was done in the round.</summary>
    public IReadOnlyList<ClientOperation> History { get; init; } = [];

    /// <summary>The commands of its pipelines.</summary>
    public IReadOnlyList<PipelineCommand> Pipelined { get; init; } = [];

    /// <summary>What that means to users.</summary>
    public string Meaning => Rule switch
    {
        nameof(RevisionOrder) => "a key went back to what it was before",
        nameof(ListOrder) => "a write is missing, took effect twice, or was told out of order",
        nameof(CounterOrder) => "an increment is missing or counted twice",
        nameof(BankOrder) => "a batch was seen or carried out in part",
        nameof(SerialOrder) => "operations on several keys have no common order",
        nameof(WatchCompleteness) => "a watch missed a change, or was told what never was",
        nameof(TransactionNames) => "a watch was told wrongly which changes belong together",
        nameof(PipelineOrder) => "a connection's commands did not take effect once each, in the order sent",
        Liveness => "the cluster does not work, though nothing is wrong any more",
        EqualReplicas => "replicas hold different data",
        _ => "no order explains what clients were told of a key",
    };

    /// <summary>Whether it may be gone once nothing is wrong with the cluster.</summary>
    public bool MayPass => Rule is Liveness or nameof(WatchCompleteness);
}
