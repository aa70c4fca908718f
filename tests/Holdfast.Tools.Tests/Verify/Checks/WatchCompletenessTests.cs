using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Verify.Tests.Checks;

public sealed class WatchCompletenessTests
{
    private const int Reader = 9;

    private readonly ClientOperation _put = new() { Invoked = 1, Completed = 2, Key = "a", Operation = Operation.Put, Value = "1", Revision = 4, Outcome = OperationOutcome.Done };

    [Fact]
    public void Who_watches_all_keys_misses_no_revision() =>
        Assert.Contains("after revision 2, it reported", Check(new WatchedPartition(default, [Told(1, "b"), Told(2, "b"), Told(4, "a")], 0)), StringComparison.Ordinal);

    [Fact]
    public void Who_watches_some_keys_is_told_all_changes_of_these_in_order()
    {
        Assert.Null(Check(Some(Told(2, "b"), Told(4, "a"))));
        Assert.Contains("the watch missed this write", Check(Some(Told(2, "b"))), StringComparison.Ordinal);
        Assert.Contains("after revision 4, it reported", Check(Some(Told(4, "a"), Told(2, "b"))), StringComparison.Ordinal);
        Assert.Matches("the watch reported .+, which does not match the write ", Check(Some(Told(4, "b"))));
    }

    [Fact]
    public void A_marker_may_skip_revisions()
    {
        var watch = new WatchedPartition(default, [Told(1, "b"), Told(4, "a")], 0);

        Assert.Null(Check(watch with { MarkerRevisions = new HashSet<ulong> { 3 } }));
        Assert.Contains("after revision 2", Check(watch with { MarkerRevisions = new HashSet<ulong> { 2 } }), StringComparison.Ordinal);
    }

    [Fact]
    public void A_change_that_two_partitions_report_is_found()
    {
        WatchedPartition[] watches = [Some(Told(4, "a")), Some(Told(4, "a")) with { Partition = new PartitionId(1) }];

        Assert.Contains("both reported", WatchCompleteness.Check(watches, mayHaveGaps: false, [_put], Reader), StringComparison.Ordinal);
    }

    private static WatchedPartition Some(params WatchedChange[] changes) => new(default, changes, 0) { HasAllKeys = false };

    private static WatchedChange Told(ulong revision, string key) => new(revision, ChangeKind.Put, key, "1", false, default);

    private string? Check(WatchedPartition watch) => WatchCompleteness.Check([watch], mayHaveGaps: false, [_put], Reader);
}
