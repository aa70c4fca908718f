using System.Buffers;
using Holdfast.Primitives;

namespace Holdfast.Api.Tests;

/// <summary>What holds for any request and reply, and for whatever else comes over a connection.</summary>
public sealed class NativePropertyTests
{
    private const int Count = 20_000;

    private static readonly Expiry[] Expiries = [Expiry.Never, Expiry.Keep, Expiry.After(250), Expiry.At(long.MaxValue)];

    [Fact]
    public void Requests_are_read_as_they_were_written() => Seeds.Each(Count, random =>
    {
        byte[] bytes = RandomRequest(random);
        Assert.Equal(OperationStatus.Done, Request.TryRead([.. bytes, 1, 2, 3], out Request request, out int consumed));
        Assert.Equal(bytes.Length, consumed);
        Assert.Equal(bytes.Length, request.EncodedBytes);
        Assert.Equal(bytes, Bytes(request));
    });

    [Fact]
    public void Replies_are_read_as_they_were_written() => Seeds.Each(Count, random =>
    {
        byte[] bytes = RandomReply(random);
        Assert.Equal(OperationStatus.Done, Reply.TryRead([.. bytes, 1, 2, 3], out Reply reply, out int consumed));
        Assert.Equal(bytes.Length, consumed);
        Assert.Equal(bytes, Bytes(reply));
    });

    [Fact]
    public void A_damaged_request_is_refused_or_means_what_is_read_of_it() => Seeds.Each(Count, random =>
    {
        byte[] bytes = Damage.Of(RandomRequest(random), random);
        if (Request.TryRead(bytes, out Request request, out int consumed) == OperationStatus.Done)
        {
            Assert.InRange(consumed, Request.HeaderBytes, bytes.Length);
            byte[] written = Bytes(request);
            Assert.Equal(OperationStatus.Done, Request.TryRead(written, out Request again, out _));
            Assert.Equal(written, Bytes(again));
        }
    });

    [Fact]
    public void A_damaged_reply_is_refused_or_means_what_is_read_of_it() => Seeds.Each(Count, random =>
    {
        byte[] bytes = Damage.Of(RandomReply(random), random);
        if (Reply.TryRead(bytes, out Reply reply, out int consumed) == OperationStatus.Done)
        {
            Assert.Equal(bytes[..consumed].Length, Bytes(reply).Length);
        }
    });

    [Fact]
    public void A_request_that_is_forwarded_asks_the_same_under_the_numbers_of_the_forwarder() => Seeds.Each(Count, random =>
    {
        byte[] bytes = Damage.Of(RandomRequest(random), random);
        if (Request.TryRead(bytes, out Request request, out int consumed) != OperationStatus.Done || !request.Session.IsNone || !request.Token.IsEmpty)
        {
            return;
        }

        SessionNumber session = random.Chance(0.5) ? new SessionNumber(7, 9, 8) : default;
        var output = new ArrayBufferWriter<byte>();
        Request.Forward(bytes.AsSpan(0, consumed), 42, 1000, session, output);

        Assert.Equal(OperationStatus.Done, Request.TryRead(output.WrittenSpan, out Request forwarded, out int length));
        Assert.Equal(output.WrittenCount, length);
        Assert.Equal(session, forwarded.Session);
        Assert.Equal(!session.IsNone, forwarded.IsInOrder);
        request.Id = 42;
        request.TimeoutMs = 1000;
        request.Session = session;
        request.IsInOrder = !session.IsNone;
        Assert.Equal(Bytes(request), Bytes(forwarded));
    });

    [Fact]
    public void The_items_of_damaged_pages_are_read_within_them() => Seeds.Each(Count, random =>
    {
        var output = new ArrayBufferWriter<byte>();
        for (int i = random.Next(1, 5); i > 0; i--)
        {
            new PageItem { Key = Damage.Bytes(random, 1, 20), Value = Damage.Bytes(random, 0, 20) }.Preview(random.Next(21)).Write(output);
        }

        ReadOnlySpan<byte> page = Damage.Of(output.WrittenSpan.ToArray(), random);
        int left = page.Length;
        while (PageItem.TryRead(ref page, out PageItem item))
        {
            int ofCollection = item is { Type: KeyType.String, IsStringPart: false } ? 0 : 16;
            Assert.Equal(left - PageItem.HeaderBytes - item.Key.Length - item.Value.Length - ofCollection, page.Length);
            left = page.Length;
        }
    });

    [Fact]
    public void Damaged_counts_are_read_within_them() => Seeds.Each(Count, random =>
    {
        byte[] counted = Damage.Of(CountedKeys.Write(Damage.Bytes(random, 0, 9), Damage.Bytes(random, 0, 9), Damage.Bytes(random, 0, 9)), random);
        if (CountedKeys.TryRead(counted, out CountedKeys keys))
        {
            Assert.InRange(keys.PatternCount, 0, counted.Length);
            keys.Match("key"u8);
        }
    });

    [Fact]
    public void The_items_of_damaged_batches_are_read_within_them() => Seeds.Each(Count, random =>
    {
        var output = new ArrayBufferWriter<byte>();
        for (int i = random.Next(1, 5); i > 0; i--)
        {
            new BatchItem { Fault = (FaultCode)random.Next(256), Payload = Damage.Bytes(random, 0, 20) }.Write(output);
        }

        ReadOnlySpan<byte> items = Damage.Of(output.WrittenSpan.ToArray(), random);
        int left = items.Length;
        while (BatchItem.TryRead(ref items, out BatchItem item))
        {
            Assert.Equal(left - BatchItem.HeaderBytes - item.Payload.Length, items.Length);
            left = items.Length;
        }
    });

    [Fact]
    public void The_changes_of_damaged_pages_are_read_within_them() => Seeds.Each(Count, random =>
    {
        var output = new ArrayBufferWriter<byte>();
        for (int i = random.Next(1, 5); i > 0; i--)
        {
            new ChangeItem
            {
                Kind = (ChangeKind)random.Next(1, 5),
                Key = Damage.Bytes(random, 0, 20),
                Value = Damage.Bytes(random, 0, 20),
                Transaction = new TransactionId(0, (ulong)random.Next(2)),
                Cause = new ChangeCause((ushort)random.Next(2)),
            }.Write(output);
        }

        ReadOnlySpan<byte> page = Damage.Of(output.WrittenSpan.ToArray(), random);
        int left = page.Length;
        while (ChangeItem.TryRead(ref page, out ChangeItem item))
        {
            int size = ChangeItem.HeaderBytes + item.Key.Length + item.Value.Length + (item.Cause == default ? 0 : ChangeCause.Size);
            Assert.True(left - size - page.Length is 0 or TransactionId.Size);
            left = page.Length;
        }
    });

    [Fact]
    public void A_damaged_watch_token_is_refused_or_stands_somewhere() => Seeds.Each(Count, random =>
    {
        Revision[] positions = [.. Enumerable.Range(0, random.Next(20)).Select(_ => new Revision(random.NextUInt64() >> random.Next(1, 64)))];
        string text = new WatchToken((uint)random.NextUInt64(), (uint)random.Next(3), positions).ToString();
        Assert.True(WatchToken.TryParse(text, out WatchToken? token));
        Assert.Equal(positions, token.Positions.ToArray());

        byte[] damaged = Damage.Of([.. text.Select(letter => (byte)letter)], random);
        if (WatchToken.TryParse(string.Concat(damaged.Select(letter => (char)letter)), out WatchToken? other))
        {
            Assert.True(WatchToken.TryParse(other.ToString(), out WatchToken? again));
            Assert.Equal(other.Positions.ToArray(), again.Positions.ToArray());
        }
    });

    private static byte[] RandomRequest(SeededRandom random)
    {
        int identity = random.Next(3);
        ulong lowest = 1 + (random.NextUInt64() >> 33);
        return Bytes(new Request
        {
            Operation = (Operation)random.Next(256),
            Flags = (RequestFlags)random.Next(65536),
            Id = random.NextUInt64(),
            TimeoutMs = (uint)random.NextUInt64(),
            Partition = new PartitionId((uint)random.NextUInt64()),
            Revision = new Revision(random.NextUInt64()),
            Argument = (long)random.NextUInt64(),
            Expiry = Expiries[random.Next(Expiries.Length)],
            Session = identity == 1 ? new SessionNumber(1 + (random.NextUInt64() >> 1), lowest + (ulong)random.Next(70), lowest) : default,
            IsInOrder = identity == 1 && random.Chance(0.5),
            Token = identity == 2 ? Damage.Bytes(random, 1, Limits.MaxTokenBytes + 1) : default,
            Fingerprint = identity == 2 ? random.NextUInt64() : 0,
            Key = Damage.Bytes(random, 0, 50),
            Value = Damage.Bytes(random, 0, 100),
        });
    }

    private static byte[] RandomReply(SeededRandom random) => Bytes(new Reply
    {
        Fault = (FaultCode)random.Next(256),
        Outcome = (Outcome)random.Next(256),
        Flags = (ReplyFlags)random.Next(256),
        Id = random.NextUInt64(),
        Revision = new Revision(random.NextUInt64()),
        Number = (long)random.NextUInt64(),
        TimeToLiveMs = random.NextUInt64(),
        ServedBy = new NodeId((uint)random.NextUInt64()),
        Partition = new PartitionId((uint)random.NextUInt64()),
        RetryAfterMs = (uint)random.NextUInt64(),
        Payload = Damage.Bytes(random, 0, 100),
    });

    private static byte[] Bytes(in Request request)
    {
        var output = new ArrayBufferWriter<byte>();
        request.Write(output);
        return output.WrittenSpan.ToArray();
    }

    private static byte[] Bytes(in Reply reply)
    {
        var output = new ArrayBufferWriter<byte>();
        reply.Write(output);
        return output.WrittenSpan.ToArray();
    }
}
