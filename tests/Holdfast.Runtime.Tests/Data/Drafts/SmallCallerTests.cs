using System.Buffers;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Redis;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Data.Drafts;

/// <summary>A proxy that takes replies of 256 KiB, in front of a large node.</summary>
public sealed class SmallCallerTests
{
    [Theory]
    [InlineData(10, FaultCode.None, Outcome.Done)]
    [InlineData(60, FaultCode.ValueTooLarge, Outcome.NotApplied)]
    public void A_program_commits_only_if_its_listing_fits_its_caller(int keys, FaultCode fault, Outcome outcome)
    {
        using var cluster = TestCluster.Formed(nodes: 1, partitions: 4);
        TestProxy proxy = cluster.StartProxy("proxy:1", join: 0, static options => options with { Budget = new BufferBudget(1 << 20) });
        var client = new CommandClient(cluster);
        var sink = new RecordingSink();
        cluster.Until(() => proxy.WaitingFor is null);
        cluster.Steps(1_100);
        for (int i = 0; i < keys; i++)
        {
            client.Run($"Put {new string('k', 10_000)}{i} 1");
        }

        Assert.True(proxy.Engine.Open(sink).TryRun(1, new ListAndFlush(), [], timeoutMs: 0));
        cluster.Until(() => sink.Replies.Count == 1);

        Assert.Equal((fault, outcome), (sink.Replies[0].Fault, sink.Replies[0].Outcome));
    }

    private sealed class ListAndFlush : IKeyProgram
    {
        public void Run(IKeyCopies copies)
        {
            var requests = new ArrayBufferWriter<byte>();
            new ListingQuery(ListingKind.Keys, Database: 0) { MaxKeys = 1_000, MaxBytes = 64 << 20 }.ToRequest().Write(requests);
            new Request { Operation = Operation.Flush }.Write(requests);
            copies.CarryOut(requests.WrittenSpan, new ArrayBufferWriter<byte>());
        }
    }
}
