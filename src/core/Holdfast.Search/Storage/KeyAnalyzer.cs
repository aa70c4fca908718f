using System.Globalization;
using Holdfast.Json;

namespace Holdfast.Search;

/// <summary>Turns a hash or document into the row and the vectors that an index stores for it.</summary>
internal sealed class KeyAnalyzer(IndexDefinition definition, IIndexHost host, long maxBytes)
{
    // Keeps phrases from matching across two values of a field. As in Redis, they do match across fields.
    private const int PositionGap = 99;
    private const int MinStemmedBytes = 4;
    private const int NumberSteps = 6;

    private readonly TermList _terms = new(host, maxBytes);
    private readonly ByteBuffer _word = new();
    private readonly ByteBuffer _row = new();
    private Stemmer? _stemmer;
    private IndexField? _currentField;
    private int _position;
    private int _gapAfter;
    private long _textLength;

    /// <summary>Empty for an absent key.</summary>
    public ReadOnlySpan<byte> Row => _row.Written;

    /// <summary>The vectors of each vector field.</summary>
    public Dictionary<IndexField, ByteBuffer> Vectors { get; } =
        definition.Fields.Where(static field => field.Vector is not null).ToDictionary(static field => field, static _ => new ByteBuffer());

    /// <summary>Returns why the key can't be indexed, if it can't.</summary>
    public string? Analyze(long id, ushort slot, ReadOnlySpan<byte> key, ulong digest, IStoredValue? stored)
    {
        Clear();
        if (stored is null)
        {
            return null;
        }

        FormatException? error = TryAddFields(stored, skipped: null, out double score);
        if (error is not (null or InvalidValueException))
        {
            AddOtherFields(stored, _currentField);
        }

        if (stored.NextDeadlineMs is > 0 and var deadlineMs)
        {
            _terms.AddUncounted(Section.Deadline, 0, Numbers.ToSortable(deadlineMs, stackalloc byte[sizeof(double)]));
        }

        IndexRow.WriteHead(id, slot, key, digest, (float)score, error is null ? _textLength : -1, _row);
        _terms.MoveTo(_row);
        return error?.Message;
    }

    public void Clear()
    {
        (_position, _textLength) = (0, 0);
        _terms.Clear();
        _word.Clear();
        _row.Clear();
        foreach (ByteBuffer vectors in Vectors.Values)
        {
            vectors.Clear();
        }
    }

    private static InvalidValueException Invalid(IndexField field, ReadOnlySpan<byte> value) => new(field.Vector is { } format
        ? $"Invalid vector for field `{field.Name}`: expected {format.Dimensions} numbers ({format.Bytes} bytes)"
        : $"Invalid {field.Type.ToString().ToLowerInvariant()} value for field `{field.Name}`: '{SearchException.Quote(value)}'");

    private FormatException? TryAddFields(IStoredValue stored, IndexField? skipped, out double score)
    {
        try
        {
            score = AddFields(new FieldReader(stored, host, maxBytes), skipped);
            return null;
        }
        catch (FormatException error)
        {
            Clear();
            score = 0;
            return error;
        }
    }

    // Redis would index the key, so queries that may match it must fail. The terms of its other fields show which ones don't.
    private void AddOtherFields(IStoredValue stored, IndexField? overLimit)
    {
        FormatException? error = TryAddFields(stored, overLimit, out _);
        if (error is not InvalidValueException)
        {
            _terms.AddUncounted(Section.Unindexed, 0, error is null && overLimit is not null ? [overLimit.Number] : []);
        }
    }

    // Returns the key's score.
    private double AddFields(FieldReader reader, IndexField? skipped)
    {
        foreach (IndexField field in definition.Fields)
        {
            host.Meter(IndexLayout.LookupSteps / 2);
            (_currentField, _gapAfter) = (field, _position);
            if (field.Number != skipped?.Number && !field.Has(FieldOptions.NoIndex) && !TryAddField(field, ref reader)
                && field.Has(FieldOptions.IndexMissing))
            {
                _terms.Add(Section.Missing, field.Number, default);
            }
        }

        _currentField = null;
        return definition.ScoreField is { } source && reader.TryReadFirst(source, out ReadOnlySpan<byte> text)
            && Numbers.TryParse(text, out double score) && float.IsFinite((float)score)
                ? score
                : definition.Score;
    }

    private bool TryAddField(IndexField field, ref FieldReader reader)
    {
        if (field.Source.Path is not { } path)
        {
            bool exists = reader.Stored.TryGetField(field.Source.Identifier, out ReadOnlySpan<byte> value);
            if (exists)
            {
                AddValue(field, value);
            }

            return exists;
        }

        List<byte[]> matches = reader.Document.Select(path);
        foreach (byte[] match in matches)
        {
            AddJson(field, match, reader.Document, mayBeArray: true);
        }

        return matches.Count > 0;
    }

    private void AddJson(IndexField field, byte[] text, DocumentReader document, bool mayBeArray)
    {
        switch ((char)text[0], field.Type)
        {
            case ('n', _):
                break;
            case ('[', FieldType.Vector):
                AddValue(field, ParseVector(field, text.AsSpan(1..^1)));
                break;
            case ('[', _) when mayBeArray:
                foreach (byte[] element in document.ElementsOf(text))
                {
                    AddJson(field, element, document, mayBeArray: false);
                }

                break;
            case ('"', FieldType.Text or FieldType.Tag or FieldType.Geo) or ('t' or 'f', FieldType.Tag) or (not '"', FieldType.Numeric):
                AddValue(field, document.Unquote(text));
                break;
            default:
                throw Invalid(field, text);
        }
    }

    private ReadOnlySpan<byte> ParseVector(IndexField field, ReadOnlySpan<byte> list)
    {
        _word.Clear();
        foreach (Range element in list.Split((byte)','))
        {
            host.Meter(NumberSteps);
            if (_word.Length == field.Vector!.Bytes
                || !double.TryParse(list[element], NumberStyles.Float, CultureInfo.InvariantCulture, out double number)
                || !field.Vector.Type.TryWrite(number, _word.Extend(field.Vector.Type.Bytes)))
            {
                throw Invalid(field, list);
            }
        }

        return _word.Written;
    }

    private void AddValue(IndexField field, ReadOnlySpan<byte> value)
    {
        host.Meter(1 + (value.Length / IndexLayout.BytesPerStep));
        _terms.RequireRoom(value.Length);
        Span<byte> term = stackalloc byte[Location.Size];
        switch (field.Type)
        {
            case FieldType.Text when !value.IsEmpty:
                AddText(field, value);
                break;
            case FieldType.Tag when field.Separator is { } separator:
                foreach (Range tag in value.Split(separator))
                {
                    AddTag(field, value[tag].Trim(Tokenizer.WhiteSpace));
                }

                break;
            case FieldType.Tag or FieldType.Text:
                AddTag(field, value);
                break;
            case FieldType.Numeric when Numbers.TryParse(value, out double number):
                _terms.Add(Section.Value, field.Number, Numbers.ToSortable(number, term));
                break;
            case FieldType.Geo when Location.Parse(value) is { } location:
                _terms.Add(Section.Value, field.Number, location.Write(term));
                break;
            case FieldType.Vector when value.Length == field.Vector!.Bytes:
                _terms.Count(value.Length);
                Vectors[field].Add(value);
                break;
            default:
                throw Invalid(field, value);
        }
    }

    private void AddTag(IndexField field, ReadOnlySpan<byte> tag)
    {
        host.Meter(1);
        if (!tag.IsEmpty || field.Has(FieldOptions.IndexEmpty))
        {
            _word.Clear();
            Tokenizer.Normalize(tag, field.Has(FieldOptions.CaseSensitive), _word);
            _terms.Add(Section.Value, field.Number, _word.Written);
        }
    }

    private void AddText(IndexField field, ReadOnlySpan<byte> text)
    {
        _position += _position > _gapAfter ? PositionGap : 0;
        _gapAfter = _position;
        for (_word.Clear(); Tokenizer.TryTakeWord(ref text, _word); _word.Clear())
        {
            host.Meter(NumberSteps);
            if (!definition.IsStopWord(_word.Written))
            {
                AddWord(field);
            }
        }
    }

    private void AddWord(IndexField field)
    {
        _textLength += Math.Max(1, (long)field.Weight);
        _terms.Add(Section.Word, field.Number, _word.Written, ++_position);
        if (_word.Length >= MinStemmedBytes && !field.Has(FieldOptions.NoStem))
        {
            host.Meter(Stemmer.Steps);
            ReadOnlySpan<byte> stem = (_stemmer ??= new(definition.Language)).StemOf(_word.Written);
            if (!stem.SequenceEqual(_word.Written))
            {
                _terms.Add(Section.Stem, field.Number, stem, _position);
            }
        }
    }

    /// <summary>A value that Redis rejects too. Any other error is a limit of Holdfast.</summary>
    private sealed class InvalidValueException(string message) : FormatException(message);
}
