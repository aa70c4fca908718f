namespace Holdfast.Transfer.Migrate.Comparing;

/// <summary>How many keys a database has on each side.</summary>
/// <param name="Database">Its number.</param>
/// <param name="There">At the old server.</param>
/// <param name="Here">In the cluster.</param>
/// <param name="Differs">Whether that is more than keys that come, go and expire explain.</param>
internal sealed record DatabaseCount(int Database, long There, long Here, bool Differs);

/// <summary>The result of comparing two servers.</summary>
internal sealed record ComparisonResult
{
    /// <summary>The databases.</summary>
    public required IReadOnlyList<DatabaseCount> Counts { get; init; }

    /// <summary>How many keys of the old server were compared.</summary>
    public required long Compared { get; init; }

    /// <summary>Whether it went on to its end, and was not stopped by too many keys that differ.</summary>
    public required bool Ended { get; init; }

    /// <summary>The keys that differ.</summary>
    public required IReadOnlyList<Difference> Differences { get; init; }

    /// <summary>How many were written whenever they were looked at, so that nobody can say.</summary>
    public required int Written { get; init; }

    /// <summary>Whether nothing differs.</summary>
    public bool Same => Differences.Count == 0 && !Counts.Any(count => count.Differs);
}
