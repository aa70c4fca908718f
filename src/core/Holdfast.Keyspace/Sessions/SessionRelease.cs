using System.Buffers.Binary;
using System.Numerics;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>
/// The numbers of a session that its node will never send again (docs/adr/0009). All numbers below the end are closed, except for those
/// whose bit is set in a block. Logs and snapshots hold this format.
/// <code>
/// release  session u64, end u64, block...
/// block    first number u64, one bit for each open number u64
/// </code>
/// </summary>
public readonly ref struct SessionRelease
{
    /// <summary>How many numbers a block covers. Its first number is a multiple of this.</summary>
    public const int BlockNumbers = ResultBlock.Numbers;

    private const int HeaderBytes = 2 * sizeof(ulong);
    private const int BlockBytes = 2 * sizeof(ulong);

    private readonly ReadOnlySpan<byte> _bytes;

    /// <summary>Reads bytes that <see cref="IsValid"/> has accepted, in place.</summary>
    public SessionRelease(ReadOnlySpan<byte> bytes) => _bytes = bytes;

    /// <summary>The session's ID.</summary>
    public ulong Session => WordAt(0);

    /// <summary>The first number that the node has not used.</summary>
    public ulong End => WordAt(sizeof(ulong));

    private int BlockCount => (_bytes.Length - HeaderBytes) / BlockBytes;

    /// <summary>Encodes a release. The blocks must be in ascending order.</summary>
    public static byte[] Encode(ulong session, ulong end, IReadOnlyCollection<(ulong First, ulong Open)> blocks)
    {
        byte[] bytes = new byte[HeaderBytes + (blocks.Count * BlockBytes)];
        var writer = new ByteWriter(bytes);
        writer.UInt64(session);
        writer.UInt64(end);
        foreach ((ulong first, ulong open) in blocks)
        {
            writer.UInt64(first);
            writer.UInt64(open);
        }

        return bytes;
    }

    /// <summary>Whether the bytes are a well-formed release.</summary>
    public static bool IsValid(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length < HeaderBytes || (bytes.Length - HeaderBytes) % BlockBytes != 0)
        {
            return false;
        }

        var release = new SessionRelease(bytes);
        for (int i = 0; i < release.BlockCount; i++)
        {
            (ulong first, ulong open) = release.BlockAt(i);
            if (first % BlockNumbers != 0 || open == 0 || first + (ulong)BitOperations.Log2(open) >= release.End
                || (i > 0 && first <= release.BlockAt(i - 1).First))
            {
                return false;
            }
        }

        return release.Session != 0 && release.End > 1;
    }

    /// <summary>Counts the closed numbers. A closed number never opens again, so the later of two releases has the higher count.</summary>
    public ulong CountClosed()
    {
        ulong closed = End - 1;
        for (int i = 0; i < BlockCount; i++)
        {
            closed -= ulong.PopCount(BlockAt(i).Open);
        }

        return closed;
    }

    /// <summary>Whether the node no longer needs the result of this number.</summary>
    public bool Closes(ulong sequence)
    {
        ulong wanted = sequence - (sequence % BlockNumbers);
        for (int low = 0, high = BlockCount; low < high;)
        {
            int middle = (low + high) / 2;
            (ulong first, ulong open) = BlockAt(middle);
            if (first == wanted)
            {
                return sequence < End && ((open >> (int)(sequence - first)) & 1) == 0;
            }

            (low, high) = first < wanted ? (middle + 1, high) : (low, middle);
        }

        return sequence < End;
    }

    private (ulong First, ulong Open) BlockAt(int index) =>
        (WordAt(HeaderBytes + (index * BlockBytes)), WordAt(HeaderBytes + (index * BlockBytes) + sizeof(ulong)));

    private ulong WordAt(int offset) => BinaryPrimitives.ReadUInt64LittleEndian(_bytes[offset..]);
}
