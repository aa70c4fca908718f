using System.Buffers;
using System.Buffers.Binary;

namespace Holdfast.Keyspace;

/// <summary>What a <see cref="Piece"/> does. Stored in the log: numbers are never changed or reused.</summary>
public enum PieceKind : byte
{
    /// <summary>Holds the next bytes of the command.</summary>
    Data = 1,

    /// <summary>Follows the last bytes. The command is applied at this entry.</summary>
    Apply = 2,

    /// <summary>The command will never be applied.</summary>
    Drop = 3,
}

/// <summary>
/// A log entry of a command that is too large for a single one (docs/adr/0052). Little-endian:
/// <code> 0 u8 kind   1 u32 number   5 u32 length of the command   9 u32 offset   13 bytes</code>
/// </summary>
public readonly ref struct Piece
{
    private const int HeaderBytes = 1 + (3 * sizeof(uint));

    /// <summary>What it does.</summary>
    public required PieceKind Kind { get; init; }

    /// <summary>Identifies the command within its leader's term.</summary>
    public required uint Number { get; init; }

    /// <summary>The length of the whole command.</summary>
    public required int CommandBytes { get; init; }

    /// <summary>Where <see cref="Bytes"/> are in the command.</summary>
    public int Offset { get; init; }

    /// <summary>Bytes of the command. <see cref="PieceKind.Apply"/> has none, or its <see cref="CommandStart"/>.</summary>
    public ReadOnlySpan<byte> Bytes { get; init; }

    /// <summary>Decodes the data of an entry.</summary>
    /// <exception cref="UnreadableCommandException">A newer program wrote it.</exception>
    public static Piece Read(ReadOnlySpan<byte> data) => data.Length < HeaderBytes || !Enum.IsDefined((PieceKind)data[0])
        ? throw new UnreadableCommandException("a piece of a command that this version does not support")
        : new Piece
        {
            Kind = (PieceKind)data[0],
            Number = BinaryPrimitives.ReadUInt32LittleEndian(data[1..]),
            CommandBytes = BinaryPrimitives.ReadInt32LittleEndian(data[5..]),
            Offset = BinaryPrimitives.ReadInt32LittleEndian(data[9..]),
            Bytes = data[HeaderBytes..],
        };

    /// <summary>Encodes it.</summary>
    public void Write(IBufferWriter<byte> output)
    {
        Span<byte> span = output.GetSpan(HeaderBytes + Bytes.Length);
        span[0] = (byte)Kind;
        BinaryPrimitives.WriteUInt32LittleEndian(span[1..], Number);
        BinaryPrimitives.WriteInt32LittleEndian(span[5..], CommandBytes);
        BinaryPrimitives.WriteInt32LittleEndian(span[9..], Offset);
        Bytes.CopyTo(span[HeaderBytes..]);
        output.Advance(HeaderBytes + Bytes.Length);
    }
}
