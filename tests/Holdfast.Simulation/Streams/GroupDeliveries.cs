using Holdfast.Api;

namespace Holdfast.Simulation;

/// <summary>
/// Checks one group of one stream: its entries are delivered in their order, each to one consumer, and to another only by a claim; and each is pending from then until it is
/// acknowledged, once.
/// </summary>
/// <param name="stream">The stream's entries.</param>
/// <param name="calls">All calls that were about the group. Those in calm took all that was left, and then listed what is pending.</param>
internal sealed class GroupDeliveries(StreamOrder stream, IReadOnlyList<StreamCall> calls)
{
    private readonly ILookup<StreamId, StreamCall> _gotBy = calls.SelectMany(call => call.Entries, (call, entry) => (call, entry)).ToLookup(got => got.entry.Id, got => got.call);
    private readonly ILookup<StreamId, StreamCall> _acks = calls.Where(call => call is { Function: Function.XAck, MayBeDone: true }).ToLookup(ack => ack.Id);
    private readonly StreamCall[] _reads = [.. calls.Where(call => call is { IsDone: true, AsksForNew: true })];

    // Each may have delivered anything to its client.
    private readonly StreamCall[] _doubts = [.. calls.Where(call => call is { Whole.Outcome: OperationOutcome.Unknown, Function: Function.XReadGroup or Function.XAutoClaim })];

    /// <summary>What is wrong, for a person; null when nothing is.</summary>
    public string? Check() =>
        stream.Known.Select(CheckDeliveries).FirstOrDefault(broken => broken is not null)
        ?? _reads.Where(read => read.Entries.Count > 0).Select(read => stream.FindLeftOut(read, read.Entries[0].Id)).FirstOrDefault(broken => broken is not null)
        ?? CheckEnd();

    private string? CheckDeliveries(KnownEntry known)
    {
        StreamId id = known.Entry.Id;
        StreamCall[] asNew = [.. _gotBy[id].Where(call => call.AsksForNew)];
        if (asNew.Length > 1)
        {
            return $"{id} was delivered as new twice\n  {asNew[0]}\n  {asNew[1]}";
        }

        if (asNew is [var first] && (_gotBy[id].FirstOrDefault(call => call.Precedes(first)) ?? Array.Find(_reads, read => read.Precedes(first) && StreamOrder.HasPassed(read, known))) is { } earlier)
        {
            return $"{id} was delivered as new after its turn\n  {earlier}\n  {first}";
        }

        foreach (StreamCall got in _gotBy[id])
        {
            if (_acks[id].FirstOrDefault(ack => ack.Precedes(got)) is { } ack)
            {
                return $"{id} was delivered after it was acknowledged\n  {ack}\n  {got}";
            }

            if (got is { Function: Function.XReadGroup, AsksForNew: false } && !MayOwn(got.Whole.Client, id, got))
            {
                return $"{id} was delivered again to a consumer that does not have it\n  {string.Join("\n  ", _gotBy[id])}";
            }
        }

        StreamCall[] counted = [.. _acks[id].Where(ack => ack.Result == "1")];
        return counted.Length > 1 ? $"{id} was acknowledged twice\n  {counted[0]}\n  {counted[1]}" : null;
    }

    private string? CheckEnd()
    {
        if (calls.LastOrDefault(call => call is { Function: Function.XPending, IsDone: true }) is not { } end)
        {
            return null;
        }

        Dictionary<StreamId, PendingEntry> pending = end.Pending.ToDictionary(entry => entry.Id);
        StreamId trimmed = stream.TrimmedBy(end);
        foreach (KnownEntry known in stream.Known)
        {
            StreamId id = known.Entry.Id;
            int got = _gotBy[id].Count();
            string? wrong = !pending.TryGetValue(id, out PendingEntry entry) ? IsMissed(known, trimmed) ? "is neither acknowledged nor pending" : null
                : _acks[id].Any(ack => ack.IsDone) ? "is pending, though it was acknowledged"
                : !MayOwn(entry.Consumer, id, end) ? $"is pending for consumer {entry.Consumer}"
                : entry.Deliveries < got || entry.Deliveries > got + _doubts.Length ? $"was delivered {got} times, and counts {entry.Deliveries}"
                : null;
            if (wrong is not null)
            {
                return $"{id} {wrong}\n  {string.Join("\n  ", _gotBy[id].Concat(_acks[id]).Prepend(known.ShownBy))}";
            }
        }

        return null;
    }

    // A claim takes what was trimmed out of the pending entries.
    private bool IsMissed(KnownEntry known, StreamId trimmed) =>
        known.Entry.Id >= trimmed && !_acks[known.Entry.Id].Any(ack => ack.Result != "0") && Array.Exists(_reads, read => StreamOrder.HasPassed(read, known));

    /// <summary>Whether a consumer may have an entry during a call: it may have got it by then, and nobody has surely claimed it since.</summary>
    private bool MayOwn(int consumer, StreamId id, StreamCall at)
    {
        StreamCall[] takers = [.. _gotBy[id].Concat(_doubts).Where(call => call.AsksForNew || call.Function == Function.XAutoClaim)];
        return takers.Any(own => own.Whole.Client == consumer && !at.Precedes(own)
            && !takers.Any(other => other.Whole.Client != consumer && own.Precedes(other) && other.Precedes(at)));
    }
}
