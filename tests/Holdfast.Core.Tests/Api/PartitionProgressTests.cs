using Holdfast.Primitives;

namespace Holdfast.Api.Tests;

public class PartitionProgressTests
{
    private static readonly SlotLayout Three = new(3);
    private static readonly PartitionId[] Ids = [new(0), new(1), new(2), new(3)];

    [Fact]
    public void Only_the_partitions_of_a_move_start_again()
    {
        var counts = new PartitionProgress<long?>(Three) { [Ids[0]] = 10, [Ids[1]] = 11, [Ids[2]] = 12 };

        Assert.Equal([Ids[0], Ids[3]], counts.Follow(Move(Three.WithPartitions(4), Ids[3])));

        Assert.Equal([null, 11, 12, null], Ids.Select(id => counts[id]));
    }

    private static SlotLayout Move(SlotLayout layout, PartitionId target) => layout.WithMove(SlotRange.Of(0, 8), target).AfterMove(8);
}
