using System.Text.Json.Serialization;
using Holdfast.Transfer.Formatting;

namespace Holdfast.Transfer.Migrate.Comparing;

/// <summary>A key that differs, for a reader.</summary>
internal sealed record ReportedDifference(int Database, string Key, DifferenceKind Kind, string How);

/// <summary>The result of a comparison as it is printed, with a limited list of the keys that differ.</summary>
internal sealed record ComparisonReport
{
    /// <summary>Whether nothing differs.</summary>
    public required bool Same { get; init; }

    /// <summary>Whether all was compared that was to be.</summary>
    public required bool Ended { get; init; }

    /// <summary>How many keys of the old server were compared.</summary>
    public required long Compared { get; init; }

    /// <summary>How many keys differ.</summary>
    public required int Different { get; init; }

    /// <summary>How many were written whenever they were looked at, so that nobody can say.</summary>
    public required int Written { get; init; }

    /// <summary>The databases.</summary>
    public required IReadOnlyList<DatabaseCount> Counts { get; init; }

    /// <summary>Some of the keys that differ.</summary>
    public required IReadOnlyList<ReportedDifference> Differences { get; init; }

    /// <summary>The differences in other items than keys.</summary>
    public required IReadOnlyList<InventoryDifference> Others { get; init; }

    public static ComparisonReport Of(ComparisonResult found, IReadOnlyList<InventoryDifference> others, uint limit) => new()
    {
        Same = found.Same && others.Count == 0,
        Others = others,
        Ended = found.Ended,
        Compared = found.Compared,
        Different = found.Differences.Count,
        Written = found.Written,
        Counts = found.Counts,
        Differences =
        [
            .. found.Differences.Take((int)Math.Min(limit, int.MaxValue))
                .Select(one => new ReportedDifference(one.Database, PlainText.Of(one.Key), one.Kind, one.How)),
        ],
    };
}

/// <summary>A report in the manner of the HTTP API.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
[JsonSerializable(typeof(ComparisonReport))]
internal sealed partial class ComparisonJson : JsonSerializerContext;
