namespace Holdfast.Keyspace;

/// <summary>The AGGREGATE option of a union or intersection.</summary>
internal enum Aggregate : byte
{
    Sum,
    Lowest,
    Highest,

    /// <summary>The sum of the weights; scores are ignored.</summary>
    Count,
}

/// <summary>How a union or intersection combines the scores of a member.</summary>
/// <param name="Aggregate">The option.</param>
/// <param name="IsLegacy">See <see cref="ReplayRules.HasLegacyFloats"/>.</param>
internal readonly record struct ScoreRule(Aggregate Aggregate, bool IsLegacy)
{
    /// <summary>Applies a weight. Infinity times zero is zero.</summary>
    public double Weigh(double score, double weight) => Aggregate == Aggregate.Count ? weight : ZeroIfNaN(score * weight);

    /// <summary>Combines a weighted score with the earlier ones. Of 0 and -0, MIN and MAX keep the earlier.</summary>
    public double Add(double total, double score) => Aggregate switch
    {
        Aggregate.Lowest => IsLegacy ? Math.Min(total, score) : score < total ? score : total,
        Aggregate.Highest => IsLegacy ? Math.Max(total, score) : score > total ? score : total,
        _ => ZeroIfNaN(total + score),
    };

    /// <summary>Adds a further source of an intersection. Here, infinity times zero resets a sum, and MIN and MAX ignore it.</summary>
    public double Intersect(double total, double score, double weight) =>
        Add(total, IsLegacy || Aggregate == Aggregate.Count ? Weigh(score, weight) : score * weight);

    private static double ZeroIfNaN(double score) => double.IsNaN(score) ? 0 : score;
}
