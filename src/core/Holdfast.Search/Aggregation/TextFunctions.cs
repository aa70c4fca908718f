using System.Text;
using System.Text.Unicode;

namespace Holdfast.Search.Aggregation;

/// <summary>The string functions of expressions. Positions count bytes.</summary>
internal static class TextFunctions
{
    private const int MaxBytes = 16 << 20;

    public static Cell ChangeCase(Cell cell, bool toUpper, AggregateRun run)
    {
        ReadOnlySpan<byte> bytes = cell.Text;
        run.Allocate(5L * bytes.Length);
        if (cell.Kind != CellKind.Text || !Utf8.IsValid(bytes))
        {
            return cell.Kind == CellKind.Text ? cell : Cell.Null;
        }

        string text = Encoding.UTF8.GetString(bytes);
        return Cell.OfText(Encoding.UTF8.GetBytes(toUpper ? text.ToUpperInvariant() : text.ToLowerInvariant()));
    }

    public static Cell CountOccurrences(Cell[] cells, AggregateRun run)
    {
        ReadOnlySpan<byte> text = cells[0].Text;
        ReadOnlySpan<byte> part = cells[1].Text;
        run.Work((long)text.Length * part.Length / 16);
        int count = 0;
        for (; !part.IsEmpty && text.IndexOf(part) is >= 0 and int at; count++)
        {
            run.Work(0);
            text = text[(at + 1)..];
        }

        return Cell.Of(part.IsEmpty ? text.Length + 1 : count);
    }

    public static Cell Substring(Cell[] cells, AggregateRun run)
    {
        ReadOnlySpan<byte> text = cells[0].Text;
        (int offset, int count) = ((int)BinaryOperator.ToNumber(cells[1])!, (int)BinaryOperator.ToNumber(cells[2])!);

        // As in Redis, an offset before the start gives nothing.
        int start = offset < 0 ? text.Length + offset : offset;
        text = start < 0 || start > text.Length ? default : text[start..];
        return Copy(text[..Math.Clamp(count < 0 ? text.Length + count : count, 0, text.Length)], run);
    }

    public static Cell Format(Cell[] cells, AggregateRun run)
    {
        var output = new ByteBuffer();
        ReadOnlySpan<byte> rest = cells[0].Text;
        int next = 1;
        while (rest.IndexOf((byte)'%') is >= 0 and int at)
        {
            Append(output, rest[..at], run);
            if (rest[at..].StartsWith("%%"u8))
            {
                Append(output, "%"u8, run);
            }
            else if (rest[at..].StartsWith("%s"u8))
            {
                Cell cell = next < cells.Length ? cells[next++] : throw new SearchException("Not enough arguments for format");
                Append(output, cell.HasValue ? cell.Text : "(null)"u8, run);
            }
            else
            {
                throw new SearchException("Unknown format specifier passed");
            }

            rest = rest[(at + 2)..];
        }

        Append(output, rest, run);
        return Copy(output.Written, run);
    }

    public static Cell Split(Cell[] cells, AggregateRun run)
    {
        ReadOnlySpan<byte> text = cells[0].Text;
        ReadOnlySpan<byte> separators = cells.Length > 1 ? cells[1].Text : ","u8;
        ReadOnlySpan<byte> padding = cells.Length > 2 ? cells[2].Text : " "u8;
        run.Work((long)text.Length * (separators.Length + padding.Length));
        List<Cell> items = [];
        foreach (Range range in text.SplitAny(separators))
        {
            run.Allocate(2 * Cell.OverheadBytes);
            if (text[range].Trim(padding) is { IsEmpty: false } item)
            {
                items.Add(Copy(item, run));
            }
        }

        return Cell.OfList([.. items]);
    }

    private static void Append(ByteBuffer output, ReadOnlySpan<byte> text, AggregateRun run)
    {
        run.Allocate(2L * text.Length);
        output.Add(text.Length <= MaxBytes - output.Length
            ? text
            : throw SearchException.OverLimit("a computed string", MaxBytes, "bytes"));
    }

    /// <summary>A slice would keep a longer string alive without being counted for it.</summary>
    private static Cell Copy(ReadOnlySpan<byte> text, AggregateRun run)
    {
        run.Allocate(text.Length);
        return Cell.OfText(text.ToArray());
    }
}
