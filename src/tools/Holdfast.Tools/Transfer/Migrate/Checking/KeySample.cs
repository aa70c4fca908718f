using Holdfast.Api;

namespace Holdfast.Transfer.Migrate.Checking;

/// <summary>What the keys that were looked at have in common, and the largest of them.</summary>
internal sealed class KeySample
{
    private readonly Dictionary<string, (long Count, SampledKey Example)> _unknown = new(StringComparer.Ordinal);

    /// <summary>How many there are.</summary>
    public long Count { get; private set; }

    /// <summary>How they are named.</summary>
    public KeyPatterns Patterns { get; } = new();

    /// <summary>Types that there are none of here, how many keys have them, and one of those.</summary>
    public IEnumerable<(string Type, long Count, SampledKey Example)> UnknownTypes => _unknown.Select(type => (type.Key, type.Value.Count, type.Value.Example)).OrderByDescending(type => type.Count);

    /// <summary>The one with the largest value; null when there is none.</summary>
    public SampledKey? Largest { get; private set; }

    /// <summary>The longest string; null when there is none.</summary>
    public SampledKey? LongestString { get; private set; }

    /// <summary>The one with the longest name; null when there is none.</summary>
    public SampledKey? LongestName { get; private set; }

    public void Add(SampledKey key)
    {
        Count++;
        Patterns.Add(key);
        Largest = Largest is null || key.Bytes > Largest.Bytes ? key : Largest;
        LongestString = key.Type == "string" && (LongestString is null || key.Bytes > LongestString.Bytes) ? key : LongestString;
        LongestName = LongestName is null || key.Name.Length > LongestName.Name.Length ? key : LongestName;
        if (KeyTypeNames.Find(key.Type) is null)
        {
            _unknown[key.Type] = _unknown.TryGetValue(key.Type, out (long Count, SampledKey Example) known) ? (known.Count + 1, known.Example) : (1, key);
        }
    }
}
