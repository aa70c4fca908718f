using System.Buffers;
using System.Buffers.Text;
using System.Diagnostics.CodeAnalysis;
using Holdfast.Primitives;

namespace Holdfast.Api;

/// <summary>
/// Where a watch stands: up to which revision of each partition everything was told. Opaque to users, who give it back to go on from
/// there, at any node. As text it is base64url, without padding, of
/// <code>u8 format (1)   varint fingerprint of the cluster's id   varint epoch   varint partitions   a varint revision for each</code>
/// (little-endian base 128, as Protobuf's). Immutable.
/// </summary>
public sealed class WatchToken
{
    private const byte Format = 1;

    private readonly Revision[] _positions;

    /// <summary>A token.</summary>
    /// <param name="cluster">What <see cref="FingerprintOf"/> gives for the cluster's id.</param>
    /// <param name="epoch">The cluster's epoch, which <c>holdfast recover</c> raises.</param>
    /// <param name="positions">For each partition the revision up to which everything was told. Copied.</param>
    public WatchToken(uint cluster, uint epoch, ReadOnlySpan<Revision> positions)
    {
        Cluster = cluster;
        Epoch = epoch;
        _positions = positions.ToArray();
    }

    /// <summary>A fingerprint of the cluster that the token is of: revisions of another mean nothing.</summary>
    public uint Cluster { get; }

    /// <summary>The cluster's epoch.</summary>
    public uint Epoch { get; }

    /// <summary>For each partition the revision up to which everything was told.</summary>
    public ReadOnlySpan<Revision> Positions => _positions;

    /// <summary>The fingerprint of a cluster's id.</summary>
    public static uint FingerprintOf(string clusterId) => Crc32C.Compute(System.Text.Encoding.UTF8.GetBytes(clusterId));

    /// <summary>The token as text of letters, digits, <c>-</c> and <c>_</c>.</summary>
    public override string ToString()
    {
        byte[] bytes = ArrayPool<byte>.Shared.Rent(1 + ((3 + _positions.Length) * ByteWriter.MaxVarintSize));
        try
        {
            var writer = new ByteWriter(bytes);
            writer.Byte(Format);
            writer.Varint(Cluster);
            writer.Varint(Epoch);
            writer.Varint((ulong)_positions.Length);
            foreach (Revision position in _positions)
            {
                writer.Varint(position.Value);
            }

            return Base64Url.EncodeToString(bytes.AsSpan(0, writer.Written));
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(bytes);
        }
    }

    /// <summary>Reads a token; false when the text is none, or of a format that this version does not know.</summary>
    public static bool TryParse(ReadOnlySpan<char> text, [NotNullWhen(true)] out WatchToken? token)
    {
        token = null;
        byte[] bytes = new byte[Base64Url.GetMaxDecodedLength(text.Length)];
        if (Base64Url.DecodeFromChars(text, bytes, out int read, out int length) != OperationStatus.Done || read != text.Length)
        {
            return false;
        }

        var reader = new ByteReader(bytes.AsSpan(0, length));
        bool isKnown = reader.Byte() == Format;
        ulong cluster = reader.Varint();
        ulong epoch = reader.Varint();
        ulong partitions = reader.Varint();
        if (!isKnown || cluster > uint.MaxValue || epoch > uint.MaxValue || partitions > (uint)reader.Remaining)
        {
            return false;
        }

        var positions = new Revision[partitions];
        ulong highest = 0;
        foreach (ref Revision position in positions.AsSpan())
        {
            position = new Revision(reader.Varint());
            highest = Math.Max(highest, position.Value);
        }

        token = !reader.Failed && reader.IsAtEnd && highest <= long.MaxValue ? new WatchToken((uint)cluster, (uint)epoch, positions) : null;
        return token is not null;
    }
}
