using Holdfast.Api;
using static Holdfast.Verify.Tests.Histories;

namespace Holdfast.Verify.Tests;

public class SerialOrderTests
{
    private static readonly string X = SharedKeys.List(0);
    private static readonly string Y = SharedKeys.List(1);
    private static readonly string N = SharedKeys.Counter(0);

    private static readonly ClientOperation Both = Batch(1, 10, Appended(X, "a;"), Appended(Y, "b;"), Counted(N, 1));

    [Fact]
    public void Reads_on_either_side_of_a_batch_are_accepted() => Assert.Null(SerialOrder.Check(
    [
        Both,
        Batch(2, 9, Seen(X, ""), Seen(Y, ""), Seen(N, "")),
        Batch(3, 8, Seen(X, "a;"), Seen(Y, "b;"), Seen(N, "1")),
        Get(11, 12, "a;", 1) with { Key = X },
        Get(11, 12, "b;", 1) with { Key = Y },
    ]));

    [Fact]
    public void A_batch_that_is_seen_half_is_found()
    {
        AssertBroken(Both, Batch(2, 9, Seen(X, "a;"), Seen(Y, "")), Batch(20, 21, Seen(Y, "b;")));
        AssertBroken(Both, Batch(2, 9, Seen(X, "a;"), Seen(N, "")), Batch(20, 21, Seen(N, "1")));
    }

    [Fact]
    public void Reads_of_single_keys_one_after_the_other_must_not_see_it_half_either()
    {
        ClientOperation last = Get(20, 21, "b;", 1) with { Key = Y };
        ClientOperation first = Get(2, 3, "a;", 1) with { Key = X };

        AssertBroken(Both, first, GetAbsent(4, 5) with { Key = Y }, last);
        Assert.Null(SerialOrder.Check([Both, first, GetAbsent(2, 5) with { Key = Y }, last]));
    }

    [Fact]
    public void Two_batches_that_each_miss_what_the_other_wrote_are_found() => AssertBroken(
        Batch(1, 9, Seen(X, ""), Appended(Y, "b;")),
        Batch(2, 8, Seen(Y, ""), Appended(X, "a;")),
        Batch(20, 21, Seen(X, "a;"), Seen(Y, "b;")));

    [Fact]
    public void Two_readers_that_see_two_writes_in_different_orders_are_found() => AssertBroken(
        Append(1, 9, "a;", 1, 2) with { Key = X },
        Append(1, 9, "b;", 1, 2) with { Key = Y },
        Batch(2, 8, Seen(X, "a;"), Seen(Y, "")),
        Batch(2, 8, Seen(X, ""), Seen(Y, "b;")));

    [Fact]
    public void A_batch_of_unknown_outcome_may_be_seen_whole_or_not_at_all()
    {
        ClientOperation lost = Both with { Outcome = OperationOutcome.Unknown, Completed = long.MaxValue, Told = [] };
        ClientOperation end = Batch(20, 21, Seen(X, "a;"), Seen(Y, "b;"));

        Assert.Null(SerialOrder.Check([lost, Batch(12, 13, Seen(X, ""), Seen(Y, "")), end]));
        AssertBroken(lost, Batch(12, 13, Seen(X, "a;"), Seen(Y, "")), end);
    }

    private static void AssertBroken(params ClientOperation[] history) => Assert.Contains("before the next", SerialOrder.Check(history));

    private static ClientOperation Batch(long from, long to, params (ClientOperation Part, KeyAnswer Told)[] parts) => GetAbsent(from, to) with
    {
        Key = parts[0].Part.Key,
        Operation = Operation.Batch,
        Parts = [.. parts.Select(part => part.Part)],
        Told = [.. parts.Select(part => part.Told)],
    };

    private static (ClientOperation Part, KeyAnswer Told) Seen(string key, string value) => (Part(Operation.Get, key), new KeyAnswer(key, value.Length > 0, value, 0, value.Length, 0));

    private static (ClientOperation Part, KeyAnswer Told) Appended(string key, string tag) =>
        (Part(Operation.Append, key) with { Value = tag }, new KeyAnswer(key, false, "", 0, tag.Length, 1));

    private static (ClientOperation Part, KeyAnswer Told) Counted(string key, long sum) =>
        (Part(Operation.Increment, key) with { Argument = 1 }, new KeyAnswer(key, sum > 1, "", sum, 1, 1));

    private static ClientOperation Part(Operation operation, string key) => new() { Invoked = 0, Operation = operation, Key = key };
}
