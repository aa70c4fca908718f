namespace Holdfast.Primitives;

/// <summary>Consecutive slots, both ends included.</summary>
/// <param name="First">The first slot.</param>
/// <param name="Last">The last slot.</param>
public readonly record struct SlotRange(Slot First, Slot Last)
{
    /// <summary>The number of its slots.</summary>
    public int Count => Last.Value - First.Value + 1;

    /// <summary>The range of at least one slot that starts at <paramref name="first"/>.</summary>
    public static SlotRange Of(int first, int count) => new(new Slot((ushort)first), new Slot((ushort)(first + count - 1)));

    /// <summary>Whether it includes a slot.</summary>
    public bool Contains(Slot slot) => slot >= First && slot <= Last;
}
