namespace Holdfast.Buffers.Tests;

public sealed class SharedArraysTests
{
    private const int Room = 100;

    private readonly ArraySegment<byte> _contents = new(new byte[Room + SharedArrays.MinBytes + 10], Room, SharedArrays.MinBytes + 10);

    [Fact]
    public void Bytes_are_kept_without_a_copy_only_once_they_are_shared()
    {
        Assert.NotSame(_contents.Array, SharedArrays.Keep(_contents).Array);

        SharedArrays.Add(_contents);

        ArraySegment<byte> kept = SharedArrays.Keep(_contents.AsSpan(10));
        Assert.Same(_contents.Array, kept.Array);
        Assert.Equal((Room + 10, SharedArrays.MinBytes), (kept.Offset, kept.Count));
    }

    [Fact]
    public void A_header_never_overwrites_bytes_that_somebody_may_read()
    {
        SharedArrays.Add(_contents);

        Assert.False(SharedArrays.TryClaimHeader(_contents, Room + 1, out _));
        Assert.False(SharedArrays.TryClaimHeader(_contents.AsSpan(10), 10, out _));
        Assert.True(SharedArrays.TryClaimHeader(_contents, 10, out ArraySegment<byte> withHeader));
        Assert.Equal((Room - 10, _contents.Count + 10), (withHeader.Offset, withHeader.Count));
        Assert.False(SharedArrays.TryClaimHeader(_contents, 10, out _));

        SharedArrays.ReleaseHeader(_contents, 10);
        Assert.False(SharedArrays.TryClaimHeader(_contents, 11, out _));
        Assert.True(SharedArrays.TryClaimHeader(_contents, 10, out _));
    }

    [Fact]
    public void A_buffer_never_reuses_the_array_that_it_has_handed_over()
    {
        var buffer = new PooledBuffer(leastBytes: 0, keptBytes: int.MaxValue);
        buffer.GetSpan(SharedArrays.MinBytes);
        buffer.Advance(SharedArrays.MinBytes);

        ReadOnlySpan<byte> handed = buffer.HandOver();
        buffer.Clear();

        Assert.True(SharedArrays.TryFind(handed, out _));
        Assert.False(buffer.GetSpan(SharedArrays.MinBytes).Overlaps(handed));
    }
}
