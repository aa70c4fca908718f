using System.Globalization;
using System.Text;

namespace Holdfast.Search.Aggregation;

/// <summary>The formats of C's <c>strftime</c>, in UTC and English.</summary>
internal static class TimeFormat
{
    private const int MaxFormatBytes = 1024;

    public static DateTimeFormatInfo Names => DateTimeFormatInfo.InvariantInfo;

    /// <summary>Null outside the years 2 to 9998, which leaves room to compute weeks.</summary>
    public static DateTimeOffset? ToTime(Cell cell) =>
        cell.Number is >= -62_104_060_800 and < 253_370_764_800 and double seconds
            ? DateTimeOffset.FromUnixTimeSeconds((long)Math.Floor(seconds))
            : null;

    public static Cell Format(Cell[] cells, AggregateRun run)
    {
        if (ToTime(cells[0]) is not { } time)
        {
            return Cell.Null;
        }

        string format = Expand(cells.Length > 1 ? cells[1].Text : "%FT%TZ"u8, run);
        var output = new StringBuilder();
        for (int i = 0; i < format.Length; i++)
        {
            _ = format[i] == '%' ? output.Append(FormatPart(format[++i], time)) : output.Append(format[i]);
        }

        run.Allocate(output.Length);
        return Cell.OfText(Encoding.Latin1.GetBytes(output.ToString()));
    }

    /// <summary>Replaces shorthands such as <c>%F</c>. In the result, a character follows every directive's <c>%</c>.</summary>
    public static string Expand(ReadOnlySpan<byte> format, AggregateRun run)
    {
        if (format.Length > MaxFormatBytes)
        {
            throw SearchException.OverLimit("a time format", MaxFormatBytes, "bytes");
        }

        var output = new StringBuilder();
        for (int i = 0; i < format.Length; i++)
        {
            _ = format[i] == '%' ? output.Append(Expand(++i < format.Length ? (char)format[i] : '%')) : output.Append((char)format[i]);
        }

        run.Work(output.Length * 16L);
        return output.ToString();
    }

    private static string Expand(char directive) => directive switch
    {
        'F' => "%Y-%m-%d",
        'T' or 'X' => "%H:%M:%S",
        'D' or 'x' => "%m/%d/%y",
        'R' => "%H:%M",
        'r' => "%I:%M:%S %p",
        'c' => "%a %b %e %H:%M:%S %Y",
        'h' => "%b",
        'n' => "\n",
        't' => "\t",
        _ => $"%{directive}",
    };

    private static string FormatPart(char directive, DateTimeOffset time) => directive switch
    {
        'Y' => Pad(time.Year, 1),
        'C' => Pad(time.Year / 100),
        'y' => Pad(time.Year % 100),
        'm' => Pad(time.Month),
        'd' => Pad(time.Day),
        'e' => Pad(time.Day, 1).PadLeft(2),
        'j' => Pad(time.DayOfYear, 3),
        'H' => Pad(time.Hour),
        'I' => Pad(((time.Hour + 11) % 12) + 1),
        'M' => Pad(time.Minute),
        'S' => Pad(time.Second),
        's' => Pad(time.ToUnixTimeSeconds(), 1),
        'p' => time.Hour < 12 ? "AM" : "PM",
        'a' => Names.GetAbbreviatedDayName(time.DayOfWeek),
        'A' => Names.GetDayName(time.DayOfWeek),
        'b' => Names.GetAbbreviatedMonthName(time.Month),
        'B' => Names.GetMonthName(time.Month),
        'w' => Pad((int)time.DayOfWeek, 1),
        'u' => Pad(DaysSinceMonday(time) + 1, 1),
        'U' => Pad((time.DayOfYear + 6 - (int)time.DayOfWeek) / 7),
        'W' => Pad((time.DayOfYear + 6 - DaysSinceMonday(time)) / 7),
        'V' => Pad((Thursday(time).DayOfYear + 6) / 7),
        'G' => Pad(Thursday(time).Year, 1),
        'z' => "+0000",
        'Z' => "GMT",
        '%' => "%",
        _ => throw SearchException.Unsupported($"%{directive} in timefmt"),
    };

    private static int DaysSinceMonday(DateTimeOffset time) => ((int)time.DayOfWeek + 6) % 7;

    private static DateTimeOffset Thursday(DateTimeOffset time) => time.AddDays(3 - DaysSinceMonday(time));

    private static string Pad(long number, int digits = 2) => number.ToString(CultureInfo.InvariantCulture).PadLeft(digits, '0');
}
