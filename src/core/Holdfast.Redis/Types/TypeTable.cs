using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Redis;

/// <summary>The value types.</summary>
public static class TypeTable
{
    /// <summary>A record in memory has five bits for its type.</summary>
    public const int MaxTypes = 32;

    /// <summary>All types, by ascending number.</summary>
    public static IReadOnlyList<TypeDescriptor> All { get; } =
    [
        new(KeyType.String, level: 0) { LengthCommand = "STRLEN", EventClass = '$' },
        new ListType(),
        new SetType(),
        new SortedSetType(),
        new HashType(),
        new StreamType(),
        new(KeyType.Space, FeatureLevels.Spaces) { IsHidden = true },
        new DocumentType(),
    ];

    private static readonly TypeDescriptor?[] ByNumber =
        [.. Enumerable.Range(0, MaxTypes).Select(static number => All.SingleOrDefault(type => (int)type.Number == number))];

    private static readonly uint HiddenBits = (uint)All.Sum(static type => type.IsHidden ? 1L << (int)type.Number : 0);

    /// <summary>The descriptor of a type; null if this version doesn't know the number.</summary>
    public static TypeDescriptor? Find(KeyType type) => (int)type < MaxTypes ? ByNumber[(int)type] : null;

    /// <summary>The descriptor of a type with a name, as TYPE returns it; null if there is none.</summary>
    public static TypeDescriptor? Find(string name) => All.FirstOrDefault(type => type.Name == name);

    /// <summary>The descriptor of a key that is neither a string nor hidden.</summary>
    public static CollectionType Collection(this KeyType type) =>
        Find(type) as CollectionType ?? throw Invariant.Unreachable("every visible type other than strings has encodings");

    /// <summary>The name of an event and the type that has it, if any. The name is null if this version doesn't know the event.</summary>
    public static (string? Name, TypeDescriptor? Type) Describe(this KeyEvent keyEvent) => EventTable.Events[(int)keyEvent];

    /// <summary>See <see cref="TypeDescriptor.IsHidden"/>. Cheap enough to call for every key.</summary>
    public static bool IsHidden(this KeyType type) => ((HiddenBits >> (int)type) & 1) != 0;

    // A class of its own, so that a node without listeners never builds it.
    private static class EventTable
    {
        public static readonly (string?, TypeDescriptor?)[] Events = Build();

        private static (string?, TypeDescriptor?)[] Build()
        {
            var events = new (string? Name, TypeDescriptor? Type)[byte.MaxValue + 1];
            foreach (KeyEvent keyEvent in Enum.GetValues<KeyEvent>().Where(static keyEvent => keyEvent.Type() is null))
            {
                events[(int)keyEvent].Name = keyEvent.Name();
            }

            foreach (TypeDescriptor type in All)
            {
                foreach ((KeyEvent number, string name) in type.Events)
                {
                    Invariant.Require(events[(int)number].Name is null, "no two events have the same number");
                    events[(int)number] = (name, type);
                }
            }

            return events;
        }
    }
}
