using System.Text;
using Holdfast.Api;

namespace Holdfast.Search.Aggregation;

/// <summary>Collects the fields that a pipeline needs, and turns hits into its rows.</summary>
internal sealed class RowSource
{
    private readonly IndexDefinition _definition;
    private readonly SortedList<int, byte[]> _sources = [];
    private readonly List<byte[]> _implicit = [];
    private Origin[] _origins = [];

    public RowSource(IndexDefinition definition) => (_definition, Layout) = (definition, new RowLayout(LoadImplicitly));

    private enum Origin
    {
        Text,
        Number,
        UntypedPath,
        Key,
        Score,
    }

    public RowLayout Layout { get; }

    public bool LoadsAll { get; private set; }

    public void ReadLoad(ArgumentCursor arguments)
    {
        if (arguments.TryTake("*"))
        {
            LoadsAll = true;
            return;
        }

        var fields = new ArgumentCursor(arguments.TakeList("LOAD"));
        while (fields.HasMore)
        {
            byte[] source = RowLayout.NameOf(fields.Take("LOAD"));
            Load(source, fields.TryTake("AS") ? fields.Take("AS") : source);
        }
    }

    /// <summary>The name of the NUMERIC field in a slot, if it has one.</summary>
    public byte[]? NumericFieldAt(int slot) => FieldOf(_sources[slot]) is { Type: FieldType.Numeric } ? _sources[slot] : null;

    /// <summary>Checks the names once the query is known, and returns the arguments of RETURN.</summary>
    public List<byte[]> Bind(SearchQuery query)
    {
        List<string> computed = [.. query.DistanceNames];
        if (query.ShowsScores)
        {
            computed.Add("__score");
        }

        foreach (byte[] name in computed.Select(Encoding.UTF8.GetBytes))
        {
            Load(name, name);
        }

        if (!LoadsAll && _implicit.Find(name => FieldOf(name) is null && OriginOf(name, computed) == Origin.Text) is { } unknown)
        {
            throw RowLayout.Unknown(unknown);
        }

        List<byte[]> returned = [];
        _origins = new Origin[Layout.Names.Count];
        foreach ((int slot, byte[] source) in _sources)
        {
            _origins[slot] = OriginOf(source, computed);
            if (_origins[slot] is not (Origin.Key or Origin.Score))
            {
                returned.AddRange(source, [.. "AS"u8], Layout.Names[slot]);
            }
        }

        return returned;
    }

    public IEnumerable<Cell[]> Read(IEnumerable<Hit> hits, AggregateRun run)
    {
        var row = new Cell[Layout.Width];
        List<(ArraySegment<byte> Name, ArraySegment<byte> Value)> fields = [];
        List<Cell> others = [];
        foreach (Hit hit in hits)
        {
            run.BeginRow(row.Length);
            for (int i = 0; i < _origins.Length; i++)
            {
                row[i] = _origins[i] == Origin.Key ? Cell.OfText(hit.Key) : _origins[i] == Origin.Score ? Cell.Of(hit.Score) : default;
            }

            others.Clear();
            hit.ReadFields(fields);
            run.Allocate(fields.Count * 2L * Cell.OverheadBytes);
            foreach ((ArraySegment<byte> name, ArraySegment<byte> value) in fields)
            {
                if (Layout.Find(name) is not { } slot)
                {
                    others.AddRange(Cell.OfText(name), Cell.OfText(value));
                }
                else if (!row[slot].HasValue)
                {
                    row[slot] = value.Array is null ? Cell.Null : Parse(value, _origins[slot]);
                }
            }

            row[^1] = Cell.OfList([.. others]);
            yield return row;
        }
    }

    private static Cell Parse(ArraySegment<byte> text, Origin origin)
    {
        if (origin != Origin.Text && Numbers.TryParse(text, out double number))
        {
            return origin == Origin.Number ? Cell.Of(number) : Cell.Of(number, text);
        }

        // An array counts as its first number, as in FT.SEARCH.
        return origin == Origin.Number && text.AsSpan() is [(byte)'[', .. var rest]
            && Numbers.TryParse(rest[..Math.Max(0, rest.IndexOfAny(",]"u8))], out double first)
            ? Cell.Of(first, text)
            : Cell.OfText(text);
    }

    private Origin OriginOf(byte[] source, List<string> computed) => Encoding.UTF8.GetString(source) switch
    {
        "__key" => Origin.Key,
        var name when computed.Contains(name) => name == "__score" ? Origin.Score : Origin.Number,
        _ when FieldOf(source) is { } known => known.Type == FieldType.Numeric ? Origin.Number : Origin.Text,
        ['$', ..] when _definition.KeyType == KeyType.Json => Origin.UntypedPath,
        _ => Origin.Text,
    };

    private IndexField? FieldOf(byte[] name) => _definition.Find(Encoding.UTF8.GetString(name));

    private void Load(byte[] source, byte[] name)
    {
        if (Layout.Find(name) is null)
        {
            _sources.Add(Layout.Add(name), source);
        }
    }

    private int LoadImplicitly(byte[] name)
    {
        int slot = Layout.Add(name);
        _sources.Add(slot, name);
        _implicit.Add(name);
        if (FieldOf(name) is { SortsInLowerCase: true, Type: not FieldType.Numeric })
        {
            Layout.Caseless.Add(slot);
        }

        return slot;
    }
}
