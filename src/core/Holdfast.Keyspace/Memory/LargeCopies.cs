using System.Buffers;

namespace Holdfast.Keyspace;

/// <summary>Fills buffers with hundreds of megabytes at once. The page faults of new memory cost far more than the copy.</summary>
public static class LargeCopies
{
    /// <summary>From this size on, memory is backed by huge pages.</summary>
    public const int MinBytes = 8 << 20;

    // Without room for the small items that follow, the buffer would double and be copied again.
    private const int SlackBytes = 256 << 10;

    /// <summary>Like <see cref="IBufferWriter{T}.GetSpan"/>, but the memory for a large size is quick to fill.</summary>
    public static Span<byte> Reserve(this IBufferWriter<byte> output, int size)
    {
        Span<byte> room = output.GetSpan(size < MinBytes ? size : 0);
        if (room.Length < size)
        {
            room = output.GetSpan(size + SlackBytes);
            Prepare(room[..size]);
        }

        return room;
    }

    /// <summary>Writes bytes. Unlike <see cref="BuffersExtensions.Write"/>, it makes the buffer grow at most once.</summary>
    public static void Append(this IBufferWriter<byte> output, ReadOnlySpan<byte> bytes)
    {
        bytes.CopyTo(output.Reserve(bytes.Length));
        output.Advance(bytes.Length);
    }

    /// <summary>Makes new memory quick to fill, if it is large.</summary>
    public static unsafe void Prepare(Span<byte> memory)
    {
        if (memory.Length >= MinBytes)
        {
            fixed (byte* start = memory)
            {
                HugeMemory.PreferHugePages(start, (nuint)memory.Length);
            }
        }
    }
}
