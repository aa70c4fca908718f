using System.Text;

namespace Holdfast.Redis.Tests;

public sealed class RedisWriterTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(9)]
    [InlineData(100_000)]
    public void A_command_is_an_array_of_bulk_strings(int valueBytes)
    {
        string value = new('v', valueBytes);
        var writer = new RedisWriter();
        writer.Add("PING");
        writer.Clear();
        writer.Add("SETEX", "k", 60, value);
        Assert.Equal(
            $"*4\r\n$5\r\nSETEX\r\n$1\r\nk\r\n$2\r\n60\r\n${valueBytes}\r\n{value}\r\n",
            Encoding.ASCII.GetString(writer.Written.Span));
    }
}
