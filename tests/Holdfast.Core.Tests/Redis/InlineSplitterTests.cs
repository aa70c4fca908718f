using System.Text;

namespace Holdfast.Redis.Tests;

public sealed class InlineSplitterTests
{
    [Theory]
    [InlineData("  SET\tk  v ", "SET|k|v")]
    [InlineData("\"a b\" '' x\"y\"", "a b||xy")]
    [InlineData(@"""\x41\n\q\xZ1\""""", "A\nqxZ1\"")]
    [InlineData(@"'\n\''", @"\n'")]
    [InlineData("\"a\u00a0b\"", "a\u00a0b")]
    [InlineData("a \"b", "UnclosedQuote")]
    [InlineData("\"b\\", "UnclosedQuote")]
    [InlineData("'a'b", "TextAfterQuote")]
    public void Quotes_mean_the_same_on_a_connection_and_in_a_file(string line, string expected)
    {
        Assert.Equal(expected, Split(line, isTextFile: false));
        Assert.Equal(expected, Split(line, isTextFile: true));
    }

    [Theory]
    [InlineData("a\0b c", "a", "a\0b|c")]
    [InlineData("\"a\0b\"", "UnclosedQuote", "a\0b")]
    [InlineData("\va\fb", "a\fb", "a|b")]
    [InlineData("a\u00a0b", "a\u00a0b", "NoBreakSpace")]
    public void A_file_differs_in_zero_bytes_and_unusual_spaces(string line, string onConnection, string inFile)
    {
        Assert.Equal(onConnection, Split(line, isTextFile: false));
        Assert.Equal(inFile, Split(line, isTextFile: true));
    }

    private static string Split(string line, bool isTextFile)
    {
        byte[] bytes = Encoding.UTF8.GetBytes(line);
        byte[] output = new byte[bytes.Length];
        var splitter = new InlineSplitter(bytes, output, isTextFile);
        List<string> arguments = [];
        while (splitter.TryNext(out int offset, out int length))
        {
            arguments.Add(Encoding.UTF8.GetString(output, offset, length));
        }

        return splitter.Error == InlineError.None ? string.Join('|', arguments) : splitter.Error.ToString();
    }
}
