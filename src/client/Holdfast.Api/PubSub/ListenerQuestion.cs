using System.Buffers;
using System.Buffers.Binary;

namespace Holdfast.Api;

/// <summary>
/// What <see cref="Operation.Listeners"/> asks: which names of a kind are listened to, and how often. The reply's payload has a
/// <see cref="ResultWriter"/>'s bytes and integer for each, as often as any node knows it.
/// <code> 0 u8 kind   1 u8 flags (1: given are names; 2: this node alone; 4: counts only)
/// then names, or one pattern: u16 length, bytes</code>
/// </summary>
/// <param name="Kind">What the names stand for.</param>
/// <param name="ByName">Whether it is about some names, rather than all that match a pattern.</param>
/// <param name="OnlyHere">Whether the node that is asked answers for itself alone.</param>
public readonly record struct ListenerQuestion(ChannelKind Kind, bool ByName, bool OnlyHere)
{
    /// <summary>The most names that a node tells. More are refused: a narrower pattern shows them.</summary>
    public const int MostNames = 100_000;

    private const byte Names = 1;
    private const byte Here = 2;
    private const byte Counts = 4;

    // The nodes' numbers are added up, so the high bits count the nodes that have names.
    private const long OneNode = 1L << 40;

    /// <summary>
    /// Whether each node replies with <see cref="NumberFor"/> all its names of the kind, instead of listing them. A proxy of 0.4.0 still
    /// lists those that match.
    /// </summary>
    public bool CountsOnly { get; init; }

    /// <summary>One node's share of the reply's number.</summary>
    public static long NumberFor(int names) => names == 0 ? 0 : OneNode + names;

    /// <summary>The number of distinct names; null if several nodes have some, because they may have the same.</summary>
    /// <param name="number">The number of the reply.</param>
    /// <param name="listed">How many names the reply lists.</param>
    public static long? CountDistinct(long number, int listed) =>
        number == 0 ? listed : number < 2 * OneNode && listed == 0 ? number - OneNode : null;

    /// <summary>Encodes the question up to its names, which <see cref="WriteName"/> appends.</summary>
    public void Write(IBufferWriter<byte> output) =>
        output.Write([(byte)Kind, (byte)((ByName ? Names : 0) | (OnlyHere ? Here : 0) | (CountsOnly ? Counts : 0))]);

    /// <summary>Appends a name, or the pattern.</summary>
    public static void WriteName(IBufferWriter<byte> output, ReadOnlySpan<byte> name)
    {
        BinaryPrimitives.WriteUInt16LittleEndian(output.GetSpan(sizeof(ushort)), (ushort)name.Length);
        output.Advance(sizeof(ushort));
        output.Write(name);
    }

    /// <summary>Reads a question; false when it is none.</summary>
    public static bool TryRead(ReadOnlySpan<byte> value, out ListenerQuestion question, out ReadOnlySpan<byte> names)
    {
        question = default;
        names = default;
        if (value.Length < 2 || value[0] > (byte)ChannelKind.Shard)
        {
            return false;
        }

        question = new ListenerQuestion((ChannelKind)value[0], (value[1] & Names) != 0, (value[1] & Here) != 0)
        {
            CountsOnly = (value[1] & Counts) != 0,
        };
        names = value[2..];
        return true;
    }

    /// <summary>Takes the next name off; false when none is left.</summary>
    public static bool TryReadName(ref ReadOnlySpan<byte> names, out ReadOnlySpan<byte> name)
    {
        name = default;
        if (names.Length < sizeof(ushort) || BinaryPrimitives.ReadUInt16LittleEndian(names) is var length && length > names.Length - sizeof(ushort))
        {
            return false;
        }

        name = names.Slice(sizeof(ushort), length);
        names = names[(sizeof(ushort) + length)..];
        return true;
    }
}
