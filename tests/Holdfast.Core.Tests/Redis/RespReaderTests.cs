using System.Text;

namespace Holdfast.Redis.Tests;

public sealed class RespReaderTests
{
    [Fact]
    public void Tokens_come_in_the_order_of_the_reply()
    {
        var reader = new RespReader("*3\r\n$4\r\na\r\nb\r\n:-7\r\n$-1\r\n"u8);
        RespToken header = reader.Read();
        Assert.Equal((RespType.Array, 3), (header.Type, header.Length));
        Assert.Equal("a\r\nb", Encoding.ASCII.GetString(reader.Read().Value));
        Assert.Equal(-7, reader.Read().ToInteger());
        Assert.True(reader.Read().IsNull);
        Assert.True(reader.Remaining.IsEmpty);
    }

    [Theory]
    [MemberData(nameof(RespStreamParserTests.Replies), MemberType = typeof(RespStreamParserTests))]
    public void Skip_passes_exactly_one_reply_and_refuses_a_truncated_one(string encoded, string description)
    {
        Assert.True(Skip(encoded + "+next\r\n") == "+next\r\n", description);
        for (int length = 0; length < encoded.Length; length++)
        {
            Assert.Throws<InvalidDataException>(() => Skip(encoded[..length]));
        }
    }

    [Theory]
    [MemberData(nameof(RespStreamParserTests.Malformed), MemberType = typeof(RespStreamParserTests))]
    public void Malformed_input_is_refused(string encoded) => Assert.Throws<InvalidDataException>(() => Skip(encoded));

    [Fact]
    public void Skip_needs_no_stack_for_deep_nesting() =>
        Assert.Empty(Skip(string.Concat(Enumerable.Repeat("*1\r\n", 1_000_000)) + ":1\r\n"));

    [Theory]
    [InlineData("1.5", 1.5)]
    [InlineData("-1e+30", -1e30)]
    [InlineData("inf", double.PositiveInfinity)]
    [InlineData("-inf", double.NegativeInfinity)]
    [InlineData("nan", double.NaN)]
    public void Doubles_are_read_as_Redis_writes_them(string text, double expected) =>
        Assert.Equal(expected, new RespReader(Encoding.ASCII.GetBytes($",{text}\r\n")).Read().ToDouble());

    [Fact]
    public void Text_is_not_converted_to_a_number()
    {
        Assert.Throws<InvalidDataException>(() => new RespReader(":12x\r\n"u8).Read().ToInteger());
        Assert.Throws<InvalidDataException>(() => new RespReader(",1.5x\r\n"u8).Read().ToDouble());
    }

    private static string Skip(string encoded)
    {
        var reader = new RespReader(Encoding.Latin1.GetBytes(encoded));
        reader.Skip();
        return Encoding.Latin1.GetString(reader.Remaining);
    }
}
