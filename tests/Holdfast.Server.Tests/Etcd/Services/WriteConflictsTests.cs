using Grpc.Core;
using Holdfast.Api;
using static Holdfast.Etcd.Tests.Samples;

namespace Holdfast.Etcd.Tests.Services;

public sealed class WriteConflictsTests
{
    private static readonly string[] Names = ["\0", "a", "a\0", "aa", "b", "c", "d", "e", "f", "g", "\u0080", "\u00ff"];

    [Fact]
    public void Two_puts_of_one_key_are_refused() =>
        AssertRefused("duplicate key given in txn request", () => WriteConflicts.Check([Put("a"), Put("b"), Put("a")]));

    [Theory]
    [InlineData("b", "", "b", true)]
    [InlineData("b", "", "b\0", false)]
    [InlineData("b", "d", "a", false)]
    [InlineData("b", "d", "b", true)]
    [InlineData("b", "d", "c\u00ff", true)]
    [InlineData("b", "d", "d", false)]
    [InlineData("d", "b", "c", false)]
    [InlineData("a", "\u00ff", "\u0080", true)]
    public void A_put_conflicts_with_a_deletion_of_its_key_in_either_order(string start, string end, string key, bool conflicts)
    {
        Assert.Equal(conflicts, IsRefused(Delete(start, end), Put(key)));
        Assert.Equal(conflicts, IsRefused(Put(key), Delete(start, end)));
    }

    [Fact]
    public void Deletions_may_overlap() => Assert.False(IsRefused(Delete("a", "d"), Delete("b"), Delete("c", "f")));

    [Fact]
    public void A_transaction_may_replace_all_keys() => Assert.False(IsRefused(Delete("\0", "\0"), Put("a")));

    [Fact]
    public void The_two_branches_of_a_nested_transaction_may_write_the_same_key()
    {
        Assert.False(IsRefused(Txn([Put("a")], [Put("a")])));
        Assert.False(IsRefused(Txn([Delete("a")], [Put("a")])));
    }

    [Fact]
    public void The_writes_of_a_nested_transaction_count_in_the_outer_one()
    {
        Assert.True(IsRefused(Txn([Put("a"), Put("a")])));
        Assert.True(IsRefused(Put("a"), Txn([], [Txn([Put("a")])])));
        Assert.True(IsRefused(Txn([Put("a")]), Txn([], [Put("a")])));
        Assert.True(IsRefused(Put("b"), Txn([], [Delete("a", "c")])));
        Assert.True(IsRefused(Txn([Put("b")]), Delete("a", "c")));
    }

    [Fact]
    public void Random_transactions_get_the_verdict_of_a_naive_check()
    {
        const int Seeds = 5000;
        int refused = 0;
        for (int seed = 0; seed < Seeds; seed++)
        {
            SpaceOperation[] branch = RandomBranch(new Random(seed), depth: 2);
            bool conflicts = HasConflict(branch);
            Assert.True(conflicts == IsRefused(branch), $"seed {seed}");
            refused += conflicts ? 1 : 0;
        }

        Assert.InRange(refused, Seeds / 10, Seeds * 9 / 10);
    }

    private static bool IsRefused(params SpaceOperation[] branch) =>
        Record.Exception(() => WriteConflicts.Check(branch)) is { } failure
        && Assert.IsType<RpcException>(failure).Is(SpaceError.DuplicateKey);

    private static SpaceOperation[] RandomBranch(Random random, int depth)
    {
        string Name() => Names[random.Next(Names.Length)];
        SpaceOperation Next() => random.Next(depth > 0 ? 6 : 5) switch
        {
            0 => Put(Name()),
            1 => Delete(Name()),
            < 5 => Delete(Name(), Name()),
            _ => Txn(RandomBranch(random, depth - 1), RandomBranch(random, depth - 1)),
        };
        return [.. Enumerable.Range(0, random.Next(8)).Select(_ => Next())];
    }

    // Compares each pair. etcd checks deletions, then nested transactions, then puts, each only against what it has already seen.
    private static bool HasConflict(IReadOnlyList<SpaceOperation> branch)
    {
        SpaceOperation[] ordered = [.. branch.OrderBy(operation => operation switch { SpaceDelete => 0, SpaceTxn => 1, _ => 2 })];
        return branch.OfType<SpaceTxn>().Any(nested => HasConflict(nested.Success) || HasConflict(nested.Failure))
            || ordered.Index().Any(later => WritesOf(later.Item).OfType<SpacePut>()
                .Any(put => ordered.Take(later.Index).SelectMany(WritesOf).Any(earlier => Covers(earlier, put))));
    }

    private static IEnumerable<SpaceOperation> WritesOf(SpaceOperation operation) =>
        operation is SpaceTxn txn ? txn.Success.Concat(txn.Failure).SelectMany(WritesOf) : [operation];

    private static bool Covers(SpaceOperation write, SpacePut put) => write is SpaceDelete delete
        ? !delete.Keys.IsOpenEnded && delete.Keys.Contains(put.Key.Span)
        : ((SpacePut)write).Key.Span.SequenceEqual(put.Key.Span);
}
