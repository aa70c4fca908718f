using System.Text;

namespace Holdfast.Search.Aggregation;

/// <summary>Reads a time as C's <c>strptime</c> does.</summary>
internal sealed class TimeParser(ArraySegment<byte> text)
{
    private static readonly string[] Months = [.. TimeFormat.Names.MonthNames[..12], .. TimeFormat.Names.AbbreviatedMonthNames[..12]];
    private static readonly string[] Days = [.. TimeFormat.Names.DayNames, .. TimeFormat.Names.AbbreviatedDayNames];

    private ArraySegment<byte> _rest = text;
    private long _year = 1900;
    private long _month = 1;
    private long _day = 1;
    private long _hour;
    private long _seconds;
    private long? _timestamp;
    private long? _halfDay;
    private bool _hasFailed;

    public static Cell Parse(Cell[] cells, AggregateRun run) =>
        Cell.Of(new TimeParser(cells[0].Text).Read(TimeFormat.Expand(cells[1].Text, run)));

    private long? Read(string format)
    {
        for (int i = 0; i < format.Length && !_hasFailed; i++)
        {
            if (format[i] == '%' && format[++i] != '%')
            {
                ReadPart(format[i]);
            }
            else if (format[i] is ' ' or '\t' or '\n')
            {
                SkipSpaces();
            }
            else
            {
                _hasFailed = !TryTake(format[i]);
            }
        }

        long hours = ((_day - 1) * 24) + (((_hour % 12) + (_halfDay * 12)) ?? _hour);
        return _hasFailed ? null
            : _timestamp ?? (new DateTimeOffset((int)_year, (int)_month, 1, 0, 0, 0, TimeSpan.Zero).ToUnixTimeSeconds()
                + (hours * 3600) + _seconds);
    }

    private void ReadPart(char directive) => _ = directive switch
    {
        'Y' => _year = TakeNumber(1, 9999),
        'y' => _year = 1969 + ((TakeNumber(0, 99) + 31) % 100),
        'm' => _month = TakeNumber(1, 12),
        'b' or 'B' => _month = (TakeName(Months) % 12) + 1,
        'd' or 'e' => _day = TakeNumber(1, 31),
        'j' => _day = TakeNumber(1, 366),
        'H' => _hour = TakeNumber(0, 23),
        'I' => _hour = TakeNumber(1, 12) % 12,
        'p' => _halfDay = TakeName("AM", "PM"),
        'M' => _seconds += TakeNumber(0, 59) * 60,
        'S' => _seconds += TakeNumber(0, 61),
        's' => _timestamp = TakeNumber(0, 999_999_999_999),
        'z' => _seconds -= TryTake('Z') ? 0 : TakeOffset(),
        'Z' => TakeName("UTC", "GMT", "Z"),
        'a' or 'A' => TakeName(Days),
        _ => throw SearchException.Unsupported($"%{directive} in parsetime"),
    };

    private long TakeOffset()
    {
        (int sign, long hours) = (TakeName("+", "-") == 0 ? 1 : -1, TakeNumber(0, 23));
        bool hasMinutes = TryTake(':') || _rest is [>= (byte)'0' and <= (byte)'9', ..];
        return sign * 60 * ((hours * 60) + (hasMinutes ? TakeNumber(0, 59) : 0));
    }

    private long TakeNumber(long min, long max)
    {
        SkipSpaces();
        long? number = null;
        for (long room = max; room > 0 && _rest is [>= (byte)'0' and <= (byte)'9', ..]; room /= 10)
        {
            (number, _rest) = (((number ?? 0) * 10) + _rest[0] - '0', _rest[1..]);
        }

        _hasFailed |= number is null || number < min || number > max;
        return number ?? 0;
    }

    private int TakeName(params string[] names)
    {
        int index = Array.FindIndex(
            names, name => name.Length <= _rest.Count && Ascii.EqualsIgnoreCase(_rest.AsSpan(0, name.Length), name));
        _hasFailed |= index < 0;
        _rest = index < 0 ? _rest : _rest[names[index].Length..];
        return index;
    }

    private bool TryTake(char expected)
    {
        bool isNext = _rest.Count > 0 && _rest[0] == expected;
        _rest = isNext ? _rest[1..] : _rest;
        return isNext;
    }

    private void SkipSpaces() => _rest = _rest[^_rest.AsSpan().TrimStart(" \t\r\n"u8).Length..];
}
