using Holdfast.Primitives;

namespace Holdfast.Search.Aggregation;

/// <summary>The names of the cells of rows, from the query or a GROUPBY up to the next GROUPBY.</summary>
/// <param name="onUnknown">Adds a name that is used before it is defined; null refuses such names.</param>
internal sealed class RowLayout(Func<byte[], int>? onUnknown = null)
{
    private const int MaxCells = 1024;

    private readonly Dictionary<byte[], int> _slots = new(BytesComparer.Instance);

    public List<byte[]> Names { get; } = [];

    /// <summary>The cells of a row. The last one lists the further names and values of <c>LOAD *</c>.</summary>
    public int Width => Names.Count + 1;

    public static byte[] NameOf(byte[] property) => property is [(byte)'@', .. var name] ? name : property;

    public static SearchException Unknown(byte[] name) => new($"Property `{SearchException.Quote(name)}` not loaded nor in schema");

    public int? Find(ReadOnlySpan<byte> name) => _slots.GetAlternateLookup<ReadOnlySpan<byte>>().TryGetValue(name, out int at) ? at : null;

    public int Resolve(byte[] property)
    {
        byte[] name = NameOf(property);
        return Find(name) ?? onUnknown?.Invoke(name) ?? throw Unknown(name);
    }

    public int Add(byte[] name)
    {
        if (!_slots.TryAdd(name, Names.Count))
        {
            throw new SearchException($"Property `{SearchException.Quote(name)}` specified more than once");
        }

        Names.Add(name);
        return Names.Count <= MaxCells ? Names.Count - 1 : throw SearchException.OverLimit("a row", MaxCells, "named fields");
    }
}
