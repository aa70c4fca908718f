using System.Buffers;

namespace Holdfast.Keyspace.Tests.Memory;

public sealed class ResultBufferTests
{
    [Theory]
    [InlineData(10, 10, true)]
    [InlineData(1 << 20, 10, false)]
    [InlineData(10, 1 << 20, false)]
    public void A_large_part_stays_in_place_if_the_other_contents_fit_around_it(int before, int after, bool staysInPlace)
    {
        byte[] part = new byte[ResultBuffer.MaxCopiedBytes + 1];
        byte[] around = new byte[before + after];
        var random = new Random(1);
        random.NextBytes(part.AsSpan(0, 1 << 20));
        random.NextBytes(around);
        (ResultBuffer source, ResultBuffer buffer) = (new(), new());
        source.Append([1, .. part, 2]);
        buffer.Write(around);
        ReadOnlySpan<byte> inSource = source.WrittenSpan[1..^1];

        buffer.Insert(before, inSource, source);

        Assert.True(buffer.WrittenSpan.SequenceEqual((byte[])[.. around[..before], .. part, .. around[before..]]));
        Assert.Equal(staysInPlace, buffer.WrittenSpan.Overlaps(inSource));
        Assert.Equal(staysInPlace, source.Capacity == 0);
    }
}
