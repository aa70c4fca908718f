using System.Buffers.Binary;
using Holdfast.Primitives;

namespace Holdfast.Storage;

/// <summary>Reads a finished snapshot file, block by block, each verified.</summary>
internal sealed class SnapshotInput(string name, SnapshotFileHeader header, long payload)
{
    private readonly byte[] _block = new byte[SnapshotFileFormat.BlockBytes + SnapshotFileFormat.ChecksumBytes];

    public string Name => name;

    public SnapshotFileHeader Header => header;

    public long PayloadBytes => payload;

    public long FileBytes => SnapshotFileFormat.FileBytes(header.PayloadStart, payload);

    public long Blocks => (payload + SnapshotFileFormat.BlockBytes - 1) / SnapshotFileFormat.BlockBytes;

    /// <summary>Opens a file whose header was read, and finds the payload's length; null when the footer does not verify.</summary>
    public static SnapshotInput? Open(IDiskFile file, string name, SnapshotFileHeader header)
    {
        Span<byte> footer = stackalloc byte[SnapshotFileFormat.FooterBytes];
        bool intact = file.Length >= header.PayloadStart + SnapshotFileFormat.FooterBytes
            && file.Read(file.Length - SnapshotFileFormat.FooterBytes, footer) == SnapshotFileFormat.FooterBytes;
        return intact
            && SnapshotFileFormat.TryReadFooter(footer, header.Checksum, out long payload)
            && SnapshotFileFormat.FileBytes(header.PayloadStart, payload) == file.Length
            ? new SnapshotInput(name, header, payload)
            : null;
    }

    /// <summary>Reads and verifies one block. The bytes are valid until the next call; false when they do not verify.</summary>
    public bool TryReadBlock(IDiskFile file, long number, out ReadOnlyMemory<byte> block)
    {
        int length = (int)Math.Min(SnapshotFileFormat.BlockBytes, payload - (number * SnapshotFileFormat.BlockBytes));
        Span<byte> bytes = _block.AsSpan(0, length + SnapshotFileFormat.ChecksumBytes);
        int read = file.Read(SnapshotFileFormat.BlockOffset(header.PayloadStart, number), bytes);
        block = _block.AsMemory(0, length);
        return read == bytes.Length
            && BinaryPrimitives.ReadUInt32LittleEndian(bytes[length..]) == SnapshotFileFormat.BlockChecksum(block.Span, number, header.Checksum);
    }
}
