using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Durability.Space;

/// <summary>Three nodes. The last has a budget of 4 MiB, so the results of idempotency keys may take 2 MiB.</summary>
public sealed class TokenLimitTests : IDisposable
{
    private const int ValueBytes = 100_000;
    private const int LimitBytes = 2 << 20;
    private const int Partitions = 4;

    private static readonly string Value = new('v', ValueBytes);

    private readonly TestCluster _cluster = TestCluster.Formed(
        nodes: 3, Partitions, static options => options with { Budget = new BufferBudget(options.Self.Value == 2 ? 4 << 20 : 64 << 20) },
        16 << 20);

    private readonly BatchClient _client;

    public TokenLimitTests()
    {
        _client = new BatchClient(_cluster);
        Array.ForEach([.. Enumerable.Range(0, 8)], key => _client.Put($"{{{key}}}large", Value));
    }

    public void Dispose() => _cluster.Dispose();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void New_keys_are_refused_at_the_limit_of_the_smallest_replica(bool spansPartitions)
    {
        BatchReply[] replies = [.. Enumerable.Range(0, 40).Select(number => _client.Wait(Begin(number, spansPartitions)))];

        int applied = replies.Count(static reply => reply.Fault == FaultCode.None);
        Assert.InRange(applied, LimitBytes / ValueBytes, (LimitBytes / ValueBytes) + 2);
        Assert.Equal((FaultCode.Overloaded, Outcome.NotApplied), (replies[^1].Fault, replies[^1].Outcome));
        Assert.Contains("idempotency keys", replies[^1].Payload, StringComparison.Ordinal);
        Assert.Equal("", _client.Get(0, CounterOf(39, spansPartitions)));
    }

    [Fact]
    public void Batches_that_were_admitted_together_are_checked_again_before_they_commit()
    {
        BatchSink[] sinks = [.. Enumerable.Range(0, 200).Select(number => Begin(number, spansPartitions: true))];

        for (int number = 0; number < sinks.Length; number++)
        {
            Assert.Equal(_client.Wait(sinks[number]).Fault == FaultCode.None ? "1" : "", _client.Get(0, CounterOf(number, true)));
        }

        Assert.Equal([FaultCode.None, FaultCode.Overloaded], sinks.Select(static sink => sink.Reply!.Fault).Distinct().Order());
    }

    [Fact]
    public void Retries_and_writes_without_a_key_still_work()
    {
        Fill();

        BatchReply retry = _client.Wait(Begin(0, spansPartitions: false));
        _client.Put("plain", "v", node: 1);

        Assert.Equal((FaultCode.None, Value), (retry.Fault, retry.Items[0].Payload));
        Assert.Equal("1", _client.Get(0, CounterOf(0, spansPartitions: false)));
    }

    private void Fill()
    {
        for (int number = 0; _client.Wait(Begin(number, spansPartitions: false)).Fault == FaultCode.None; number++)
        {
            Assert.InRange(number, 0, 40);
        }
    }

    private static string CounterOf(int number, bool spansPartitions) => $"{{{(number + (spansPartitions ? 1 : 0)) % 8}}}count{number}";

    private BatchSink Begin(int number, bool spansPartitions) => _client
        .Add(Operation.Get, $"{{{number % 8}}}large")
        .Add(Operation.Increment, CounterOf(number, spansPartitions))
        .Begin((uint)number % 3, $"{{{number % 8}}}large", token: $"token{number}");
}
