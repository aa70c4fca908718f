using System.IO.Pipelines;
using System.Runtime.CompilerServices;
using System.Text;
using Holdfast.Primitives;
using Holdfast.Transfer.Input;

namespace Holdfast.Transfer.Files;

/// <summary>Reads one record from each row of a CSV file.</summary>
internal sealed class CsvRecordReader(CsvLayout layout, UnknownFields unknown)
{
    /// <exception cref="BadLineException">A row is no record.</exception>
    public async IAsyncEnumerable<KeyRecord> ReadAsync(PipeReader text, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using var rows = new CsvRows(new DecodedStream(text.AsStream(), StrictEncoding.Utf8), layout.Separator, layout.IsSpaced);
        while (await rows.ReadAsync() is { } row)
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (row.Line > layout.HeaderLine && row.Filled > 0)
            {
                yield return RecordOf(row);
            }
        }
    }

    private KeyRecord RecordOf(CsvRow row)
    {
        var record = new RawRecord(row.Line);
        for (int i = 0; i < row.Fields.Length; i++)
        {
            string field = row.Fields[i];
            CsvColumn column = i < layout.Columns.Count ? layout.Columns[i] : default;
            if (column.Field != RecordField.Unknown && !record.Has(column.Field))
            {
                record.Set(column.Field, Encoding.UTF8.GetBytes(field));
            }
            else if (field.Length > 0 && string.IsNullOrEmpty(column.Name))
            {
                throw new BadLineException(
                    row.Line, $"the line has more fields than there are columns; put values that contain '{layout.Separator}' in quotes");
            }
            else if (field.Length > 0 && column.Name != CsvColumn.SkipReport)
            {
                unknown.Add(column.Name);
            }
        }

        return record.ToRecord();
    }
}
