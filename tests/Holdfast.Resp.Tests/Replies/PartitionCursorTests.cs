using Holdfast.Resp.Listings;

namespace Holdfast.Resp.Tests.Replies;

public sealed class PartitionCursorTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    [InlineData(5)]
    [InlineData(16)]
    [InlineData(1000)]
    [InlineData(1024)]
    public void Partitions_cut_the_slots_without_a_gap_or_an_overlap(int partitions)
    {
        Assert.Equal(0, PartitionCursor.First(0, partitions));
        Assert.Equal(partitions - 1, PartitionCursor.Partition(PartitionCursor.Limit - 1, partitions));
        for (int p = 1; p < partitions; p++)
        {
            long first = PartitionCursor.First(p, partitions);
            Assert.Equal(p, PartitionCursor.Partition(first, partitions));
            Assert.Equal(p - 1, PartitionCursor.Partition(first - 1, partitions));
        }
    }

    [Fact]
    public void A_cut_that_is_not_even_is_where_the_store_has_it()
    {
        // 16384 / 3 = 5461.33: a scan that began the second partition at 5462 would miss the keys of a slot.
        Assert.Equal(PartitionCursor.AtSlot(5461), PartitionCursor.First(1, 3));
        Assert.Equal(PartitionCursor.AtSlot(10922), PartitionCursor.First(2, 3));
    }
}
