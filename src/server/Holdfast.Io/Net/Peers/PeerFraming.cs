using Holdfast.Primitives;

namespace Holdfast.Net.Peers;

/// <summary>
/// What is on the wire between nodes: <c>HFP1</c>, <c>P</c>, the (first) lane, the version; in versions 2 and 3 the proofs of
/// <see cref="ClusterSecret"/>; then frames, each after its length as 32 bits, little-endian. If the length has
/// <see cref="PieceFlag"/>, a piece of a frame follows instead: the length of the whole frame in 32 bits, then its next bytes.
/// </summary>
internal static class PeerFraming
{
    internal const int PreambleBytes = 7;
    internal const int LengthBytes = sizeof(uint);
    internal const uint PieceFlag = 1U << 31;
    internal const byte Version = 1;
    internal const byte VersionWithProof = 2;
    internal const byte VersionWithProofOverTls = 3;

    /// <summary>What answers a preamble in clear text where only TLS is taken.</summary>
    internal const byte TlsRequired = 2;

    /// <summary>What answers a preamble over TLS of a node whose certificate isn't taken.</summary>
    internal const byte CertificateRefused = 3;

    private static ReadOnlySpan<byte> Magic => "HFP1P"u8;

    internal static void WritePreamble(Span<byte> destination, TransportLane lane, byte version)
    {
        Magic.CopyTo(destination);
        destination[Magic.Length] = (byte)lane;
        destination[Magic.Length + 1] = version;
    }

    /// <summary>The version in which a secret is proven.</summary>
    /// <param name="certificate">The hash of the accepting side's certificate; null in clear text.</param>
    internal static byte VersionProving(byte[]? certificate) => certificate is null ? VersionWithProof : VersionWithProofOverTls;

    /// <summary>The first lane of a connection, of its preamble.</summary>
    internal static TransportLane LaneOf(ReadOnlySpan<byte> preamble) => (TransportLane)preamble[Magic.Length];

    /// <summary>The version of a preamble; null when it is none.</summary>
    internal static byte? VersionOf(ReadOnlySpan<byte> preamble) =>
        preamble.StartsWith(Magic) && Enum.IsDefined(LaneOf(preamble)) ? preamble[Magic.Length + 1] : null;
}
