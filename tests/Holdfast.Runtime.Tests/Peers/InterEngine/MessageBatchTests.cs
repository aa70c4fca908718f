using Holdfast.Buffers;
using Holdfast.Runtime.Peers.InterEngine;

namespace Holdfast.Runtime.Tests.Peers.InterEngine;

public sealed class MessageBatchTests
{
    [Fact]
    public void The_receiver_keeps_a_huge_item_without_a_copy_while_the_batch_is_reused()
    {
        byte[] item = new byte[SharedArrays.MinBytes];
        var batch = new MessageBatch();
        Array.Fill(item, (byte)1);
        batch.Add(new ItemHead(ItemKind.Replies), item);
        ReadOnlySpan<byte> items = batch.Items;

        Assert.True(SharedArrays.TryFind(MessageBatch.Take(ref items, out _), out ArraySegment<byte> kept));
        batch.Clear();
        Array.Fill(item, (byte)2);
        batch.Add(new ItemHead(ItemKind.Replies), item);

        Assert.Equal((item.Length, -1), (kept.Count, kept.AsSpan().IndexOfAnyExcept((byte)1)));
    }
}
