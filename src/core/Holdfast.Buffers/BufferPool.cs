using System.Buffers;
using System.Numerics;

namespace Holdfast.Buffers;

/// <summary>
/// The arrays that hold data in flight, for the whole process. .NET's shared pool rounds a size up to a power of two, and keeps dozens of
/// arrays of each size per core, which for large arrays is more than a small node's heap. Thread-safe.
/// </summary>
public static class BufferPool
{
    /// <summary>Arrays up to this size come from .NET's pool, which needs no lock.</summary>
    private const int SmallBytes = 64 << 10;

    private const int SizesPerDoubling = 4;
    private const int MaxIdleArrays = 512;

    private static readonly Lock Lock = new();

    // The oldest first.
    private static readonly List<byte[]> Idle = [];
    private static long s_idleBytes;

    /// <summary>How much memory the unused large arrays may keep.</summary>
    public static long MaxIdleBytes { get; set; } = 256 << 20;

    /// <summary>Is given the part of each new large array that is about to be filled.</summary>
    public static Action<Span<byte>>? Prepare { get; set; }

    /// <summary>An array of at least this length, with arbitrary contents. Its length depends only on the argument.</summary>
    public static byte[] Rent(int length)
    {
        if (length <= SmallBytes)
        {
            return ArrayPool<byte>.Shared.Rent(length);
        }

        long step = (1 << BitOperations.Log2((uint)length)) / SizesPerDoubling;
        int size = (int)Math.Min((length + step - 1) / step * step, Array.MaxLength);
        lock (Lock)
        {
            for (int i = Idle.Count - 1; i >= 0; i--)
            {
                if (Idle[i].Length == size)
                {
                    return Take(i);
                }
            }
        }

        byte[] array = LargeArrays.Allocate(size);
        Prepare?.Invoke(array.AsSpan(0, length));
        return array;
    }

    /// <summary>Takes back an array from <see cref="Rent"/>, or an empty one.</summary>
    public static void Return(byte[] array)
    {
        if (array.Length <= SmallBytes)
        {
            ArrayPool<byte>.Shared.Return(array);
            return;
        }

        if (array.Length > MaxIdleBytes)
        {
            return;
        }

        lock (Lock)
        {
            Idle.Add(array);
            s_idleBytes += array.Length;
            while (s_idleBytes > MaxIdleBytes || Idle.Count > MaxIdleArrays)
            {
                Take(0);
            }
        }
    }

    /// <summary>Leaves the unused large arrays to the garbage collector.</summary>
    public static void Clear()
    {
        lock (Lock)
        {
            Idle.Clear();
            s_idleBytes = 0;
        }
    }

    private static byte[] Take(int index)
    {
        byte[] array = Idle[index];
        Idle.RemoveAt(index);
        s_idleBytes -= array.Length;
        return array;
    }
}
