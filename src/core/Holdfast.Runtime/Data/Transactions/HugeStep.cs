using Holdfast.Buffers;

namespace Holdfast.Runtime.Data.Transactions;

/// <summary>
/// An encoded step whose operations are copied into it in slices. Filling 200 MB of new memory at once can take half a second in a virtual
/// machine (docs/adr/0076).
/// </summary>
/// <param name="number">The number that its reply will carry.</param>
/// <param name="encoded">The step, with a gap for the operations.</param>
/// <param name="gapAt">Where that gap starts.</param>
/// <param name="operations">The operations, which must not change meanwhile.</param>
internal sealed class HugeStep(ulong number, PooledBuffer encoded, int gapAt, ChunkedBuffer operations)
{
    private const int SliceBytes = 4 << 20;

    private ReadOnlyMemory<byte> _uncopied;
    private int _nextChunk;
    private int _copiedBytes;

    public ulong Number => number;

    public PooledBuffer Encoded => encoded;

    /// <summary>Copies a slice; true once the step is complete.</summary>
    public bool CopySlice()
    {
        for (long end = Math.Min(_copiedBytes + SliceBytes, operations.Length); _copiedBytes < end;)
        {
            _uncopied = _uncopied.IsEmpty ? operations[_nextChunk++] : _uncopied;
            int length = (int)Math.Min(_uncopied.Length, end - _copiedBytes);
            encoded.Overwrite(gapAt + _copiedBytes, _uncopied.Span[..length]);
            _uncopied = _uncopied[length..];
            _copiedBytes += length;
        }

        return _copiedBytes == operations.Length;
    }
}
