using System.Text;
using Holdfast.Primitives;

namespace Holdfast.Redis.Tests;

public sealed class RespStreamParserTests
{
    public static TheoryData<string, string> Replies { get; } = new()
    {
        { "+OK\r\n", "+OK" },
        { "-ERR no\r\n", "-ERR no" },
        { ":-42\r\n", ":-42" },
        { "$5\r\na\r\nbc\r\n", "$a\r\nbc" },
        { "$0\r\n\r\n", "$" },
        { "$-1\r\n", "null" },
        { "*-1\r\n", "null" },
        { "*0\r\n", "*" },
        { "*3\r\n*2\r\n*1\r\n:1\r\n*0\r\n$-1\r\n$1\r\nx\r\n", "*[*[*[:1] *] null $x]" },
        { "_\r\n", "null" },
        { "#t\r\n", "#t" },
        { ",-1.5e3\r\n", ",-1.5e3" },
        { "(3492890328409238509324850943850943825024385\r\n", "(3492890328409238509324850943850943825024385" },
        { "!6\r\nERR no\r\n", "!ERR no" },
        { "=6\r\ntxt:hi\r\n", "=txt:hi" },
        { "%2\r\n+a\r\n:1\r\n+b\r\n~1\r\n:2\r\n", "%[+a :1 +b ~[:2]]" },
        { ">2\r\n+message\r\n%0\r\n", ">[+message %]" },
        { "|1\r\n+ttl\r\n:3\r\n*2\r\n:1\r\n|1\r\n+a\r\n+b\r\n:2\r\n", "*[:1 :2]" },
    };

    public static TheoryData<string> Malformed { get; } =
    [
        "\r\n",
        "HTTP/1.1 400 Bad Request\r\n",
        "$\r\n",
        "$x\r\n",
        "$5x\r\n",
        "$-2\r\n",
        "%-1\r\n",
        "$2147483647\r\n",
        "*99999999999\r\n",
        "$2\r\nabc\r\n",
        "$2\r\nab\r\r\n",
        "*2\r\n:1\r\n?\r\n",
    ];

    [Theory]
    [MemberData(nameof(Replies))]
    public void A_reply_is_the_same_wherever_its_bytes_are_split(string encoded, string expected)
    {
        byte[] bytes = Encoding.Latin1.GetBytes(encoded + "+next\r\n");
        for (int first = 0; first <= bytes.Length; first++)
        {
            for (int second = first; second <= bytes.Length; second++)
            {
                Assert.Equal([expected, "+next"], Parse([bytes[..first], bytes[first..second], bytes[second..]]));
            }
        }
    }

    [Theory]
    [MemberData(nameof(Replies))]
    public void A_reply_is_not_returned_before_its_last_byte(string encoded, string expected)
    {
        byte[] bytes = Encoding.Latin1.GetBytes(encoded);
        Assert.Empty(Parse(bytes[..^1].Chunk(1)));
        Assert.Equal([expected], Parse(bytes.Chunk(1)));
    }

    [Theory]
    [MemberData(nameof(Malformed))]
    public void Malformed_input_is_refused_in_one_chunk_and_in_many(string encoded)
    {
        byte[] bytes = Encoding.Latin1.GetBytes(encoded);
        Assert.Throws<InvalidDataException>(() => Parse([bytes]));
        Assert.Throws<InvalidDataException>(() => Parse(bytes.Chunk(1)));
    }

    [Fact]
    public void Nesting_is_limited()
    {
        static byte[] Nested(int depth) => Encoding.ASCII.GetBytes(string.Concat(Enumerable.Repeat("*1\r\n", depth)) + ":1\r\n");

        Assert.Single(Parse([Nested(RespStreamParser.MaxDepth)]));
        InvalidDataException refusal = Assert.Throws<InvalidDataException>(() => Parse([Nested(RespStreamParser.MaxDepth + 1)]));
        Assert.Contains("nested deeper than 128", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_length_of_a_line_is_limited()
    {
        string longest = "-" + new string('x', RespStreamParser.MaxLineBytes - 2);
        Assert.Equal([longest], Parse(Encoding.ASCII.GetBytes(longest + "\r\n").Chunk(1)));
        Assert.Throws<InvalidDataException>(() => Parse(Encoding.ASCII.GetBytes(longest + "xx").Chunk(1000)));
    }

    [Fact]
    public void A_huge_element_count_reserves_no_memory()
    {
        long before = GC.GetAllocatedBytesForCurrentThread();
        Assert.Empty(Parse([[.. "%2000000000\r\n:1\r\n"u8]]));
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 100_000);
    }

    [Fact]
    public void Parsing_allocates_nothing_and_returns_each_byte_of_a_string_once()
    {
        const int Length = 1 << 20;
        byte[] bytes = Encoding.ASCII.GetBytes($"*2\r\n${Length}\r\n{new string('v', Length)}\r\n:1\r\n");
        var parser = new RespStreamParser();
        _ = Count(parser, bytes);

        long before = GC.GetAllocatedBytesForCurrentThread();
        (int Replies, int ValueBytes) counts = Count(parser, bytes);
        Assert.Equal(before, GC.GetAllocatedBytesForCurrentThread());
        Assert.Equal((1, Length + 1), counts);
    }

    [Fact]
    public void Both_readers_agree_on_where_a_damaged_reply_ends()
    {
        var random = new SeededRandom(1);
        byte[] valid = [.. "*4\r\n$3\r\nabc\r\n%1\r\n+a\r\n~2\r\n:1\r\n_\r\n|1\r\n:1\r\n:2\r\n=5\r\ntxt:x\r\n*-1\r\n+next\r\n"u8];
        for (int round = 0; round < 5_000; round++)
        {
            byte[] bytes = [.. valid];
            int index = random.Next(bytes.Length);

            // Only the stream parser accepts a line that ends without a carriage return.
            bytes[index] = bytes[index] is (byte)'\r' or (byte)'\n' ? bytes[index] : "*$%~|=:+_-0123x"u8[random.Next(15)];
            Assert.Equal(BytesAfterReply(bytes, isStreamed: false), BytesAfterReply(bytes, isStreamed: true));
        }
    }

    private static int? BytesAfterReply(ReadOnlySpan<byte> input, bool isStreamed)
    {
        try
        {
            if (isStreamed)
            {
                return new RedisReplyBuilder().TryRead(ref input, out _) ? input.Length : null;
            }

            var reader = new RespReader(input);
            reader.Skip();
            return reader.Remaining.Length;
        }
        catch (InvalidDataException)
        {
            return null;
        }
    }

    private static (int Replies, int ValueBytes) Count(RespStreamParser parser, byte[] bytes)
    {
        (int replies, int valueBytes) = (0, 0);
        for (int offset = 0; offset < bytes.Length; offset += 7)
        {
            ReadOnlySpan<byte> chunk = bytes.AsSpan(offset, Math.Min(7, bytes.Length - offset));
            while (parser.TryRead(ref chunk, out RespToken token))
            {
                valueBytes += token.Value.Length;
                replies += parser.IsReplyComplete ? 1 : 0;
            }
        }

        return (replies, valueBytes);
    }

    private static List<string> Parse(IEnumerable<byte[]> chunks)
    {
        var builder = new RedisReplyBuilder();
        List<string> replies = [];
        foreach (byte[] chunk in chunks)
        {
            ReadOnlySpan<byte> input = chunk;
            while (builder.TryRead(ref input, out RedisReply? reply))
            {
                replies.Add(Describe(reply));
            }

            Assert.True(input.IsEmpty);
        }

        return replies;
    }

    private static string Describe(RedisReply reply) =>
        reply.IsNull ? "null"
        : reply.Items.Count > 0 ? $"{(char)reply.Type}[{string.Join(' ', reply.Items.Select(Describe))}]"
        : $"{(char)reply.Type}{reply.Text}";
}
