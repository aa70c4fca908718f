using System.Text;
using Holdfast.Transfer.Formatting;
using Holdfast.Transfer.Input;

namespace Holdfast.Transfer.Files;

/// <summary>A column of a CSV text: what it says of a record, and its name.</summary>
internal readonly record struct CsvColumn(RecordField Field, string Name)
{
    /// <summary>The name of a column that is meant to be left out.</summary>
    public const string SkipReport = "-";
}

/// <summary>How a CSV text is laid out, as its beginning tells.</summary>
/// <param name="Separator">What parts the fields.</param>
/// <param name="IsSpaced">Whether blanks around fields belong to none.</param>
/// <param name="Columns">The columns in their order.</param>
/// <param name="HeaderLine">The line of the header, above which no records are; 0 without one.</param>
internal sealed record CsvLayout(char Separator, bool IsSpaced, IReadOnlyList<CsvColumn> Columns, long HeaderLine)
{
    private const string SeparatorLine = "sep=";

    private static readonly char[] Separators = [',', ';', '\t', '|'];

    /// <summary>Finds the header that names a "key" and a "value".</summary>
    /// <exception cref="BadLineException">There is none, or it isn't clear; the message says what to do.</exception>
    public static async Task<CsvLayout> FindAsync(string head)
    {
        CsvRow? first = null;
        foreach (char separator in SeparatorsOf(head))
        {
            List<CsvRow> rows = await RowsAsync(head, separator);
            first = first is { Fields.Length: > 1 } ? first : rows.Find(row => row.Filled > 0);
            int index = rows.FindIndex(row => ColumnsOf(row.Fields) is not null);
            if (index < 0)
            {
                continue;
            }

            CsvRow header = rows[index];
            if (rows.FindIndex(0, index, row => row.Filled > 1) is >= 0 and var data)
            {
                throw new BadLineException(
                    rows[data].Line,
                    $"this line has several fields but comes before the header on line {header.Line}; remove it, or move it below the "
                    + $"header");
            }

            bool isSpaced = header.Fields.Length > 1 && header.Fields.Skip(1).All(field => field.StartsWith(' '));
            return new CsvLayout(separator, isSpaced, ColumnsOf(header.Fields)!, header.Line);
        }

        throw WithoutHeader(first);
    }

    /// <summary>Finds the separator of a text whose columns are known.</summary>
    /// <param name="head">The beginning of the text.</param>
    /// <param name="names">The names of the columns.</param>
    /// <param name="fromLine">The first line that counts.</param>
    /// <exception cref="BadLineException">It isn't clear; the message says what to do.</exception>
    public static async Task<CsvLayout> FindAsync(string head, IReadOnlyList<string> names, long fromLine)
    {
        var fitting = new List<char>();
        CsvRow seen = default;
        foreach (char separator in SeparatorsOf(head))
        {
            List<CsvRow> rows = await RowsAsync(head, separator);
            rows.RemoveAll(row => row.Filled == 0 || row.Fields[0].StartsWith(SeparatorLine, StringComparison.OrdinalIgnoreCase));
            seen = rows.Find(row => row.Line >= fromLine) is { Fields: not null } wanted ? wanted : rows.LastOrDefault();
            if (seen.Fields?.Length == names.Count)
            {
                fitting.Add(separator);
            }
        }

        CsvColumn[] columns = [.. names.Select(name => new CsvColumn(RecordFields.Of(name).Field, name))];
        return fitting.Count == 1
            ? new CsvLayout(fitting[0], IsSpaced: false, columns, HeaderLine: 0)
            : throw new BadLineException(seen.Line, fitting.Count == 0
                ? $"the line does not have the {names.Count} fields listed in --columns"
                : "the separator is ambiguous; add a first line that specifies it, such as sep=;");
    }

    private static char[] SeparatorsOf(string head)
    {
        string first = head.Split(['\r', '\n'], 2)[0];
        return first.StartsWith(SeparatorLine, StringComparison.OrdinalIgnoreCase) && first.Length == SeparatorLine.Length + 1
            && first[^1] is not ('"' or '\0')
            ? [first[^1]]
            : Separators;
    }

    /// <summary>The rows up to where the text can't be read with this separator.</summary>
    private static async Task<List<CsvRow>> RowsAsync(string head, char separator)
    {
        var found = new List<CsvRow>();
        using var rows = new CsvRows(new MemoryStream(Encoding.UTF8.GetBytes(head)), separator, isSpaced: false);
        try
        {
            while (await rows.ReadAsync() is { } row)
            {
                found.Add(row);
            }
        }
        catch (BadLineException)
        {
            // With the right separator, whoever reads the records is told.
        }

        return found;
    }

    /// <summary>The columns that a header names; null when it is none. Of two columns, the name of one is enough.</summary>
    private static CsvColumn[]? ColumnsOf(string[] fields)
    {
        CsvColumn[] columns = [.. fields.Select(field => new CsvColumn(RecordFields.Of(field.Trim()).Field, field.Trim()))];
        bool hasKey = columns.Any(column => column.Field == RecordField.Key);
        bool hasValue = columns.Any(column => column.Field == RecordField.Value);
        int other = Array.FindIndex(columns, column => column is { Field: RecordField.Unknown, Name.Length: > 0 });
        if (hasKey != hasValue && columns.Length == 2 && other >= 0)
        {
            columns[other] = columns[other] with { Field = hasKey ? RecordField.Value : RecordField.Key };
            return columns;
        }

        return hasKey && hasValue ? columns : null;
    }

    private static BadLineException WithoutHeader(CsvRow? first)
    {
        if (first is not { Fields.Length: > 1 } row)
        {
            return new BadLineException(first?.Line ?? 1,
                "the file is neither JSON nor CSV with a header such as key,value; for Redis commands, add --format redis");
        }

        string names = string.Join(", ", row.Fields.Take(5).Select(PlainText.Quoted));
        return new BadLineException(
            row.Line,
            $"expected columns named \"key\" and \"value\", but found {names}; name the columns with a flag such as --columns key,value, "
            + $"and add --from-line {row.Line + 1} if this line is a header");
    }
}
