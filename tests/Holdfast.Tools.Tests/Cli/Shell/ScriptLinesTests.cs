using System.IO.Pipelines;
using System.Text;
using Holdfast.Cli.Shell;
using Holdfast.Cli.Tests.Support;
using Holdfast.Transfer.Input;

namespace Holdfast.Cli.Tests.Shell;

public sealed class ScriptLinesTests
{
    [Theory]
    [InlineData("")]
    [InlineData("EFBBBF")]
    public async Task Bytes_that_are_not_UTF8_are_kept_with_and_without_a_byte_order_mark(string mark)
    {
        string[] lines = await ReadAsync(Convert.FromHexString($"{mark}61FFE9C3A985EFBBBF0D0A62C3"));
        Assert.Equal(["61FFE9C3A985EFBBBF", "62C3"], lines);
    }

    [Theory]
    [InlineData("utf-16")]
    [InlineData("utf-16BE")]
    [InlineData("utf-32")]
    [InlineData("utf-32BE")]
    public async Task A_script_in_a_wide_encoding_is_converted_to_UTF8(string name) =>
        Assert.Equal(["61C3A9", "62"], await ReadAsync(Encoding.GetEncoding(name).GetBytes("\ufeffaé\r\nb\r\n")));

    [Theory]
    [InlineData("FFFE61000A0000D80A00", "line 2: the text is not UTF-16")]
    [InlineData("61000A00", "line 1: the text has zero bytes")]
    public async Task Wide_text_that_is_invalid_or_has_no_mark_is_refused(string script, string message)
    {
        InvalidTextException refusal = await Assert.ThrowsAsync<InvalidTextException>(() => ReadAsync(Convert.FromHexString(script)));
        Assert.StartsWith(message, refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_short_first_line_is_returned_while_the_pipe_stays_open()
    {
        var pipe = new Pipe();
        await pipe.Writer.WriteAsync("a\n"u8.ToArray());
        using var timeout = new CancellationTokenSource(ServedNode.Patience);
        Assert.Equal("a"u8.ToArray(), await ScriptLines.ReadAsync(pipe.Reader.AsStream(), timeout.Token).FirstAsync(timeout.Token));
    }

    private static async Task<string[]> ReadAsync(byte[] script)
    {
        using var input = new MemoryStream(script);
        return await ScriptLines.ReadAsync(input, CancellationToken.None).Select(static line => Convert.ToHexString(line)).ToArrayAsync();
    }
}
