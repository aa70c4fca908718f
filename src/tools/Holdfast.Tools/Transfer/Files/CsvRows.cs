using CsvHelper;
using Holdfast.Transfer.Input;

namespace Holdfast.Transfer.Files;

/// <summary>A row of a CSV text.</summary>
/// <param name="Fields">Its fields, without their enclosing quotes.</param>
/// <param name="Line">The line that it begins on, from 1.</param>
internal readonly record struct CsvRow(string[] Fields, long Line)
{
    /// <summary>How many fields have more than blanks.</summary>
    public int Filled => Fields.Count(text => !string.IsNullOrWhiteSpace(text));
}

/// <summary>Reads rows as they arrive. A quote at the start of a field encloses it; any other is text. Not thread-safe.</summary>
internal sealed class CsvRows : IDisposable
{
    /// <summary>Fits the longest value in base64, and keeps an unclosed field from being read to the end of the file.</summary>
    private const int MaxRowBytes = 128 * 1024 * 1024;

    private readonly CsvReader _reader;
    private readonly bool _isSpaced;
    private string? _malformedRow;

    /// <param name="utf8">The text, which must be valid UTF-8.</param>
    /// <param name="separator">The character between fields.</param>
    /// <param name="isSpaced">Whether spaces around fields are removed.</param>
    public CsvRows(Stream utf8, char separator, bool isSpaced)
    {
        _isSpaced = isSpaced;
        var options = new CsvReaderOptions
        {
            HasHeader = false,
            DetectSeparatorHint = false,
            TrimWhitespace = isSpaced,
            WhitespaceCharacters = " ",
            MaxRecordSize = MaxRowBytes,
            TrackLineNumbers = true,
            OnMalformedRecord = row => _malformedRow = row.RawRecord,
        };
        _reader = char.IsAscii(separator)
            ? CsvReader.Create(utf8, options with { Separator = separator })
            : CsvReader.Create(new CsvSeparatorStream(utf8, separator.ToString()), options);
    }

    /// <summary>The next row that is not an empty line; null at the end.</summary>
    /// <exception cref="BadLineException">A quote is not closed, or a row is too long.</exception>
    public async ValueTask<CsvRow?> ReadAsync()
    {
        _malformedRow = null;
        try
        {
            if (!await _reader.ReadAsync())
            {
                return null;
            }
        }
        catch (CsvFormatException failure)
        {
            // A row above the size limit comes with its line; an error of the separator stream doesn't.
            throw failure.LineNumber > 0 ? OpenQuote(failure.LineNumber) : new BadLineException(_reader.LineNumber + 1, failure.Message);
        }

        var row = new CsvRow(_reader.Current.ToArray(), _reader.LineNumber);
        return _malformedRow is null || AreQuotesClosed(_malformedRow, row.Fields) ? row : throw OpenQuote(row.Line);
    }

    public void Dispose() => _reader.Dispose();

    private static BadLineException OpenQuote(long line) =>
        new(line, "a quoted field is not closed; inside a quoted field, write a quote as two quotes");

    // CsvHelper reports only a row's first problem, so the harmless quote of 5" would hide an unclosed field after it.
    private bool AreQuotesClosed(ReadOnlySpan<char> rest, string[] fields)
    {
        foreach (string field in fields)
        {
            rest = _isSpaced ? rest.TrimStart(' ') : rest;
            bool isQuoted = rest.StartsWith('"') || field.AsSpan().TrimStart().StartsWith('"');
            string written = isQuoted ? $"\"{field.Replace("\"", "\"\"", StringComparison.Ordinal)}\"" : field;
            if (!rest.StartsWith(written, StringComparison.Ordinal))
            {
                return false;
            }

            rest = rest[written.Length..];
            rest = rest[(rest.IndexOf(_reader.Separator) + 1)..];
        }

        return true;
    }
}
