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

    [Fact]
    public void A_finished_target_continues_a_deletion_where_the_source_was()
    {
        var deletion = new PartitionProgress<ClearPosition>(Three)
        {
            [Ids[0]] = new([5], new Revision(90)),
            [Ids[1]] = new(null, new Revision(7)),
            [Ids[2]] = new([1], new Revision(99)),
        };

        deletion.Follow(Move(Three, Ids[1]), ClearPosition.Earlier);

        Assert.Equal([(5, 90), (5, 90), (1, 99)], Ids[..3].Select(id => ((int)deletion[id]!.Next![0], (int)deletion[id]!.Bound.Value)));
    }

    [Fact]
    public void A_new_partition_inherits_the_position_of_its_source()
    {
        var done = new ClearPosition(null, new Revision(4));
        var deletion = new PartitionProgress<ClearPosition>(Three) { [Ids[0]] = done };

        deletion.Follow(Move(Three.WithPartitions(4), Ids[3]), ClearPosition.Earlier);

        Assert.Equal([done, null, null, done], Ids.Select(id => deletion[id]));
    }

    [Fact]
    public void A_target_starts_again_if_the_source_had_not_started()
    {
        var deletion = new PartitionProgress<ClearPosition>(Three) { [Ids[1]] = new(null, new Revision(7)) };

        deletion.Follow(Move(Three, Ids[1]), ClearPosition.Earlier);

        Assert.Null(deletion[Ids[1]]);
    }

    private static SlotLayout Move(SlotLayout layout, PartitionId target) => layout.WithMove(SlotRange.Of(0, 8), target).AfterMove(8);
}
