using Holdfast.Api;
using Holdfast.Placement;
using Holdfast.Primitives;
using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Session;

/// <summary>A transaction with stream reads is packed, although it is retried with smaller limits if its reply is too long.</summary>
public sealed class PackedStreamReadTests
{
    private const int ReplyBytes = 64 << 10;

    private readonly FakeShards _shards = new();

    public PackedStreamReadTests() => _shards.Current = _shards.Current with
    {
        ReplyLimit = ReplyBytes,
        FeatureLevel = new FeatureLevelView(FeatureLevels.Newest, FeatureLevels.Newest, []),
    };

    public static TheoryData<int, string> Reads => new()
    {
        { 1, "XREAD STREAMS s 0" },
        { 4, "XREAD STREAMS s 0" },
        { 1, "XREADGROUP GROUP g c STREAMS s >" },
        { 4, "XREADGROUP GROUP g c STREAMS s >" },
        { 4, "XAUTOCLAIM s old c 0 0" },
    };

    [Theory]
    [MemberData(nameof(Reads))]
    public void A_pipeline_of_them_is_one_request(int partitions, string read)
    {
        FakeNode node = Fill(partitions, valueBytes: 10);
        string[] parts = [.. Enumerable.Range(0, 8).Select(i => $"XADD s 2-* f v\r\nMULTI\r\n{read}\r\nINCR k{i}\r\nEXEC\r\n")];
        using FakeConnection single = Fill(partitions, valueBytes: 10).Connect();
        using FakeConnection client = node.Connect();

        Assert.Equal(SendOneByOne(single, string.Concat(parts)), client.Send(string.Concat(parts)));
        Assert.Single(node.Gate.Log);
    }

    [Theory]
    [MemberData(nameof(Reads))]
    public void A_retry_keeps_its_place(int partitions, string read)
    {
        string pipeline = $"INCR {{s}}n\r\nMULTI\r\nINCR {{s}}n\r\n{read}\r\nEXEC\r\nINCR {{s}}n\r\nDEL s\r\n";
        using FakeConnection single = Fill(partitions, valueBytes: 5_000).Connect();
        using FakeConnection client = Fill(partitions, valueBytes: 5_000).Connect();

        string replies = client.Send(pipeline);

        Assert.Equal(SendOneByOne(single, pipeline), replies);
        Assert.InRange(replies.Length, 10_000, ReplyBytes);
        Assert.EndsWith(":3\r\n:1\r\n", replies, StringComparison.Ordinal);
    }

    [Fact]
    public void A_retry_keeps_its_place_while_it_waits_for_a_move()
    {
        FakeNode node = Fill(partitions: 4, valueBytes: 5_000);
        using FakeConnection client = node.Connect();
        SlotLayout layout = node.Gate.Layout!;
        Slot slot = SlotHash.Of("s"u8);
        client.Feed("MULTI\r\nXREAD STREAMS s 0\r\nEXEC\r\n");
        client.Feed("DEL s\r\n");

        node.Gate.Announce(layout.WithMove(new SlotRange(slot, slot), new PartitionId((layout.PartitionOf(slot).Value + 1) % 4)));
        string replies = client.Send("");
        Assert.Single(node.Gate.Log);
        node.Gate.Announce(layout);
        replies += client.Send("");

        Assert.InRange(replies.Length, 10_000, ReplyBytes);
        Assert.EndsWith("v\r\n:1\r\n", replies, StringComparison.Ordinal);
    }

    private static string SendOneByOne(FakeConnection client, string pipeline) =>
        string.Concat(pipeline.Split("\r\n", StringSplitOptions.RemoveEmptyEntries).Select(command => client.Send($"{command}\r\n")));

    // Stream s has 20 entries. They are new to group g, and pending in group old.
    private FakeNode Fill(int partitions, int valueBytes)
    {
        var node = new FakeNode(partitions, _shards, _shards);
        node.Gate.MaxReplyBytes = ReplyBytes;
        using FakeConnection client = node.Connect();
        client.Send("XGROUP CREATE s g 0 MKSTREAM\r\nXGROUP CREATE s old 0\r\n");
        for (int i = 0; i < 20; i++)
        {
            client.Send($"XADD s 1-* f {new string('v', valueBytes)}\r\nXREADGROUP GROUP old c STREAMS s >\r\n");
        }

        node.Gate.Log.Clear();
        return node;
    }
}
