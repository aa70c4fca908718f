using System.Buffers.Binary;
using Holdfast.Net.Loop;

namespace Holdfast.Net.Peers;

/// <summary>Puts together the frames of a <see cref="PieceSender"/>. Its memory grows only with the bytes that have arrived.</summary>
/// <param name="maxFrameBytes">Longer frames are cut to <see cref="HeadBytes"/>, since this node has no memory for them.</param>
internal sealed class PieceReceiver(long maxFrameBytes)
{
    /// <summary>Enough for the headers, so that the receiver can fail the request that the frame belongs to.</summary>
    private const int HeadBytes = 128;

    private InputBuffer _buffer;
    private int _frameBytes;
    private int _missingBytes;

    public bool IsIncomplete => _missingBytes > 0;

    /// <summary>The frame that the last piece has completed, valid until <see cref="Release"/>; otherwise empty.</summary>
    public ReadOnlySpan<byte> TakeCompleted() => _missingBytes == 0 ? _buffer.HandOver() : default;

    /// <summary>Takes the next piece. False if it is malformed, or doesn't continue the current frame.</summary>
    public bool TryAdd(ReadOnlySpan<byte> piece)
    {
        if (!BinaryPrimitives.TryReadInt32LittleEndian(piece, out int frameBytes) || (_missingBytes > 0 && frameBytes != _frameBytes))
        {
            return false;
        }

        ReadOnlySpan<byte> bytes = piece[PeerFraming.LengthBytes..];
        int missingBytes = _missingBytes > 0 ? _missingBytes : frameBytes;
        if (bytes.Length > missingBytes)
        {
            return false;
        }

        (_frameBytes, _missingBytes) = (frameBytes, missingBytes - bytes.Length);
        int keptBytes = frameBytes <= maxFrameBytes ? frameBytes : HeadBytes;
        bytes = bytes[..Math.Min(bytes.Length, keptBytes - _buffer.Length)];
        while (!bytes.IsEmpty)
        {
            Span<byte> room = _buffer.Room(keptBytes).Span;
            int count = Math.Min(room.Length, bytes.Length);
            bytes[..count].CopyTo(room);
            _buffer.Commit(count);
            bytes = bytes[count..];
        }

        return true;
    }

    public void Release() => _buffer.Release();
}
