using Holdfast.Api;

namespace Holdfast.Verify;

/// <summary>An element of a list, a member, or a field.</summary>
/// <param name="Name">The element, member or field.</param>
/// <param name="Value">The field's value, or the member's score.</param>
internal readonly record struct Element(string Name, string Value = "");

/// <summary>What a key holds in the model. The elements of a list are in its order, and all others in that of their names.</summary>
internal sealed class HeldCollection : IEquatable<HeldCollection>
{
    private readonly int _hash;

    public HeldCollection(Element[] elements, long endsFrom)
    {
        (Elements, EndsFrom) = (elements, endsFrom);
        HashCode hash = default;
        hash.Add(endsFrom);
        foreach (Element element in elements)
        {
            hash.Add(element.Name);
            hash.Add(element.Value);
        }

        _hash = hash.ToHashCode();
    }

    public Element[] Elements { get; }

    /// <summary>The virtual time in µs from which on the key may be gone by its deadline; <see cref="long.MaxValue"/> while it has none.</summary>
    public long EndsFrom { get; }

    public bool Equals(HeldCollection? other) =>
        ReferenceEquals(this, other)
        || (other is not null && _hash == other._hash && EndsFrom == other.EndsFrom && Elements.AsSpan().SequenceEqual(other.Elements));

    public override bool Equals(object? obj) => Equals(obj as HeldCollection);

    public override int GetHashCode() => _hash;

    /// <summary>All elements as a read shows them.</summary>
    public static string Show(KeyType type, IEnumerable<Element> elements) => type switch
    {
        KeyType.List => $"[{string.Join(", ", elements.Select(element => element.Name))}]",
        KeyType.Set => CollectionCall.TextOfSet(elements.Select(element => element.Name)),
        KeyType.Hash => CollectionCall.TextOfSet(elements.Select(element => $"{element.Name}={element.Value}")),
        _ => $"[{string.Join(", ", SortedSetModel.ByScore(elements).Select(element => $"{element.Name}={element.Value}"))}]",
    };
}
