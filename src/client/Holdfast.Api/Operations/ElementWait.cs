using System.Buffers.Binary;

namespace Holdfast.Api;

/// <summary>What <see cref="Operation.Await"/> and <see cref="Operation.AwaitAbsence"/> say of who waits.</summary>
/// <param name="Type">The type of collection that it takes elements of; null: it waits until the key is absent.</param>
/// <param name="HasWaited">Whether it has waited for the key before: then it doesn't mind what else the key holds by now.</param>
/// <param name="Ticket">Its place: who has a lower one came earlier. Its halves are <see cref="Arrival"/> and <see cref="Asker"/>.</param>
public readonly record struct ElementWait(KeyType? Type, bool HasWaited, UInt128 Ticket)
{
    /// <summary>The length of an encoded one, without what it says of a stream.</summary>
    public const int Size = 2 + 16;

    // Strings have no elements to wait for.
    private const byte Absence = (byte)KeyType.String;

    /// <summary>Of one that waits for a stream: for what. It follows the rest.</summary>
    public StreamWait? Stream { get; init; }

    /// <summary>When it came, in µs since the Unix epoch; zero for who waits for absence and comes now.</summary>
    public ulong Arrival => (ulong)(Ticket >> 64);

    /// <summary>Tells who waits from all others.</summary>
    public ulong Asker => (ulong)Ticket;

    /// <summary>Writes it to the beginning of a span.</summary>
    public void Write(Span<byte> output)
    {
        output[0] = (byte?)Type ?? Absence;
        output[1] = (byte)(HasWaited ? 1 : 0);
        BinaryPrimitives.WriteUInt128LittleEndian(output[2..], Ticket);
        Stream?.Write(output[Size..]);
    }

    /// <summary>Reads one; false when it is none that an operation may have.</summary>
    public static bool TryRead(Operation operation, ReadOnlySpan<byte> source, out ElementWait wait)
    {
        StreamWait? stream = source.Length > Size && source[0] == (byte)KeyType.Stream ? StreamWait.Read(source[Size..]) : null;
        bool isOne = source.Length == Size + (stream?.Size ?? 0) && source[1] <= 1
            && (operation == Operation.AwaitAbsence ? source[0] == Absence : stream is not null || source[0] is (byte)KeyType.List or (byte)KeyType.SortedSet);
        wait = isOne ? new ElementWait(source[0] == Absence ? null : (KeyType)source[0], source[1] == 1, BinaryPrimitives.ReadUInt128LittleEndian(source[2..])) { Stream = stream } : default;
        return isOne;
    }
}
