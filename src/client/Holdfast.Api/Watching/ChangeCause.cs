using System.Buffers.Binary;
using Holdfast.Primitives;

namespace Holdfast.Api;

/// <summary>Whether a changed key existed before, and with the same type. The numbers are in logs and snapshots.</summary>
public enum PriorValue : byte
{
    /// <summary>A value of the type that it has now.</summary>
    SameType = 0,

    /// <summary>Nothing.</summary>
    Absent = 1,

    /// <summary>A value of another type.</summary>
    OtherType = 2,

    /// <summary>A collection whose last element the events removed.</summary>
    Emptied = 3,
}

/// <summary>
/// What caused a change, for keyspace notifications (docs/adr/0062): one or two events in 7 bits each, the first one lowest, and a
/// <see cref="PriorValue"/> in the highest 2 bits. Zero means that the cause was not recorded. An event from 128 on takes both
/// fields: the first is 127, and the second has the event's low 7 bits.
/// </summary>
/// <param name="Bits">The stored form.</param>
public readonly record struct ChangeCause(ushort Bits)
{
    /// <summary>The bytes of one cause in a list, which is little-endian.</summary>
    public const int Size = sizeof(ushort);

    internal const int Escape = EventMask;

    private const int EventBits = 7;
    private const int EventMask = (1 << EventBits) - 1;
    private const int PriorShift = 2 * EventBits;

    /// <summary>A cause with one event, or with two that <see cref="CanPair"/> accepts.</summary>
    public ChangeCause(KeyEvent first, KeyEvent second = KeyEvent.Unknown)
        : this((ushort)((int)first < Escape ? (int)first | ((int)second << EventBits) : Escape | (((int)first & EventMask) << EventBits)))
    {
        Invariant.Require(second == KeyEvent.Unknown || CanPair(first, second), "an event from 128 on has a cause of its own");
    }

    /// <summary>The first event.</summary>
    public KeyEvent First => (KeyEvent)(IsWide ? (1 << EventBits) | SecondField : Bits & EventMask);

    /// <summary>The second event; <see cref="KeyEvent.Unknown"/> if there is none.</summary>
    public KeyEvent Second => IsWide ? KeyEvent.Unknown : (KeyEvent)SecondField;

    /// <summary>The key's state before the change.</summary>
    public PriorValue Prior => (PriorValue)(Bits >> PriorShift);

    private bool IsWide => (Bits & EventMask) == Escape;

    private int SecondField => (Bits >> EventBits) & EventMask;

    /// <summary>Whether two events fit into one cause.</summary>
    public static bool CanPair(KeyEvent first, KeyEvent second) => (int)first < Escape && (int)second < Escape;

    /// <summary>Reads the first cause of a list.</summary>
    public static ChangeCause Read(ReadOnlySpan<byte> causes) => new(BinaryPrimitives.ReadUInt16LittleEndian(causes));

    /// <summary>Writes the cause at the start of a span.</summary>
    public void Write(Span<byte> output) => BinaryPrimitives.WriteUInt16LittleEndian(output, Bits);

    /// <summary>The same events with another prior value.</summary>
    public ChangeCause After(PriorValue prior) => new((ushort)((Bits & ((1 << PriorShift) - 1)) | ((int)prior << PriorShift)));
}
