using System.Text;

namespace Holdfast.Transfer.Input;

/// <summary>Converts text to valid UTF-8. Unlike the framework's transcoding stream, it knows the line of invalid bytes.</summary>
/// <param name="input">The text, without a byte order mark.</param>
/// <param name="encoding">Its encoding, which throws on invalid bytes.</param>
internal sealed class DecodedStream(Stream input, Encoding encoding) : AsyncInputStream
{
    private const int ChunkBytes = 16 * 1024;

    private readonly Decoder _decoder = encoding.GetDecoder();
    private readonly byte[] _chunk = new byte[ChunkBytes];
    private readonly char[] _chars = new char[encoding.GetMaxCharCount(ChunkBytes)];
    private LineCounter _lines = new();
    private ReadOnlyMemory<byte> _decoded;
    private bool _hasEnded;

    /// <exception cref="InvalidTextException">The next chunk has invalid bytes.</exception>
    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        while (_decoded.IsEmpty && !_hasEnded)
        {
            int read = await input.ReadAsync(_chunk, cancellationToken);
            _hasEnded = read == 0;
            _decoded = Decode(_chunk.AsSpan(0, read));
        }

        int count = Math.Min(buffer.Length, _decoded.Length);
        _decoded[..count].CopyTo(buffer);
        _decoded = _decoded[count..];
        return count;
    }

    private byte[] Decode(ReadOnlySpan<byte> bytes)
    {
        try
        {
            // Counting validates the bytes without changing the decoder's state, so they can be decoded again after a failure.
            _ = _decoder.GetCharCount(bytes, _hasEnded);
            return Convert(bytes);
        }
        catch (DecoderFallbackException)
        {
            CountValidLines(bytes);
            throw new InvalidTextException(_lines.Line, $"the text is not {encoding.WebName.ToUpperInvariant()}", "windows-1252");
        }
    }

    private void CountValidLines(ReadOnlySpan<byte> bytes)
    {
        try
        {
            for (int i = 0; i < bytes.Length; i++)
            {
                _ = Convert(bytes.Slice(i, 1));
            }
        }
        catch (DecoderFallbackException)
        {
            // The counter has reached the invalid bytes.
        }
    }

    private byte[] Convert(ReadOnlySpan<byte> bytes)
    {
        byte[] utf8 = Encoding.UTF8.GetBytes(_chars, 0, _decoder.GetChars(bytes, _chars, _hasEnded));
        _lines.Pass(new(utf8));
        return utf8;
    }
}
