using System.Security.Cryptography;
using System.Text;
using Holdfast.Primitives;

namespace Holdfast.Net.Peers;

/// <summary>
/// What the nodes and proxies of a cluster know and nobody else does; while it is being changed they know two. They prove it to each other on each
/// connection and never send it (docs/adr/0025):
/// <code>
/// who connects: the preamble of version 2, 32 random bytes
/// who accepts:  1, 32 random bytes, a proof by each of its two secrets; or 0, when there is none in common
/// who connects: its proof, by the secret that both know; then frames
/// </code>
/// A proof is an HMAC-SHA256 over the side that gives it, the preamble and both random numbers: it is good for one side of one connection. Over TLS the
/// preamble has version 3, and the hash of the accepting side's certificate as each side sees it is proven too: whoever stands between them and shows another
/// certificate can't pass a proof on.
/// </summary>
public sealed class ClusterSecret
{
    internal const int RandomBytes = 32;
    internal const int ProofBytes = HMACSHA256.HashSizeInBytes;
    internal const int AnswerBytes = 1 + RandomBytes + (2 * ProofBytes);
    internal const byte Known = 1;
    internal const byte Unknown = 0;

    private const byte Connecting = 1;
    private const byte Accepting = 2;

    private readonly byte[] _first;
    private readonly byte[] _second;
    private bool _isOptional;

    /// <summary>A secret.</summary>
    /// <param name="first">Its text.</param>
    /// <param name="second">The text of the one that it replaces, or that replaces it; null when it isn't being changed.</param>
    public ClusterSecret(string first, string? second = null)
    {
        _first = Encoding.UTF8.GetBytes(first);
        _second = Encoding.UTF8.GetBytes(second ?? first);
    }

    /// <summary>Whether nodes without any secret are heard too, and spoken to: while it is switched on in a cluster that runs.</summary>
    public bool IsOptional
    {
        get => Volatile.Read(ref _isOptional);
        set => Volatile.Write(ref _isOptional, value);
    }

    /// <summary>What the accepting side answers to a random number.</summary>
    /// <param name="lane">The lane that the other side named.</param>
    /// <param name="theirs">Its random number.</param>
    /// <param name="own">This side's.</param>
    /// <param name="certificate">The hash of the accepting side's certificate; null in clear text.</param>
    internal byte[] Answer(TransportLane lane, ReadOnlySpan<byte> theirs, ReadOnlySpan<byte> own, byte[]? certificate = null) =>
        [Known, .. own, .. Prove(_first, Accepting, lane, theirs, own, certificate), .. Prove(_second, Accepting, lane, theirs, own, certificate)];

    /// <summary>The connecting side's proof, once the other side has given its own; null when that knows neither secret.</summary>
    /// <param name="lane">The lane that this side named.</param>
    /// <param name="own">Its random number.</param>
    /// <param name="answer">The <see cref="AnswerBytes"/> that came back.</param>
    /// <param name="certificate">The hash of the accepting side's certificate; null in clear text.</param>
    internal byte[]? Prove(TransportLane lane, ReadOnlySpan<byte> own, ReadOnlySpan<byte> answer, byte[]? certificate = null)
    {
        ReadOnlySpan<byte> theirs = answer.Slice(1, RandomBytes);
        ReadOnlySpan<byte> proofs = answer[(1 + RandomBytes)..];
        foreach (byte[] secret in (ReadOnlySpan<byte[]>)[_first, _second])
        {
            byte[] expected = Prove(secret, Accepting, lane, own, theirs, certificate);
            if (CryptographicOperations.FixedTimeEquals(expected, proofs[..ProofBytes])
                || CryptographicOperations.FixedTimeEquals(expected, proofs[ProofBytes..]))
            {
                return Prove(secret, Connecting, lane, own, theirs, certificate);
            }
        }

        return null;
    }

    /// <summary>Whether the connecting side has proved that it knows one of the secrets.</summary>
    /// <param name="lane">The lane that it named.</param>
    /// <param name="theirs">Its random number.</param>
    /// <param name="own">This side's.</param>
    /// <param name="proof">What it gave.</param>
    /// <param name="certificate">The hash of the accepting side's certificate; null in clear text.</param>
    internal bool IsProven(TransportLane lane, ReadOnlySpan<byte> theirs, ReadOnlySpan<byte> own, ReadOnlySpan<byte> proof, byte[]? certificate = null) =>
        CryptographicOperations.FixedTimeEquals(Prove(_first, Connecting, lane, theirs, own, certificate), proof)
        || CryptographicOperations.FixedTimeEquals(Prove(_second, Connecting, lane, theirs, own, certificate), proof);

    private static byte[] Prove(byte[] secret, byte side, TransportLane lane, ReadOnlySpan<byte> connecting, ReadOnlySpan<byte> accepting, byte[]? certificate)
    {
        Span<byte> preamble = stackalloc byte[PeerFraming.PreambleBytes];
        PeerFraming.WritePreamble(preamble, lane, PeerFraming.VersionProving(certificate));
        byte[] proven = [side, .. preamble, .. connecting, .. accepting, .. certificate ?? []];
        return HMACSHA256.HashData(secret, proven);
    }
}
