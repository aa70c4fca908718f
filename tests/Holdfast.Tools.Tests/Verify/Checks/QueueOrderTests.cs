using Holdfast.Api;

namespace Holdfast.Verify.Tests;

public class QueueOrderTests
{
    private const string Queue = "queue0/0";
    private const int LastReader = 9;

    [Fact]
    public void Elements_that_are_taken_once_or_left_are_accepted_and_those_of_unknown_outcome_may_be_either() => Assert.Null(Check(
        Push("1:1:", "1:2:", "1:3:"),
        Push("1:4:") with { Outcome = OperationOutcome.Unknown },
        Take("1:1:"),
        Take("") with { Outcome = OperationOutcome.Unknown },
        Left("1:3:")));

    [Fact]
    public void An_element_that_is_taken_twice_is_found() =>
        Assert.Contains("twice", Check(Push("1:1:"), Take("1:1:"), Take("1:1:"), Left()));

    [Fact]
    public void An_element_that_nobody_took_or_may_have_taken_is_found_missing() =>
        Assert.Contains("are missing from", Check(Push("1:1:"), Left()));

    [Fact]
    public void An_element_that_was_taken_and_is_still_there_is_found() =>
        Assert.Contains("is still in", Check(Push("1:1:"), Take("1:1:"), Left("1:1:")));

    [Fact]
    public void An_element_that_was_surely_not_added_must_not_be_taken() =>
        Assert.Contains("although no client added", Check(Push("1:1:") with { Outcome = OperationOutcome.NotApplied }, Take("1:1:"), Left()));

    [Fact]
    public void One_client_takes_the_elements_of_another_in_their_order() =>
        Assert.Contains("the wrong order", Check(Push("1:1:", "1:2:"), Take("1:2:"), Take("1:1:"), Left()));

    private static ClientOperation Push(params string[] elements) => Ask(new CollectionCall(Function.RPush, [Queue], elements), 1, "1");

    private static ClientOperation Take(string element) => Ask(new CollectionCall(Function.LPop, [Queue], []), 2, element);

    private static ClientOperation Left(params string[] elements) =>
        Ask(new CollectionCall(Function.LRange, [Queue], ["0", "-1"]), LastReader, $"[{string.Join(", ", elements)}]");

    private static ClientOperation Ask(CollectionCall call, int client, string told) => new()
    {
        Invoked = 0,
        Client = client,
        Key = Queue,
        Operation = call.Function.Operation(),
        Call = call,
        Outcome = OperationOutcome.Done,
        Read = told,
    };

    private static string? Check(params ClientOperation[] operations) => QueueOrder.Check(Queue, operations, LastReader);
}
