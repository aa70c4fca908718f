using System.Text;
using Holdfast.Api;

namespace Holdfast.Search.Aggregation;

/// <summary>Collects the fields that a pipeline needs, and turns hits into its rows.</summary>
internal sealed class RowSource
{
    // The most copies that a cell reader makes of a text.
    private const int TextCopies = 4;

    private readonly IndexDefinition _definition;
    private readonly SortedList<int, byte[]> _sources = [];
    private readonly List<byte[]> _implicit = [];
    private readonly Dictionary<int, IndexField> _sortable = [];
    private readonly HashSet<int> _loaded = [];
    private CellReader[] _readers = [];

    public RowSource(IndexDefinition definition) => (_definition, Layout) = (definition, new RowLayout(LoadImplicitly));

    public RowLayout Layout { get; }

    public bool LoadsAll { get; private set; }

    /// <summary>Whether the command has a <c>LOAD</c>.</summary>
    public bool HasLoad { get; private set; }

    public void ReadLoad(ArgumentCursor arguments)
    {
        HasLoad = true;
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

    public void LoadKey() => Load([.. "__key"u8], [.. "__key"u8]);

    /// <summary>Takes the slots that show a name away from the keys, because the caller fills them. Call it before binding.</summary>
    public int[] Claim(byte[] name, bool addsIfUnused)
    {
        if (addsIfUnused)
        {
            Load(name, name);
        }

        int[] slots = [.. _sources.Where(source => source.Value.AsSpan().SequenceEqual(name)).Select(static source => source.Key)];
        Array.ForEach(slots, slot => _sources.Remove(slot));
        _implicit.RemoveAll(used => used.AsSpan().SequenceEqual(name));
        return slots.Length > 0 || !addsIfUnused
            ? slots
            : throw new SearchException($"Property `{SearchException.Quote(name)}` specified more than once");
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
        _readers = new CellReader[Layout.Names.Count];
        foreach ((int slot, byte[] source) in _sources)
        {
            Origin origin = OriginOf(source, computed);
            bool hasAllMatches = query.ReturnsAllMatches && _definition.KeyType == KeyType.Json && origin != Origin.Distance;
            bool isLoaded = _loaded.Contains(slot) || (LoadsAll && _definition.KeyType == KeyType.Hash);
            _readers[slot] = new CellReader(origin, hasAllMatches, _sortable.GetValueOrDefault(slot), isLoaded);
            if (origin is not (Origin.Key or Origin.Score))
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
            for (int i = 0; i < _readers.Length; i++)
            {
                Origin origin = _readers[i].Origin;
                row[i] = origin == Origin.Key ? Cell.OfText(hit.Key) : origin == Origin.Score ? Cell.Of(hit.Score) : default;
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
                    run.Allocate(_readers[slot] is { HasAllMatches: false, Sortable: null } ? 0 : (long)TextCopies * value.Count);
                    row[slot] = value.Array is null ? Cell.Null : _readers[slot].Read(value);
                }
            }

            row[^1] = Cell.OfList([.. others]);
            yield return row;
        }
    }

    private Origin OriginOf(byte[] source, List<string> computed) => Encoding.UTF8.GetString(source) switch
    {
        "__key" => Origin.Key,
        var name when computed.Contains(name) => name == "__score" ? Origin.Score : Origin.Distance,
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

        _loaded.Add(Layout.Find(name)!.Value);
    }

    private int LoadImplicitly(byte[] name)
    {
        int slot = Layout.Add(name);
        _sources.Add(slot, name);
        _implicit.Add(name);
        if (FieldOf(name) is { } known && known.Has(FieldOptions.Sortable) && !(LoadsAll && _definition.KeyType == KeyType.Hash))
        {
            _sortable.Add(slot, known);
        }

        return slot;
    }
}
