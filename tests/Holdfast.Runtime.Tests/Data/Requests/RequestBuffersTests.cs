using Holdfast.Runtime.Data.Requests;

namespace Holdfast.Runtime.Tests.Data.Requests;

public sealed class RequestBuffersTests
{
    private readonly RequestBuffers _buffers = new();

    [Fact]
    public void An_array_of_any_length_holds_its_request()
    {
        for (int length = 0; length <= 9_000; length++)
        {
            byte[] bytes = _buffers.Rent(length);
            Assert.InRange(bytes.Length, length, Math.Max(64, 2 * length));
            _buffers.Return(bytes);
        }
    }

    [Fact]
    public void A_thousand_arrays_in_use_are_distinct_and_all_reused()
    {
        HashSet<byte[]> first = [.. Enumerable.Range(0, 1_000).Select(_ => _buffers.Rent(300))];
        Assert.Equal(1_000, first.Count);
        foreach (byte[] bytes in first)
        {
            _buffers.Return(bytes);
        }

        Assert.True(first.SetEquals(Enumerable.Range(0, 1_000).Select(_ => _buffers.Rent(400))));
    }

    [Fact]
    public void An_offered_array_is_shared_once_and_reused_only_after_both_owners_return_it()
    {
        const int Length = 100_000;
        byte[] offered = _buffers.Rent(Length);
        _buffers.Offer(offered);

        Assert.NotSame(offered, _buffers.Keep(offered.AsSpan(1, Length - 1)));
        Assert.Same(offered, _buffers.Keep(offered.AsSpan(0, Length)));
        Assert.NotSame(offered, _buffers.Keep(offered.AsSpan(0, Length)));
        _buffers.Return(offered);

        Assert.NotSame(offered, _buffers.Rent(Length));
        Assert.NotSame(offered, _buffers.Keep(offered.AsSpan(0, Length)));
    }
}
