using System.Text;
using Holdfast.Api;

namespace Holdfast.Keyspace;

/// <summary>
/// LCS key1 key2 [LEN] [IDX] [MINMATCHLEN length] [WITHMATCHLEN]: the longest subsequence that two values have in common. Of several that are
/// equally long, and of how ranges are told, it gives what Redis does.
/// </summary>
internal static class CommonSubsequence
{
    /// <summary>The most pairs of bytes. Redis needs four bytes for each, and allows 512 MiB.</summary>
    private const long MaxPairs = 128 << 20;

    /// <summary>The same below level 18.</summary>
    private const long MaxSmallPairs = 16 << 20;

    public static FunctionImplementation[] All { get; } =
    [
        new(Function.Lcs, Lcs) { FirstString = 0 },
    ];

    private static ApplyStatus Lcs(ref CallContext call)
    {
        ReadOnlySpan<byte> first = call.Get(call.NextKey(), out _);
        if (call.KeysLeft == 0)
        {
            return call.RefuseSyntax();
        }

        ReadOnlySpan<byte> second = call.Get(call.NextKey(), out _);
        ApplyStatus status = Options.TryRead(ref call, out Options options);
        if (status != ApplyStatus.Applied)
        {
            return status;
        }

        if (options.GivesLength && options.GivesRanges)
        {
            return call.Refuse("If you want both the length and indexes, please just use IDX."u8);
        }

        long pairs = (long)first.Length * second.Length;
        if (pairs > (call.Rules.HasHigherLimits ? MaxPairs : MaxSmallPairs))
        {
            return call.Refuse(StoredErrors.LcsTooLong);
        }

        long tableBytes = SubsequenceTable.BytesFor(first.Length, second.Length);
        if (tableBytes > call.MaxWorkMemoryBytes)
        {
            return call.Refuse(StoredErrors.WorkMemoryExceeded);
        }

        // The table takes a few tens of milliseconds at most. The call pauses before, so that waiting calls hold no tables.
        call.CountWork(pairs);
        call.Meter.Add(tableBytes / sizeof(ulong));
        var table = new SubsequenceTable(first, second);
        if (options.GivesLength)
        {
            call.Result.Integer(table.Length);
        }
        else
        {
            Walk(first, second, table, options, call);
        }

        return ApplyStatus.Applied;
    }

    private static void Walk(
        ReadOnlySpan<byte> first, ReadOnlySpan<byte> second, SubsequenceTable table, in Options options, in CallContext call)
    {
        int length = table.Length;
        byte[] common = new byte[length];
        List<Range> ranges = [];
        int left = length;
        Range range = default;
        int i = first.Length;
        int j = second.Length;
        while (i > 0 && j > 0)
        {
            if (first[i - 1] == second[j - 1])
            {
                common[--left] = first[--i];
                range = new Range(i, --j, range.Length + 1);
                continue;
            }

            // Only a string of megabytes makes this walk long.
            call.Meter.Add(1);
            Add(ranges, range, options);
            range = default;
            if (table.GrowsWithSecond(i - 1, j - 1))
            {
                i--;
            }
            else
            {
                j--;
            }
        }

        Add(ranges, range, options);
        if (options.GivesRanges)
        {
            Write(ranges, length, options, call.Result);
        }
        else
        {
            call.Result.Bytes(common);
        }
    }

    private static void Add(List<Range> ranges, Range range, in Options options)
    {
        if (range.Length > 0 && range.Length >= options.MinLength)
        {
            ranges.Add(range);
        }
    }

    private static void Write(List<Range> ranges, int length, in Options options, ResultWriter result)
    {
        result.Map(2);
        result.Bytes("matches"u8);
        result.Array(ranges.Count);
        foreach (Range range in ranges)
        {
            result.Array(options.GivesLengths ? 3 : 2);
            WriteEnds(range.First, range.Length, result);
            WriteEnds(range.Second, range.Length, result);
            if (options.GivesLengths)
            {
                result.Integer(range.Length);
            }
        }

        result.Bytes("len"u8);
        result.Integer(length);
    }

    private static void WriteEnds(int start, int length, ResultWriter result)
    {
        result.Array(2);
        result.Integer(start);
        result.Integer(start + length - 1);
    }

    /// <summary>Bytes that are alike one after another in both strings.</summary>
    private readonly record struct Range(int First, int Second, int Length);

    private readonly record struct Options(bool GivesLength, bool GivesRanges, bool GivesLengths, long MinLength)
    {
        public static ApplyStatus TryRead(ref CallContext call, out Options options)
        {
            options = default;
            while (call.ArgumentsLeft > 0)
            {
                ReadOnlySpan<byte> option = call.Next();
                if (Ascii.EqualsIgnoreCase(option, "idx"u8))
                {
                    options = options with { GivesRanges = true };
                }
                else if (Ascii.EqualsIgnoreCase(option, "len"u8))
                {
                    options = options with { GivesLength = true };
                }
                else if (Ascii.EqualsIgnoreCase(option, "withmatchlen"u8))
                {
                    options = options with { GivesLengths = true };
                }
                else if (!Ascii.EqualsIgnoreCase(option, "minmatchlen"u8) || call.ArgumentsLeft == 0)
                {
                    return call.RefuseSyntax();
                }
                else if (!DecimalInteger.TryParse(call.Next(), out long length))
                {
                    return ApplyStatus.NotAnInteger;
                }
                else
                {
                    options = options with { MinLength = Math.Max(length, 0) };
                }
            }

            return ApplyStatus.Applied;
        }
    }
}
