using Holdfast.Api;

namespace Holdfast.Verify.Tests;

/// <summary>Histories of the keys of one family.</summary>
public class CollectionsCheckTests
{
    private const string One = "set/0";
    private const string Other = "set/1";

    [Fact]
    public void What_a_lost_answer_may_have_changed_explains_later_reads() => Assert.Null(Check(
        Ask(1, 2, Function.SAdd, "2", [One], "a", "b"),
        Ask(3, long.MaxValue, Function.SRem, "", [One], "a") with { Outcome = OperationOutcome.Unknown },
        Ask(4, 5, Function.SMembers, "{a, b}", [One]),
        Ask(6, 7, Function.SMembers, "{b}", [One])));

    [Fact]
    public void A_copy_that_shows_later_changes_is_found() => Assert.Contains("is not linearizable", Check(
        Ask(1, 2, Function.SAdd, "2", [One], "a", "b"),
        Batch(3, 4, new ClientOperation { Invoked = 0, Operation = Operation.Copy, Key = One, Value = Other }),
        Ask(5, 6, Function.SRem, "1", [One], "a"),
        Ask(7, 8, Function.SMembers, "{b}", [Other])));

    [Fact]
    public void A_key_may_be_gone_from_its_deadline_on_and_not_before()
    {
        ClientOperation added = Ask(1, 2, Function.SAdd, "1", [One], "a");
        ClientOperation expire = new()
        {
            Invoked = 3,
            Completed = 4,
            CompletedAt = 4,
            Key = One,
            Operation = Operation.Expire,
            Expiry = Expiry.After(1),
            EndsFrom = 10,
            Outcome = OperationOutcome.Done,
            Number = 1,
        };
        Assert.Null(Check(added, expire, Ask(11, 12, Function.SMembers, "{}", [One])));
        Assert.NotNull(Check(added, expire, Ask(5, 6, Function.SMembers, "{}", [One])));
    }

    [Fact]
    public void Functions_see_all_keys_at_one_moment()
    {
        ClientOperation added = Ask(1, 2, Function.SAdd, "1", [One], "a");
        ClientOperation moved = Ask(3, 9, Function.SMove, "1", [One, Other], "a");
        Assert.Null(Check(added, moved, Ask(4, 5, Function.SMembers, "{a}", [One]), Ask(6, 7, Function.SMembers, "{a}", [Other])));
        Assert.NotNull(Check(added, moved, Ask(4, 5, Function.SMembers, "{}", [One]), Ask(6, 7, Function.SMembers, "{}", [Other])));
    }

    private static ClientOperation Ask(long from, long to, Function function, string told, string[] keys, params string[] arguments) => new()
    {
        Invoked = from,
        Completed = to,
        CompletedAt = to,
        Key = keys[0],
        Operation = function.Operation(),
        Call = new CollectionCall(function, keys, arguments),
        Outcome = OperationOutcome.Done,
        Read = told,
    };

    private static ClientOperation Batch(long from, long to, ClientOperation part) => new()
    {
        Invoked = from,
        Completed = to,
        CompletedAt = to,
        Key = part.Key,
        Operation = Operation.Batch,
        Parts = [part],
        Told = [new KeyAnswer(part.Key, Found: true, "", 0, 0, 0)],
        Outcome = OperationOutcome.Done,
    };

    private static string? Check(params ClientOperation[] operations) => LinearizabilityChecker.CheckCollections(operations).Broken;
}
