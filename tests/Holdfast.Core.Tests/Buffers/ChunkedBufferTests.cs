using System.Buffers;

namespace Holdfast.Buffers.Tests;

public sealed class ChunkedBufferTests
{
    [Fact]
    public void Written_and_kept_bytes_stay_in_order_and_whole_writes_stay_in_one_chunk()
    {
        var random = new Random(1);
        var buffer = new ChunkedBuffer();
        for (int round = 0; round < 20; round++)
        {
            var expected = new ArrayBufferWriter<byte>();
            HashSet<int> ends = [];
            for (int i = 0; i < 30; i++)
            {
                byte[] bytes = new byte[random.Next(1, 2 << random.Next(20))];
                random.NextBytes(bytes);
                expected.Write(bytes);
                ends.Add(expected.WrittenCount);
                if (random.Next(4) == 0)
                {
                    buffer.Keep(bytes);
                }
                else
                {
                    buffer.WriteWhole(bytes);
                }
            }

            int end = 0;
            Assert.All(buffer.Chunks.ToArray(), chunk => Assert.True(ends.Remove(end += chunk.Length)));
            Assert.Equal(expected.WrittenCount, buffer.Length);
            Assert.True(buffer.Join().SequenceEqual(expected.WrittenSpan));
            buffer.Clear();
        }
    }

    [Fact]
    public void Growing_takes_little_more_memory_than_the_contents()
    {
        var buffer = new ChunkedBuffer();
        byte[] bytes = new byte[1_000];
        long before = GC.GetAllocatedBytesForCurrentThread();
        for (int i = 0; i < 5_000; i++)
        {
            buffer.WriteWhole(bytes);
        }

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, buffer.Length + (3 * ChunkedBuffer.ChunkBytes));
    }
}
