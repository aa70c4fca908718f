namespace Holdfast.Api.Tests;

public sealed class RequestCountsTests
{
    private readonly RequestCounts _counts = new();

    [Theory]
    [InlineData(FaultCode.None, Outcome.Done, RequestOutcome.Done)]
    [InlineData(FaultCode.ConditionFailed, Outcome.NotApplied, RequestOutcome.Rejected)]
    [InlineData(FaultCode.KeyTooLarge, Outcome.NotApplied, RequestOutcome.Rejected)]
    [InlineData(FaultCode.Overloaded, Outcome.NotApplied, RequestOutcome.Refused)]
    [InlineData(FaultCode.MemoryFull, Outcome.NotApplied, RequestOutcome.Refused)]
    [InlineData(FaultCode.Timeout, Outcome.Unknown, RequestOutcome.Unknown)]
    public void A_request_counts_by_what_became_of_it(FaultCode fault, Outcome outcome, RequestOutcome counted)
    {
        _counts.Add(Operation.Put, fault, outcome, 100);
        Assert.All(Enum.GetValues<RequestOutcome>(), each => Assert.Equal(each == counted ? 1 : 0, _counts[Operation.Put, each]));
    }

    [Fact]
    public void Latencies_are_those_of_reads_and_writes_of_keys()
    {
        Operation[] reads = [Operation.Get, Operation.Measure, Operation.List, Operation.Scan, Operation.Count, Operation.Deadline, Operation.Query, Operation.CountRange];
        Operation[] writes =
        [
            Operation.Put, Operation.Append, Operation.Delete, Operation.Increment, Operation.Clear, Operation.Flush, Operation.Expire, Operation.Batch, Operation.Call,
            Operation.Script, Operation.MarkAbsent,
        ];
        foreach (Operation operation in Enum.GetValues<Operation>())
        {
            (long read, long written) = (_counts.Reads.SumMicros, _counts.Writes.SumMicros);

            _counts.Add(operation, FaultCode.None, Outcome.Done, 1);

            Assert.Equal(
                (operation, reads.Contains(operation), writes.Contains(operation)),
                (operation, _counts.Reads.SumMicros > read, _counts.Writes.SumMicros > written));
        }
    }

    [Fact]
    public void An_unknown_operation_is_counted_as_rejected_but_not_timed()
    {
        const Operation unknown = (Operation)byte.MaxValue;

        _counts.Add(unknown, FaultCode.BadRequest, Outcome.NotApplied, 100);

        Assert.All(Enum.GetValues<RequestOutcome>(), each => Assert.Equal(each == RequestOutcome.Rejected ? 1 : 0, _counts[unknown, each]));
        Assert.Equal(0, _counts.Reads.SumMicros + _counts.Writes.SumMicros);
    }

    [Fact]
    public void A_latency_is_told_at_most_a_quarter_too_high()
    {
        for (long micros = 1; micros < LatencyCounts.LongestMicros; micros += 1 + (micros / 7))
        {
            var counts = new LatencyCounts();
            counts.Add(micros);
            Assert.InRange(LatencyCounts.Buckets.Quantile(counts.Counts, 0.5)!.Value, micros, micros + (micros / 4));
        }

        var longest = new LatencyCounts();
        longest.Add(long.MaxValue);
        longest.Add(-1);
        Assert.Equal((0, LatencyCounts.LongestMicros), (LatencyCounts.Buckets.Quantile(longest.Counts, 0), LatencyCounts.Buckets.Quantile(longest.Counts, 1)));
        Assert.Null(LatencyCounts.Buckets.Quantile(new LatencyCounts().Counts, 0.5));
    }
}
