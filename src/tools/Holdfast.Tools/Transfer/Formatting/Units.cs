using System.Globalization;
using System.Text.RegularExpressions;

namespace Holdfast.Transfer.Formatting;

/// <summary>Formats and parses sizes and durations as people write them.</summary>
internal static partial class Units
{
    private const long MaxTimeToLiveMs = 36_500L * 86_400_000;

    /// <summary>Formats a byte count in the largest binary unit that fits.</summary>
    public static string Size(long bytes)
    {
        string[] units = ["B", "KiB", "MiB", "GiB", "TiB"];
        double size = bytes;
        int unit = 0;
        while (size >= 1024 && unit < units.Length - 1)
        {
            size /= 1024;
            unit++;
        }

        return size.ToString(unit == 0 ? "0" : "0.0", CultureInfo.InvariantCulture) + " " + units[unit];
    }

    /// <summary>Formats a duration, rounded to its largest unit.</summary>
    public static string Duration(TimeSpan time, bool roundsUp = false)
    {
        (double count, string unit) = time switch
        {
            { TotalDays: >= 2 } => (time.TotalDays, "days"),
            { TotalHours: >= 2 } => (time.TotalHours, "hours"),
            { TotalMinutes: >= 2 } => (time.TotalMinutes, "minutes"),
            _ => (time.TotalSeconds, "s"),
        };
        return string.Create(CultureInfo.InvariantCulture, $"{(roundsUp ? Math.Ceiling(count) : count):0} {unit}");
    }

    /// <summary>Parses a duration of up to 100 years.</summary>
    public static bool TryParseTimeToLive(string text, out TimeSpan value) => TryParseDuration(text, MaxTimeToLiveMs, out value);

    /// <summary>Parses a positive integer followed by ms, s, m, h or d.</summary>
    public static bool TryParseDuration(string text, long maxMs, out TimeSpan value)
    {
        value = TimeSpan.Zero;
        Match match = DurationForm().Match(text);
        if (!match.Success || !long.TryParse(match.Groups["n"].ValueSpan, CultureInfo.InvariantCulture, out long number) || number == 0)
        {
            return false;
        }

        long unitMs = match.Groups["u"].ValueSpan switch
        {
            "ms" => 1,
            "s" => 1000,
            "m" => 60_000,
            "h" => 3_600_000,
            _ => 86_400_000,
        };

        bool fits = number <= maxMs / unitMs;
        value = fits ? TimeSpan.FromMilliseconds(number * unitMs) : TimeSpan.Zero;
        return fits;
    }

    [GeneratedRegex("^(?<n>[0-9]+)(?<u>ms|s|m|h|d)$", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 1000)]
    private static partial Regex DurationForm();
}
