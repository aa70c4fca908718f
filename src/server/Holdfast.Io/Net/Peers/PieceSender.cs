using System.Buffers;
using System.Buffers.Binary;
using Holdfast.Net.Loop;

namespace Holdfast.Net.Peers;

/// <summary>Feeds large frames to a connection in pieces, so that other frames wait for only a little output.</summary>
internal sealed class PieceSender
{
    private const int PieceBytes = 256 * 1024;
    private const int MaxPendingBytes = 4 * PieceBytes;

    private readonly Queue<(ReadOnlyMemory<byte> Bytes, int FrameBytes)> _parts = new();
    private int _offset;

    /// <summary>The bytes that are not in the connection's output yet.</summary>
    public long UnsentBytes { get; private set; }

    public void Add(ReadOnlyMemory<byte> head, ReadOnlyMemory<byte> rest)
    {
        int frameBytes = head.Length + rest.Length;
        _parts.Enqueue((head, frameBytes));
        if (!rest.IsEmpty)
        {
            _parts.Enqueue((rest, frameBytes));
        }

        UnsentBytes += frameBytes;
    }

    /// <summary>Writes pieces while the connection has little output. If some are left, the connection reports when it drains.</summary>
    public void Feed(LoopConnection connection)
    {
        while (_parts.TryPeek(out (ReadOnlyMemory<byte> Bytes, int FrameBytes) part)
            && connection is { IsOpen: true, PendingOutput: < MaxPendingBytes })
        {
            ReadOnlySpan<byte> piece = part.Bytes.Span.Slice(_offset, Math.Min(PieceBytes, part.Bytes.Length - _offset));
            Span<byte> header = connection.Output.GetSpan(2 * PeerFraming.LengthBytes);
            BinaryPrimitives.WriteUInt32LittleEndian(header, PeerFraming.PieceFlag | (uint)(PeerFraming.LengthBytes + piece.Length));
            BinaryPrimitives.WriteInt32LittleEndian(header[PeerFraming.LengthBytes..], part.FrameBytes);
            connection.Output.Advance(2 * PeerFraming.LengthBytes);
            connection.Output.Write(piece);
            UnsentBytes -= piece.Length;
            _offset += piece.Length;
            if (_offset == part.Bytes.Length)
            {
                _parts.Dequeue();
                _offset = 0;
            }
        }
    }

    /// <summary>Drops all frames, because their connection has ended.</summary>
    public void Clear()
    {
        _parts.Clear();
        (_offset, UnsentBytes) = (0, 0);
    }
}
