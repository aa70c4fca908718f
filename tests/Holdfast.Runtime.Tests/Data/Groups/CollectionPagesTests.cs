using System.Buffers;
using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.TestKit.Nodes;

namespace Holdfast.Runtime.Tests.Data.Groups;

/// <summary>What listings tell of lists, sets, sorted sets and hashes.</summary>
public sealed class CollectionPagesTests : IDisposable
{
    private const int Elements = 30_000;

    private readonly MemoryStore _store = new(partitions: 1, () => 1_700_000_000_000);

    public CollectionPagesTests()
    {
        var level = default(uint?);
        for (int i = 0; i < 1000 && level != FeatureLevels.Newest; i++)
        {
            Ask(new Request { Operation = Operation.Count });
            level = _store.View.FeatureLevel?.Active;
        }
    }

    public void Dispose() => _store.Dispose();

    [Fact]
    public void Who_does_not_ask_for_types_gets_strings_alone_and_all_keys()
    {
        Put("a");
        Push("b", 3);
        Put("c");
        Assert.Equal(["a", "c"], Items(new Request { Operation = Operation.List }));
        Assert.Equal(["a", "b", "c"], Items(new Request { Operation = Operation.List, Flags = RequestFlags.KeysOnly }));
        Assert.Equal(["a", "b", "c"], Items(new Request { Operation = Operation.Scan, Revision = new Revision(10) }).Order());
        Assert.Equal(["a", "b list 3", "c"], Items(new Request { Operation = Operation.List, Flags = RequestFlags.KeysOnly, Collections = default(CollectionsAsked) }));
        Assert.Equal(["a", "b list 3", "c"], Items(new Request { Operation = Operation.Scan, Revision = new Revision(10), Collections = default(CollectionsAsked) }).Order());
    }

    [Fact]
    public void A_document_is_listed_with_its_type()
    {
        Call(Function.JsonSet, "$", "1");
        string item = Assert.Single(Items(new Request { Operation = Operation.List, Collections = CollectionsAsked.TypesOnly }));
        Assert.StartsWith("key ReJSON-RL", item, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_long_one_comes_in_parts_that_are_of_one_state(bool isOfMoment)
    {
        Put("a");
        Push("b", Elements);
        Put("c");
        TransactionId moment = default;
        if (isOfMoment)
        {
            moment = TransactionId.Read(Ask(new Request { Operation = Operation.Cut }).Payload);
        }

        var first = new Request { Operation = Operation.List, Cut = moment, Collections = new CollectionsAsked(WithElements: true) };
        Reply reply = Ask(first);
        int parts = 0;
        long read = 0;
        while (Last(reply.Payload) is { Next: > 0 } part)
        {
            Assert.Equal(ReplyFlags.More, reply.Flags);
            Assert.True(reply.Payload.Length < 2 * Limits.PageBytes);
            Assert.True(part.Next > read);
            (read, parts) = (part.Next, parts + 1);
            if (isOfMoment)
            {
                Push("b", 1);
            }

            reply = Ask(first with { Key = part.Key, Collections = new CollectionsAsked(WithElements: true, part.Next, part.Revision) });
        }

        Assert.True(parts > 1);
        Assert.Equal("b", Encoding.UTF8.GetString(Last(reply.Payload).Key));
        Assert.Equal(Elements, Last(reply.Payload).Elements);
        Assert.Equal(["c"], Items(first with { Key = "b"u8, Flags = RequestFlags.AfterStart }));
    }

    [Fact]
    public void A_part_of_what_has_changed_since_is_refused()
    {
        Push("b", Elements);
        PageItem part = Last(Ask(new Request { Operation = Operation.List, Collections = new CollectionsAsked(WithElements: true) }).Payload);
        Push("b", 1);
        Assert.Equal(
            FaultCode.SnapshotGone,
            Ask(new Request { Operation = Operation.List, Key = "b"u8, Collections = new CollectionsAsked(WithElements: true, part.Next, part.Revision) }).Fault);
    }

    private static PageItem Last(ReadOnlySpan<byte> page)
    {
        PageItem last = default;
        while (PageItem.TryRead(ref page, out PageItem item))
        {
            last = item;
        }

        return last;
    }

    private List<string> Items(scoped in Request request)
    {
        var items = new List<string>();
        ReadOnlySpan<byte> page = Ask(request).Payload;
        while (PageItem.TryRead(ref page, out PageItem item))
        {
            items.Add(Encoding.UTF8.GetString(item.Key) + (item.Type == KeyType.String ? "" : $" {item.Type.Name()} {item.Elements}"));
        }

        return items;
    }

    private void Put(string key) => Ask(new Request { Operation = Operation.Put, Key = Encoding.UTF8.GetBytes(key), Value = "v"u8 });

    private void Push(string key, int count) => Call(Function.RPush, key, Enumerable.Repeat(new byte[20], count).ToArray());

    private void Call(Function function, params string[] arguments) =>
        Call(function, "key", Array.ConvertAll(arguments, static argument => Encoding.UTF8.GetBytes(argument)));

    private void Call(Function function, string key, byte[][] arguments)
    {
        byte[] name = Encoding.UTF8.GetBytes(key);
        int size = CallBody.HeaderBytes + CallBodyWriter.SizeOf(name) + arguments.Sum(static argument => CallBodyWriter.SizeOf(argument));
        byte[] body = new byte[size];
        var writer = new CallBodyWriter(body, function, keys: 1, 1 + arguments.Length);
        writer.Add(name);
        foreach (byte[] argument in arguments)
        {
            writer.Add(argument);
        }

        Assert.Equal(FaultCode.None, Ask(new Request { Operation = Operation.Call, Key = name, Value = body }).Fault);
    }

    private Reply Ask(scoped in Request request)
    {
        Assert.Equal(OperationStatus.Done, Reply.TryRead(_store.Carry(request), out Reply reply, out _));
        return reply;
    }
}
