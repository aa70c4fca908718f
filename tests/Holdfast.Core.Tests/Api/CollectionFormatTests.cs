using System.Buffers;
using Holdfast.Primitives;

namespace Holdfast.Api.Tests;

/// <summary>How pages tell of collections is frozen, and nothing of it reaches who doesn't ask.</summary>
public class CollectionFormatTests
{
    [Fact]
    public void An_item_of_a_collection_is_frozen()
    {
        var output = new ArrayBufferWriter<byte>();
        new PageItem { Key = "key"u8, Type = KeyType.List, Value = "log"u8, Revision = new Revision(10), Elements = 5, Next = 3 }.Write(output);
        Assert.Equal(
            Hex("0300 0000 03000000 0a00000000000001 0000000000000000 6b6579 6c6f67 0500000000000000 0300000000000000"), Convert.ToHexStringLower(output.WrittenSpan));
        ReadOnlySpan<byte> page = output.WrittenSpan;
        Assert.True(PageItem.TryRead(ref page, out PageItem item));
        Assert.Equal("log"u8, item.Value);
        Assert.Equal((KeyType.List, 10UL, 5, 3, 0), (item.Type, item.Revision.Value, item.Elements, item.Next, page.Length));
        page = output.WrittenSpan[..^1];
        Assert.False(PageItem.TryRead(ref page, out _));
    }

    [Fact]
    public void A_request_that_asks_for_them_is_frozen()
    {
        var collections = new CollectionsAsked(WithElements: true, 3, new Revision(10));
        var output = new ArrayBufferWriter<byte>();
        new Request { Operation = Operation.List, Id = 1, Key = "key"u8, Collections = collections }.Write(output);
        Assert.Equal(
            Hex("43000000 01 07 0000 0100000000000000 00000000 00000000 0000000000000000 0000000000000000 0300 1400 00000000"
                + "81 1100 02 0300000000000000 0a00000000000000 6b6579"),
            Convert.ToHexStringLower(output.WrittenSpan));
        Assert.Equal(OperationStatus.Done, Request.TryRead(output.WrittenSpan, out Request request, out _));
        Assert.Equal(collections, request.Collections);
    }

    [Fact]
    public void The_steps_of_a_log_are_frozen()
    {
        Assert.Equal("Insert=1 Remove=2 Set=3 Put=4 Take=5 Clear=6 Untold=7 Enlarge=8 Resume=9 Add=10 Trim=11 Deadline=12 Persist=13 Expire=14", string.Join(' ', Enum.GetValues<EditStep>().Select(static step => $"{step}={(int)step}")));
        var log = new ArrayBufferWriter<byte>();
        EditLog.Begin(KeyType.List, log);
        EditLog.Add(new EditItem { Step = EditStep.Resume, Index = 300 }, log);
        EditLog.Add(new EditItem { Step = EditStep.Insert, Index = 300, Value = "a"u8 }, log);
        Assert.Equal(Hex("01 09ac02 01ac020161"), Convert.ToHexStringLower(log.WrittenSpan));
    }

    private static string Hex(string golden) => golden.Replace(" ", "", StringComparison.Ordinal);
}
