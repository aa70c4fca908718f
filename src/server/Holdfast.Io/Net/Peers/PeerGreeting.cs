using System.Buffers;
using System.Security.Cryptography;
using Holdfast.Net.Loop;
using Holdfast.Primitives;

namespace Holdfast.Net.Peers;

/// <summary>What comes before frames on a connection that another node made: who can't prove the cluster's secret gets no further.</summary>
/// <param name="secret">The cluster's secret; null when it has none.</param>
/// <param name="certificate">The hash of the certificate that this side showed; null in clear text.</param>
internal sealed class PeerGreeting(ClusterSecret? secret, byte[]? certificate)
{
    private const int HelloBytes = PeerFraming.PreambleBytes + ClusterSecret.RandomBytes;

    private byte[]? _theirs;
    private byte[] _own = [];

    /// <summary>Whether frames may follow.</summary>
    public bool IsOver { get; private set; }

    /// <summary>Why the connection is to be refused; null while it isn't.</summary>
    public RefusalReason? Refusal { get; private set; }

    /// <summary>The connection's first lane, once <see cref="IsOver"/>.</summary>
    public TransportLane Lane { get; private set; }

    /// <summary>Takes bytes that came, and writes what is to be answered. Returns how many it consumed.</summary>
    public int Take(ReadOnlySpan<byte> data, IBufferWriter<byte> output)
    {
        if (_theirs is not null)
        {
            return TakeProof(data);
        }

        if (data.Length < PeerFraming.PreambleBytes)
        {
            return 0;
        }

        Lane = PeerFraming.LaneOf(data);
        switch (PeerFraming.VersionOf(data))
        {
            case PeerFraming.Version when secret is null or { IsOptional: true }:
                IsOver = true;
                return PeerFraming.PreambleBytes;
            case PeerFraming.Version:
                return Refuse(RefusalReason.SecretUnknown, output);
            case { } version when version == PeerFraming.VersionProving(certificate):
                return secret is null ? Refuse(RefusalReason.SecretNotSet, output)
                    : data.Length < HelloBytes ? 0 : Answer(secret, data[PeerFraming.PreambleBytes..HelloBytes], output);
            default:
                Refusal = RefusalReason.MalformedFrame;
                return 0;
        }
    }

    private int Answer(ClusterSecret known, ReadOnlySpan<byte> theirs, IBufferWriter<byte> output)
    {
        _theirs = theirs.ToArray();
        _own = RandomNumberGenerator.GetBytes(ClusterSecret.RandomBytes);
        output.Write(known.Answer(Lane, _theirs, _own, certificate));
        return HelloBytes;
    }

    private int TakeProof(ReadOnlySpan<byte> data)
    {
        if (data.Length < ClusterSecret.ProofBytes)
        {
            return 0;
        }

        IsOver = secret!.IsProven(Lane, _theirs, _own, data[..ClusterSecret.ProofBytes], certificate);
        Refusal = IsOver ? null : RefusalReason.SecretUnknown;
        return ClusterSecret.ProofBytes;
    }

    /// <summary>The other side is told, so that it doesn't take this for a lost connection.</summary>
    private int Refuse(RefusalReason reason, IBufferWriter<byte> output)
    {
        output.Write([ClusterSecret.Unknown]);
        Refusal = reason;
        return 0;
    }
}
