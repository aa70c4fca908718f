using Holdfast.Oracle.Checking;
using Holdfast.Oracle.Protocol;
using Holdfast.Oracle.Recording;
using Holdfast.Oracle.Workload;

namespace Holdfast.Oracle.Tests;

/// <summary>Builds a history on the keys a and b, which are in different partitions, and the channel news.</summary>
internal sealed class HandMadeHistory
{
    private readonly List<Operation> _operations = [];

    public string[][] Messages { get; init; } = [[], []];

    public bool WasHealthy { get; init; } = true;

    public History History => new(new RoundScope(["a", "b"], "news"), [.. _operations], Messages, WasHealthy);

    /// <summary>A reply from a number, a bulk string, null or an array of those.</summary>
    public static Reply ReplyOf(object? value) => value switch
    {
        Reply reply => reply,
        int number => new Reply(':', $"{number}"),
        object?[] items => new Reply('*', Items: [.. items.Select(ReplyOf)]),
        _ => new Reply('$', (string?)value),
    };

    /// <summary>A command, or a transaction if there are several, separated by semicolons.</summary>
    public static Request RequestOf(string text) =>
        text.Contains(';') ? Request.Transaction(text.Split("; ").Select(Command.Parse)) : Request.Of(Command.Parse(text));

    public HandMadeHistory Add(int client, Range time, string request, object? reply, Outcome outcome = Outcome.Completed) =>
        Add(client, time, RequestOf(request), reply, outcome);

    public HandMadeHistory Add(int client, Range time, Request request, object? reply, Outcome outcome = Outcome.Completed)
    {
        _operations.Add(new Operation(client, Node: 0, request, time.Start.Value, time.End.Value, ReplyOf(reply), outcome));
        return this;
    }

    public Verdict Check(RedisServer redis, bool isStrict = false) =>
        OrderSearch.Check(History, new RequiredOrder(partitions: 16, isStrict), redis.Connect);
}
