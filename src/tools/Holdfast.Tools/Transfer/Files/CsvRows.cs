using System.Globalization;
using CsvHelper;
using CsvHelper.Configuration;
using Holdfast.Transfer.Input;

namespace Holdfast.Transfer.Files;

/// <summary>A row of a CSV text.</summary>
/// <param name="Fields">What it has, without the quotes around.</param>
/// <param name="Line">The line that it begins on, from 1.</param>
internal readonly record struct CsvRow(string[] Fields, long Line)
{
    /// <summary>How many fields have more than blanks.</summary>
    public int Filled => Fields.Count(text => !string.IsNullOrWhiteSpace(text));
}

/// <summary>Reads rows as they come. A quote that begins a field is one around it; another is text. Not thread-safe.</summary>
internal sealed class CsvRows : IDisposable
{
    /// <summary>The longest value in base64, and some; a field that isn't closed is not read to the end of the file.</summary>
    private const int MaxFieldCharacters = 128 * 1024 * 1024;

    private readonly CsvParser _parser;
    private long _lastLine;

    /// <param name="text">The text, which stays open.</param>
    /// <param name="separator">What parts the fields.</param>
    /// <param name="isSpaced">Whether blanks around fields belong to none.</param>
    public CsvRows(TextReader text, char separator, bool isSpaced)
    {
        var configuration = new CsvConfiguration(CultureInfo.InvariantCulture)
        {
            Delimiter = separator.ToString(),
            TrimOptions = isSpaced ? TrimOptions.Trim : TrimOptions.None,
            MaxFieldSize = MaxFieldCharacters,
            BadDataFound = bad => RefuseOpenQuote(bad.Field),
        };
        _parser = new CsvParser(text, configuration, leaveOpen: true);
    }

    /// <summary>The next row that is no empty line; null at the end.</summary>
    /// <exception cref="BadLineException">A quote is not closed.</exception>
    public async ValueTask<CsvRow?> ReadAsync()
    {
        try
        {
            if (!await _parser.ReadAsync())
            {
                return null;
            }
        }
        catch (MaxFieldSizeException)
        {
            throw OpenQuote();
        }

        string[] fields = _parser.Record!;
        var row = new CsvRow(fields, _parser.RawRow - fields.Sum(LineEnds));
        _lastLine = _parser.RawRow;
        return row;
    }

    public void Dispose() => _parser.Dispose();

    private void RefuseOpenQuote(string field)
    {
        if (field.TrimStart().StartsWith('"'))
        {
            throw OpenQuote();
        }
    }

    private BadLineException OpenQuote() => new(
        _lastLine + 1, "a quoted field is not closed; inside a quoted field, write a quote as two quotes");

    private static int LineEnds(string field) =>
        field.AsSpan().Count('\n') + field.AsSpan().Count('\r') - field.AsSpan().Count("\r\n");
}
