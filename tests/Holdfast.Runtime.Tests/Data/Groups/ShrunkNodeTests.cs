using System.Text;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Data.Groups;

/// <summary>A node that was restarted with less memory. Its results may have 256 KiB.</summary>
public sealed class ShrunkNodeTests : IDisposable
{
    private const int ElementBytes = 2 << 20;

    private readonly TestCluster _cluster = TestCluster.Formed(nodes: 1, partitions: 1, segmentBytes: 4 << 20);
    private readonly CommandClient _client;

    public ShrunkNodeTests() => _client = new CommandClient(_cluster);

    public void Dispose() => _cluster.Dispose();

    [Theory]
    [InlineData("RPush {k} #", "LLen {k}", "LPop {k};RPop {k} 1;LMove {k} {k}2 LEFT LEFT;LMPop {k} LEFT;LIndex {k} 0;LRange {k} 0 0")]
    [InlineData("HSet {k} f #", "HLen {k}", "HGetDel {k} FIELDS 1 f;HGetEx {k} FIELDS 1 f;HGet {k} f;HGetAll {k}")]
    [InlineData("SAdd {k} #", "SCard {k}", "SPop {k} 12345678;SMembers {k}")]
    [InlineData("ZAdd {k} 1 #", "ZCard {k}", "ZPopMin {k};ZMPop {k} MAX;ZRange {k} 0 0")]
    [InlineData("HSet {k} f #", "HLen {k}", "HScan {k} 0;HRandField {k} 12345678 1 WITHVALUES")]
    [InlineData("SAdd {k} #", "SCard {k}", "SScan {k} 0;SRandMember {k} 12345678;SRandMember {k} 12345678 -2;SUnion {k};SInter {k}")]
    [InlineData("ZAdd {k} 1 #", "ZCard {k}", "ZScan {k} 0;ZRandMember {k} 12345678")]
    [InlineData("XAdd {k} 1-1 f #", "XLen {k}", "XRange {k} - +;XRevRange {k} + -;XInfoStream {k};XInfoStream {k} FULL")]
    public void An_element_above_the_limit_is_neither_copied_nor_removed(string write, string count, string commands)
    {
        _client.Run(write.Replace("#", new string('x', ElementBytes), StringComparison.Ordinal));
        Shrink();

        Array.ForEach(commands.Split(';'), AssertRefused);

        Assert.Equal(["1"], _client.Run(count));
    }

    [Fact]
    public void Stream_entries_that_exceed_the_limit_together_are_not_delivered()
    {
        string value = new('x', 100_000);
        _client.Run([.. Enumerable.Range(1, 4).Select(id => $"XAdd {{k}} {id}-1 f {value}")]);
        _client.Run("XGroupCreate {k} g 0");
        Shrink();

        AssertRefused("XReadGroup {k} g c 0 \0 >");
        Assert.Contains("2-1", _client.Run("XReadGroup {k} g c 2 \0 >")[0], StringComparison.Ordinal);
        Assert.Contains("4-1", _client.Run("XReadGroup {k} g c 2 \0 >")[0], StringComparison.Ordinal);
        Array.ForEach(["XReadGroup {k} g c 0 \0 0", "XClaim {k} g d 0 1-1 2-1 3-1", "XAutoClaim {k} g d 0 0"], AssertRefused);
        Assert.Equal(["*3 1-1 2-1 3-1"], _client.Run("XClaim {k} g d 0 1-1 2-1 3-1 JUSTID"));
    }

    private void Shrink()
    {
        _cluster.Crash(0);
        _cluster.Start(0, _cluster.Options(0, nodes: 1, partitions: 1) with { Budget = new BufferBudget(1 << 20) });
        _cluster.Until(() => _cluster.HasLeaders(1));
        _cluster.Steps(100);
    }

    private void AssertRefused(string command)
    {
        var sink = new RecordingSink();
        using IRequestSession session = _cluster[0].Engine.Open(sink);
        long before = GC.GetAllocatedBytesForCurrentThread();
        session.Submit(Fakes.Requests.Encode(CommandClient.Parse(command.Split(' ')) with { Id = 1 }));
        _cluster.Until(() => sink.Replies.Count == 1);

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, ElementBytes);
        Assert.True(StoredErrors.IsOverBudget(Encoding.UTF8.GetBytes(sink.Replies[0].Payload)), $"{command}: {sink.Replies[0].Fault}");
    }
}
