using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using Holdfast.Api;

namespace Holdfast.Simulation;

/// <summary>An entry as an answer shows it.</summary>
/// <param name="Id">Its ID.</param>
/// <param name="Tag">Its value, which no other has.</param>
internal readonly record struct StreamEntry(StreamId Id, string Tag);

/// <summary>An entry that XPENDING shows.</summary>
internal readonly record struct PendingEntry(StreamId Id, int Consumer, int Deliveries);

/// <summary>What one function of <see cref="StreamAsks"/> did with one stream, alone or as a part of a transaction.</summary>
/// <param name="Whole">What the client asked.</param>
/// <param name="Key">The stream.</param>
/// <param name="Function">The function.</param>
/// <param name="Arguments">Its arguments.</param>
/// <param name="Result">What it gave of this stream, as text; empty unless it was done.</param>
internal sealed partial record StreamCall(ClientOperation Whole, string Key, Function Function, IReadOnlyList<string> Arguments, string Result)
{
    /// <summary>The entries that it has added or shown, in their order.</summary>
    public IReadOnlyList<StreamEntry> Entries { get; } = Function == Function.XAdd && Result.Length > 0
        ? [new StreamEntry(IdOf(Result), Arguments[^1])]
        : [.. EntryText().Matches(Result).Select(entry => new StreamEntry(IdOf(entry.Groups["id"].Value), entry.Groups["tag"].Value))];

    /// <summary>What XPENDING has shown.</summary>
    public IEnumerable<PendingEntry> Pending =>
        PendingText().Matches(Result).Select(entry => new PendingEntry(IdOf(entry.Groups["id"].Value), NumberOf(entry.Groups["consumer"].Value), NumberOf(entry.Groups["deliveries"].Value)));

    public bool IsDone => Whole.Outcome == OperationOutcome.Done;

    /// <summary>Whether it was done, or nobody knows.</summary>
    public bool MayBeDone => Whole.Outcome is OperationOutcome.Done or OperationOutcome.Unknown;

    /// <summary>The group that it is about, if any.</summary>
    public string? Group => Function is Function.XAdd or Function.XTrim or Function.XRead ? null : Arguments[0];

    /// <summary>The ID that XTRIM keeps entries from, XREAD reads after, or XACK names.</summary>
    public StreamId Id => IdOf(Arguments[^1]);

    /// <summary>Whether it asks for what its group has not been delivered.</summary>
    public bool AsksForNew => Function == Function.XReadGroup && Arguments[^1] == StreamAsks.Undelivered;

    /// <summary>Whether XREAD or XREADGROUP gave less than it might have, and so all there was.</summary>
    public bool ReachesEnd => Entries.Count < NumberOf(Arguments[Function == Function.XRead ? 0 : 2]);

    /// <summary>The calls that an operation consists of.</summary>
    public static IEnumerable<StreamCall> Of(ClientOperation operation) => operation.Operation switch
    {
        Operation.Await => [],
        Operation.Batch => operation.Parts.SelectMany((part, i) => Of(operation, part.Call!, i < operation.Told.Count ? CollectionCall.TextOf(operation.Told[i].Value) : "")),
        _ => Of(operation, operation.Call!, operation.Read),
    };

    /// <summary>Whether it had ended before another one began.</summary>
    public bool Precedes(StreamCall other) => Whole.Completed < other.Whole.Invoked;

    /// <inheritdoc/>
    public override string ToString() => $"{Whole}{(Entries.Count == 0 ? "" : $": {Entries.Count} entries, {Entries[0].Id} to {Entries[^1].Id}")}";

    private static IEnumerable<StreamCall> Of(ClientOperation whole, CollectionCall call, string result) =>
        call.Keys.Select(key => new StreamCall(whole, key, call.Function, call.Arguments, call.Keys.Count == 1 ? result : PartOf(result, key)));

    // The entries of each stream follow its key.
    private static string PartOf(string result, string key)
    {
        int from = result.IndexOf(key, StringComparison.Ordinal);
        int until = StreamAsks.Keys.Select(other => result.IndexOf(other, StringComparison.Ordinal)).Where(at => at > from).DefaultIfEmpty(result.Length).Min();
        return from < 0 ? "" : result[from..until];
    }

    private static StreamId IdOf(string text) => StreamId.TryParse(Encoding.Latin1.GetBytes(text), out StreamId id) ? id : throw new FormatException($"'{text}' is no ID");

    private static int NumberOf(string text) => int.Parse(text, CultureInfo.InvariantCulture);

    [GeneratedRegex(@"\[(?<id>\d+-\d+), \[tag, (?<tag>[^\]]*)\]\]", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex EntryText();

    [GeneratedRegex(@"\[(?<id>\d+-\d+), (?<consumer>\d+), \d+, (?<deliveries>\d+)\]", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex PendingText();
}
