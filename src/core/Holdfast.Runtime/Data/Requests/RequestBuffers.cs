using System.Buffers;
using System.Numerics;
using Holdfast.Buffers;

namespace Holdfast.Runtime.Data.Requests;

/// <summary>
/// One engine's pool of arrays for waiting requests. The shared pool keeps only a few dozen arrays of a size, while thousands of
/// pipelined requests may wait at once, and <see cref="ArrayPool{T}.Create()"/> takes a lock for each call. Not thread-safe.
/// </summary>
internal sealed class RequestBuffers
{
    private const int MinBytesLog2 = 6;
    private const int MaxBytesLog2 = 12;
    private const int MaxBytes = 1 << MaxBytesLog2;
    private const int MaxFreePerSize = 4096;

    private readonly Stack<FreeArray>[] _free =
        [.. Enumerable.Range(0, MaxBytesLog2 - MinBytesLog2 + 1).Select(static _ => new Stack<FreeArray>())];

    private byte[]? _offered;
    private bool _isOfferTaken;

    /// <summary>The tables that pipelining sessions borrow for their open requests.</summary>
    public Stack<Dictionary<OpenRequests.Number, OpenRequest>> SpareTables { get; } = new();

    /// <summary>An array of at least this length, with arbitrary contents.</summary>
    public byte[] Rent(int length)
    {
        if (length > MaxBytes)
        {
            return BufferPool.Rent(length);
        }

        int log2 = Math.Max(MinBytesLog2, BitOperations.Log2(BitOperations.RoundUpToPowerOf2((uint)length)));
        return _free[log2 - MinBytesLog2].TryPop(out FreeArray free) ? free.Bytes : new byte[1 << log2];
    }

    /// <summary>Lets one more owner share a large array, until it is next returned. Both owners must return it.</summary>
    public void Offer(byte[] bytes) => _offered ??= bytes.Length > MaxBytes ? bytes : null;

    /// <summary>An array that starts with these bytes: the offered one if they are there already, and otherwise a copy.</summary>
    public byte[] Keep(ReadOnlySpan<byte> contents)
    {
        if (_offered is not null && !_isOfferTaken && _offered.AsSpan().Overlaps(contents, out int offset) && offset == 0)
        {
            _isOfferTaken = true;
            return _offered;
        }

        byte[] copy = Rent(contents.Length);
        contents.CopyTo(copy);
        return copy;
    }

    /// <summary>Takes back an array from <see cref="Rent"/> or <see cref="Keep"/>.</summary>
    public void Return(byte[] bytes)
    {
        if (bytes == _offered)
        {
            (bool hasOtherOwner, _offered, _isOfferTaken) = (_isOfferTaken, null, false);
            if (hasOtherOwner)
            {
                return;
            }
        }

        if (bytes.Length > MaxBytes)
        {
            BufferPool.Return(bytes);
        }
        else if (_free[BitOperations.Log2((uint)bytes.Length) - MinBytesLog2] is { Count: < MaxFreePerSize } free)
        {
            free.Push(new FreeArray(bytes));
        }
    }

    /// <summary>Leaves all free arrays to the collector.</summary>
    public void Clear()
    {
        Array.ForEach(_free, static free => free.Clear());
        SpareTables.Clear();
    }

    // Storing a struct needs no check for array covariance.
    private readonly record struct FreeArray(byte[] Bytes);
}
