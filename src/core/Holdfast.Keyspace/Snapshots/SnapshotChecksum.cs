using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>Verifies the CRC of a snapshot that arrives in chunks, without parsing it.</summary>
public sealed class SnapshotChecksum
{
    /// <summary>The CRC-32C of any bytes that end with their own CRC-32C, as a snapshot does.</summary>
    private const uint Residue = 0x4867_4BC7;

    private uint _crc;

    /// <summary>Whether the bytes so far are a whole snapshot, as it was written.</summary>
    public bool IsIntact => _crc == Residue;

    /// <summary>Takes the next bytes.</summary>
    public void Add(ReadOnlySpan<byte> chunk) => _crc = Crc32C.Compute(chunk, _crc);
}
