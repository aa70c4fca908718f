using System.Buffers.Binary;
using Holdfast.Api;

namespace Holdfast.Search;

/// <summary>Reads the values of the query's current row, and writes rows as a <see cref="HitPage"/>.</summary>
internal sealed class HitWriter
{
    private static readonly Column Root = new([(byte)'$'], null, FieldSource.Parse([(byte)'$'], KeyType.Json), null);

    private readonly QueryContext _query;
    private readonly SearchQuery _search;
    private readonly bool _hasAllFields;
    private readonly double _scoreUnit;
    private readonly Highlighter? _highlighter;
    private readonly ByteBuffer _page = new();
    private readonly ByteBuffer _rank = new();
    private readonly List<Column> _added = [];

    public HitWriter(QueryContext query, SearchQuery search, IndexRequest request)
    {
        (_query, _search, _hasAllFields) = (query, search, request.AddsAllFields || search.ReturnsAllFields);
        _scoreUnit = request.BestScore > 0 ? request.BestScore : 1;
        _highlighter = search.Highlights is { } options ? new Highlighter(query, search.Text, options) : null;
        _page.Extend(HitPage.HeaderBytes);
    }

    public int Count { get; private set; }

    public long Bytes => _page.Length + (_highlighter?.Bytes ?? 0);

    public double Score => _search.Scorer.ScoreRow(_query, _search.Text) / _scoreUnit;

    public static SearchException TooLarge(long maxBytes) =>
        SearchException.OverLimit("the result of one partition", maxBytes, "bytes; request fewer keys or fields");

    /// <summary>Valid until the next rank is requested.</summary>
    public ReadOnlySpan<byte> RankOf(double? number)
    {
        _rank.Clear();
        if (number is not null)
        {
            Ranks.AddNumber(number.Value, _rank);
        }

        return _rank.Written;
    }

    /// <inheritdoc cref="RankOf(double?)"/>
    public ReadOnlySpan<byte> RankOf(Column column)
    {
        if (column.Field is not { } field)
        {
            return RankOf(column.Distance!.Distance(_query));
        }

        IndexRow row = _query.Row;
        ReadOnlySpan<byte> head = [(byte)Section.Value, field.Number];
        if (field.Type == FieldType.Numeric && row.Seek(head) is var at && at < row.TermCount && row.TermAt(at).StartsWith(head)
            && (at + 1 == row.TermCount || !row.TermAt(at + 1).StartsWith(head)))
        {
            return RankOf(Numbers.FromSortable(row.TermAt(at)[head.Length..]));
        }

        if (!_query.Open().TryReadFirst(field.Source, out ReadOnlySpan<byte> value))
        {
            return default;
        }

        if (field.Type == FieldType.Numeric)
        {
            // An array is sorted by its first number.
            value = value is [(byte)'[', .. var rest] ? rest[..Math.Max(0, rest.IndexOfAny(",]"u8))] : value;
            return RankOf(Numbers.TryParse(value, out double number) ? number : null);
        }

        _query.Host.Meter(value.Length / 4);
        _rank.Clear();
        Ranks.AddText(value, keepsCase: !field.SortsInLowerCase, _rank);
        return _rank.Written;
    }

    public void Add(ReadOnlySpan<byte> rank, bool hasContent)
    {
        _page.Extend(sizeof(int));
        int start = _page.Length;
        AddPart(_query.Row.Key);
        AddPart(rank);
        AddPart(_search.SortBy is { } column && (_search.ShowsSortKeys || _search.Neighbors is not null) ? RankOf(column) : default);
        _page.AddDouble(_search.ShowsScores ? Score : 0);
        if (hasContent && _search.ShowsPayloads)
        {
            AddPayload();
        }

        if (hasContent && (_hasAllFields || _search.Columns.Count > 0))
        {
            AddContent(_query.Open());
        }

        BinaryPrimitives.WriteInt32LittleEndian(_page.Written[(start - sizeof(int))..], _page.Length - start);
        Count++;
    }

    public ArraySegment<byte> Finish(long total)
    {
        BinaryPrimitives.WriteInt32LittleEndian(_page.Written, checked((int)total));
        BinaryPrimitives.WriteInt32LittleEndian(_page.Written[sizeof(int)..], Count);
        return _page.Segment;
    }

    private void AddPayload()
    {
        if (_search.Definition.PayloadField is { } source && _query.Open().TryReadFirst(source, out ReadOnlySpan<byte> value))
        {
            AddField(name: default, value);
        }
        else
        {
            AddNull(name: default);
        }
    }

    private void AddContent(FieldReader reader)
    {
        _added.Clear();
        foreach (Column column in _search.Columns)
        {
            _query.Host.Meter(1);
            int start = _page.Length;
            AddColumn(column, ref reader);
            if (_page.Length > start)
            {
                _added.Add(column);
            }
        }

        if (_hasAllFields && _search.Definition.KeyType == KeyType.Hash)
        {
            AddHash(reader.Stored);
        }
        else if (_hasAllFields && !IsColumn(Root.Name))
        {
            AddColumn(Root, ref reader);
        }
    }

    private void AddColumn(Column column, ref FieldReader reader)
    {
        if (column.IsKey)
        {
            AddField(column.Name, _query.Row.Key);
        }
        else if (column.Source is not null && _highlighter?.FieldOf(column.Field, column.Source.Identifier) is { } marked
            && reader.TryReadOnlyText(column.Source, out ReadOnlySpan<byte> plain))
        {
            AddField(column.Name, _highlighter.Rewrite(marked, plain));
        }
        else if (column.Source is { } source)
        {
            if (_search.ReturnsAllMatches ? reader.TryReadAll(source, out ReadOnlySpan<byte> text) : reader.TryReadFirst(source, out text))
            {
                AddField(column.Name, column.Field?.Type == FieldType.Numeric && !_search.ReturnsAllFields ? Numbers.Shorten(text) : text);
            }
            else if (reader.WasNull)
            {
                AddNull(column.Name);
            }
        }
        else if (column.Distance?.Distance(_query) is { } distance)
        {
            AddField(column.Name, Numbers.Format(distance));
        }
    }

    private void AddNull(ReadOnlySpan<byte> name)
    {
        AddPart(name);
        _page.Add(0);
    }

    private void AddField(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value)
    {
        AddPart(name);
        _page.Add(1);
        AddPart(value);
    }

    private void AddHash(IStoredValue hash)
    {
        for (long at = 0; at < hash.Count; at++, _query.Host.Meter(2 + _search.Columns.Count))
        {
            if (hash.TryGetFieldAt(at, out ReadOnlySpan<byte> name, out ReadOnlySpan<byte> value) && !IsColumn(name) && !IsPayload(name))
            {
                AddField(name, _highlighter?.FieldOf(known: null, name) is { } marked ? _highlighter.Rewrite(marked, value) : value);
            }
        }
    }

    private bool IsPayload(ReadOnlySpan<byte> name) =>
        _search.Definition.PayloadField is { } source && name.SequenceEqual(source.Identifier);

    private bool IsColumn(ReadOnlySpan<byte> name)
    {
        foreach (Column column in _added)
        {
            if (name.SequenceEqual(column.Name))
            {
                return true;
            }
        }

        return false;
    }

    private void AddPart(ReadOnlySpan<byte> bytes)
    {
        _query.Host.Meter(1 + (bytes.Length / 16));
        _page.AddCounted(_page.Length + (long)bytes.Length <= _query.MaxBytes ? bytes : throw TooLarge(_query.MaxBytes));
    }
}
