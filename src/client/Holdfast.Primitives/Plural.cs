using System.Globalization;

namespace Holdfast.Primitives;

/// <summary>Formats a count with the matching form of its noun. The plural defaults to the singular with an "s".</summary>
public static class Plural
{
    /// <summary>Returns "1 key" or "2500 keys".</summary>
    public static string Of(long count, string one, string? many = null) =>
        string.Create(CultureInfo.InvariantCulture, $"{count} {Noun(count, one, many)}");

    /// <summary>Returns "1 key" or "2,500 keys".</summary>
    public static string Grouped(long count, string one, string? many = null) =>
        string.Create(CultureInfo.InvariantCulture, $"{count:N0} {Noun(count, one, many)}");

    private static string Noun(long count, string one, string? many) => count == 1 ? one : many ?? one + "s";
}
