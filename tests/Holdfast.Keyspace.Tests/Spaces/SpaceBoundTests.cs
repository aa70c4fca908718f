using Holdfast.Api;
using Holdfast.Keyspace.Tests.Support;
using Holdfast.Primitives;
using static Holdfast.Keyspace.Tests.Spaces.SpaceKeyspace;

namespace Holdfast.Keyspace.Tests.Spaces;

public sealed class SpaceBoundTests
{
    private const int Keys = 1_000;
    private const int Repeats = (SpaceLimits.MaxVisitedKeys / Keys) + 2;

    private static readonly SpaceCompare AllExist = new(SpaceKeys.All, SpaceCompareField.Version, SpaceRelation.Greater);

    [Theory]
    [InlineData("compares")]
    [InlineData("nested")]
    [InlineData("sorted")]
    [InlineData("filtered")]
    [InlineData("past")]
    [InlineData("deletions")]
    public void A_transaction_that_would_visit_too_many_keys_changes_nothing(string kind)
    {
        using SpaceKeyspace space = Filled(OldLevels.BoundedSpaces);
        var first = new SpaceRange(SpaceKeys.All) { Limit = 1 };
        SpaceOperation repeated = kind switch
        {
            "nested" => new SpaceTxn([AllExist], [], []),
            "sorted" => first with { SortBy = SpaceSortField.ModRevision },
            "filtered" => first with { Modified = new RevisionBounds(100, 0) },
            "past" => first with { Revision = 1 },
            "deletions" => new SpaceDelete(new SpaceKeys(Bytes("k"), Bytes("l"))) { ReturnsPrevious = true },
            _ => first,
        };
        var txn = new SpaceTxn(
            [.. Enumerable.Repeat(AllExist, kind == "compares" ? Repeats : 0)], [Put("new"), .. Enumerable.Repeat(repeated, Repeats)], []);
        ulong checksum = space.State.Checksum;

        Assert.Equal(SpaceError.TooMuchWork, space.ErrorOf(SpaceCalls.Txn(Name, txn)));
        Assert.Equal(checksum, space.State.Checksum);
    }

    [Fact]
    public void Ranges_count_the_keys_that_their_transaction_puts()
    {
        using var space = new SpaceKeyspace(level: OldLevels.BoundedSpaces);
        var sorted = new SpaceRange(SpaceKeys.All) { Limit = 1, SortBy = SpaceSortField.Version };
        Assert.Equal(SpaceError.TooMuchWork, space.ErrorOf(Txn([.. Puts(), .. Enumerable.Repeat(sorted, Repeats)])));
    }

    [Fact]
    public void Pages_counts_and_branches_that_do_not_run_are_cheap()
    {
        using SpaceKeyspace space = Filled(OldLevels.BoundedSpaces);
        var all = new SpaceRange(SpaceKeys.All);
        SpaceOperation[] cheap =
            [.. Enumerable.Repeat(all with { Limit = 2 }, Keys), .. Enumerable.Repeat(all with { CountOnly = true }, Keys)];
        space.Run(SpaceCalls.Txn(Name, new SpaceTxn([AllExist], cheap, [.. Enumerable.Repeat(all, Keys)])));
    }

    [Fact]
    public void A_single_step_is_never_refused_for_its_work()
    {
        using SpaceKeyspace space = Filled(OldLevels.BoundedSpaces);
        var costly = AllExist with { Field = SpaceCompareField.Value, Relation = SpaceRelation.NotEqual, Value = new byte[1 << 20] };
        space.Run(SpaceCalls.Txn(Name, new SpaceTxn([costly], [Put("new")], [])));
        Assert.Equal(SpaceError.TooMuchWork, space.ErrorOf(SpaceCalls.Txn(Name, new SpaceTxn([costly, costly], [], []))));
    }

    [Fact]
    public void Entries_of_an_earlier_level_have_no_work_limit()
    {
        using SpaceKeyspace space = Filled(FeatureLevels.Spaces);
        space.Run(SpaceCalls.Txn(Name, new SpaceTxn([.. Enumerable.Repeat(AllExist, Repeats)], [Put("new")], [])));
        Assert.Equal(Keys + 1, space.Size.Keys);
    }

    [Theory]
    [InlineData(3_600_000, 5, 7)]
    [InlineData(0, 0, 10)]
    public void Freeing_by_size_takes_only_the_oldest_versions_and_only_if_compaction_is_on(long historyMs, long compacted, long versions)
    {
        using var space = new SpaceKeyspace(level: OldLevels.BoundedSpaces);
        for (int i = 0; i < 10; i++)
        {
            space.Run(Txn(Put("a", new string('x', 10_000))));
        }

        space.Advance(historyMs: historyMs, isMemoryShort: true, keptHistoryBytes: 65_000);

        Assert.Equal((compacted, versions), (space.Header.Compacted, space.Size.Versions));
    }

    [Theory]
    [InlineData(SpaceSortField.Value, false, 0, 0)]
    [InlineData(SpaceSortField.Value, true, 400, 0)]
    [InlineData(SpaceSortField.Version, true, 0, 342)]
    [InlineData(SpaceSortField.Value, false, 600, 84)]
    public void A_range_that_is_too_large_to_sort_at_once_keeps_its_order(SpaceSortField field, bool isDescending, int skip, int limit)
    {
        using var space = new SpaceKeyspace(Collect.Options with { ReadResultLimit = 64 << 10 });
        space.Run(Txn([.. Enumerable.Range(0, Keys).Select(static i => Put($"k{i:000}", $"{i % 7}"))]));

        SpaceRangeResult range =
            space.Range(new SpaceRange(SpaceKeys.All) { SortBy = field, IsDescending = isDescending, Skip = skip, Limit = limit });

        IEnumerable<int> sorted = Enumerable.Range(0, Keys).OrderBy(i => field == SpaceSortField.Value ? (isDescending ? -i : i) % 7 : 0);
        Assert.Equal(
            sorted.Skip(skip).Take(limit > 0 ? limit : Keys).Select(static i => Bytes($"k{i:000}")),
            range.Items.Select(static item => item.Key.ToArray()));
        Assert.Equal(limit > 0, range.More);
    }

    private static IEnumerable<SpacePut> Puts() => Enumerable.Range(0, Keys).Select(static i => Put($"k{i}"));

    private static SpaceKeyspace Filled(uint level)
    {
        var space = new SpaceKeyspace(level: level);
        space.Run(Txn([.. Puts()]));
        return space;
    }
}
