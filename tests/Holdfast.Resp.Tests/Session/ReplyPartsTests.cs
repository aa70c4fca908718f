using System.Buffers;
using System.Runtime.InteropServices;
using System.Text;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Primitives;
using Holdfast.Redis;
using Holdfast.Resp.Listings;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Replies;
using Holdfast.Resp.Scripts;
using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Session;

public sealed class ReplyPartsTests
{
    [Theory]
    [InlineData(true, 1_000)]
    [InlineData(false, 1_000)]
    [InlineData(true, ReplyParts.PartBytes)]
    public void A_huge_result_has_the_same_text_when_it_is_encoded_in_parts(bool resp3, int valueBytes)
    {
        var encoded = new ArrayBufferWriter<byte>();
        var result = new ResultWriter(encoded);
        int pairs = SharedArrays.MinBytes / valueBytes;
        byte[] value = new byte[valueBytes];
        result.Array(3);
        result.Pairs(pairs);
        for (int i = 0; i < pairs; i++)
        {
            value[0] = (byte)i;
            result.Bytes(value);
            result.Double(i + 0.5);
        }

        result.Null();
        result.Bytes(value);
        byte[] shared = encoded.WrittenSpan.ToArray();
        SharedArrays.Add(shared);
        (ArrayBufferWriter<byte> atOnce, Output inParts) = (new(), new());

        ResultText.Write(new RespWriter(atOnce, resp3), encoded.WrittenSpan);
        ResultText.Write(new RespWriter(inParts, resp3), shared);

        Assert.InRange(inParts.LongestPart, 1, 2 * ReplyParts.PartBytes);
        Assert.True(atOnce.WrittenSpan.SequenceEqual(inParts.Bytes.WrittenSpan));
    }

    [Theory]
    [InlineData(1_000, 1.1)]
    [InlineData(ChunkedBuffer.ChunkBytes, 0.05)]
    public void A_huge_reply_of_a_script_refers_to_its_long_strings_and_is_sent_in_parts(int valueBytes, double maxCopies)
    {
        const string Repeat = "local t = {} for i = 1, ARGV[1] do t[i] = ARGV[2] end return t";
        int count = SharedArrays.MinBytes / valueBytes;
        string value = new('v', valueBytes);
        var node = new FakeNode();
        IKeyProgram? script = null;
        node.Gate.ChangeProgram = program => script = program;
        using FakeConnection client = node.Connect();
        string expected = FakeConnection.Encode([.. Enumerable.Repeat(value, count)]);

        Assert.Equal(expected, client.Call("EVAL", Repeat, "0", $"{count}", value));

        ChunkedBuffer reply = ((ScriptRun)script!).Result;
        IEnumerable<byte[]> arrays = reply.Chunks
            .Select(chunk => MemoryMarshal.TryGetArray(chunk, out ArraySegment<byte> segment) ? segment.Array! : []);
        Assert.InRange(arrays.Distinct().Sum(array => array.Length), 1, maxCopies * reply.Length);

        var inParts = new Output();
        new RespWriter(inParts, resp3: false).Encoded(reply);
        Assert.InRange(inParts.LongestPart, 1, ChunkedBuffer.ChunkBytes);
        Assert.True(Ascii.Equals(inParts.Bytes.WrittenSpan, expected));
    }

    [Fact]
    public void A_huge_list_of_keys_has_the_same_text_when_it_is_encoded_in_parts()
    {
        var names = new ListedNames(SharedArrays.MinBytes + (1 << 20));
        byte[] name = new byte[1_000];
        for (; names.Bytes < SharedArrays.MinBytes; name[0]++)
        {
            names.Add(name);
        }

        byte[] shared = names.Payload.ToArray();
        SharedArrays.Add(shared);
        int split = 7 * (sizeof(ushort) + name.Length);
        (ArrayBufferWriter<byte> atOnce, Output ofTransaction, Output ofPages) = (new(), new(), new());

        new ListingReply(ListingKind.Keys).Write(new RespWriter(atOnce, resp3: false), names.Count, names.Payload);
        new ListingReply(ListingKind.Keys).Write(new RespWriter(ofTransaction, resp3: false), names.Count, shared);
        new RespWriter(ofPages, resp3: false).Array(names.Count);
        ListingReply.WritePages(new RespWriter(ofPages, resp3: false), [shared.AsMemory(..split), shared.AsMemory(split..)]);

        Assert.All([ofTransaction, ofPages], inParts =>
        {
            Assert.InRange(inParts.LongestPart, 1, 2 * ReplyParts.PartBytes);
            Assert.True(atOnce.WrittenSpan.SequenceEqual(inParts.Bytes.WrittenSpan));
        });
    }

    [Theory]
    [InlineData(true, true)]
    [InlineData(false, true)]
    [InlineData(false, false)]
    public void A_large_result_with_keys_is_encoded_in_parts_from_a_copy(bool resp3, bool isOfStreams)
    {
        const int Entries = ReplyParts.MinSourceBytes / 40;
        var encoded = new ArrayBufferWriter<byte>();
        var result = new ResultWriter(encoded);
        result.Array(3);
        foreach (int entries in (int[])[Entries, 0, Entries])
        {
            result.Array(2);
            result.Bytes(KeyDatabase.KeyOf(3, "stream"u8));
            result.Array(entries);
            for (int i = 1; i <= entries; i++)
            {
                result.Array(2);
                result.Bytes(Encoding.ASCII.GetBytes($"{i}-0"));
                result.Array(1);
                result.Bytes(new byte[i == entries ? ReplyParts.PartBytes : 1]);
            }
        }

        (ArrayBufferWriter<byte> atOnce, Output inParts) = (new(), new() { BeforeParts = encoded.Clear });
        foreach (IBufferWriter<byte> output in (IBufferWriter<byte>[])[atOnce, inParts])
        {
            if (isOfStreams)
            {
                ResultText.WriteStreams(new RespWriter(output, resp3), encoded.WrittenSpan);
            }
            else
            {
                ResultText.Write(new RespWriter(output, resp3), encoded.WrittenSpan, beginsWithKey: true);
            }
        }

        Assert.InRange(inParts.LongestPart, 1, 2 * ReplyParts.PartBytes);
        Assert.True(atOnce.WrittenSpan.SequenceEqual(inParts.Bytes.WrittenSpan));
    }

    private sealed class Output : IDirectWriter
    {
        public ArrayBufferWriter<byte> Bytes { get; } = new(2 * SharedArrays.MinBytes);

        public int LongestPart { get; private set; }

        public Action? BeforeParts { get; init; }

        public void Advance(int count) => Bytes.Advance(count);

        public Memory<byte> GetMemory(int sizeHint = 0) => Bytes.GetMemory(sizeHint);

        public Span<byte> GetSpan(int sizeHint = 0) => Bytes.GetSpan(sizeHint);

        public void WriteLong(ReadOnlySpan<byte> bytes) => Bytes.Write(bytes);

        public void WriteLater(IEnumerable<ReadOnlyMemory<byte>> parts, int heldBytes)
        {
            BeforeParts?.Invoke();
            foreach (ReadOnlyMemory<byte> part in parts)
            {
                LongestPart = Math.Max(LongestPart, part.Length);
                Bytes.Write(part.Span);
            }
        }
    }
}
