using System.IO.Pipelines;
using System.Text;
using Holdfast.Redis;
using Holdfast.Transfer.Files.Commands;
using Holdfast.Transfer.Formatting;
using Holdfast.Transfer.Input;

namespace Holdfast.Transfer.Tests.Files;

public sealed class CommandReaderTests
{
    /// <summary>What redis-cli 7.0 makes of these lines.</summary>
    [Theory]
    [InlineData("""SET a  b """, "SET|a|b")]
    [InlineData("""SET "a b" 'c d'""", "SET|a b|c d")]
    [InlineData("""SET "\x41\n\q\"" '\x41\'\n'""", """SET|A\nq"|\\x41'\\n""")]
    [InlineData("""SET a"b c" "" """, "SET|ab c|")]
    [InlineData("""SET "\xzz\xff" é""", """SET|xzz\xff|é""")]
    [InlineData("""SET a\nb c#d""", """SET|a\\nb|c#d""")]
    public void Lines_are_parted_as_by_redis_cli(string line, string words) =>
        Assert.Equal(words, string.Join('|', InlineWords.Split(Encoding.UTF8.GetBytes(line), 1).Select(word => PlainText.Of(word))));

    [Fact]
    public void Commands_are_read_in_whatever_pieces_they_come_with_their_lines() => Seeds.Each(2_000, random =>
    {
        var file = new MemoryStream();
        var expected = new List<string>();
        int line = 1;
        for (int i = random.Next(6); i > 0; i--)
        {
            bool isProtocol = random.Chance(0.5);
            byte[][] words = [.. Enumerable.Range(0, random.Next(1, 4)).Select(n => n == 0 ? "SET"u8.ToArray() : isProtocol ? Damage.Bytes(random, 0, 30) : "x"u8.ToArray())];
            var writer = new RedisWriter();
            writer.Add([.. words.Select(word => (RedisWord)word)]);
            byte[] text = isProtocol ? writer.Written.ToArray() : [.. Encoding.UTF8.GetBytes(string.Join(' ', words.Select(word => Encoding.UTF8.GetString(word)))), .. random.Chance(0.5) ? "\r\n\r\n"u8 : "\n\n"u8];
            file.Write(text);
            expected.Add($"{line}: {string.Join('|', words.Select(word => PlainText.Of(word)))}");
            line += text.Count(each => each == '\n');
        }

        var reader = new CommandReader(PipeReader.Create(new PiecewiseStream(file.ToArray(), random)), line: 1);
        var read = new List<string>();
        while (reader.ReadAsync(CancellationToken.None).AsTask().GetAwaiter().GetResult() is { } command)
        {
            read.Add($"{command.Line}: {string.Join('|', command.Words.Select(word => PlainText.Of(word)))}");
        }

        Assert.Equal(expected, read);
    });

    [Theory]
    [InlineData("*2\r\n$3\r\nGET\r\n$1\r\n", "line 1: the command is incomplete: the file is truncated")]
    [InlineData("PING\n*1\r\n$3\r\nPING\r\n", "line 2: word 1 of the command is longer than its declared length of 3")]
    [InlineData("*1\r\nPING\r\n", "line 1: the command is damaged: expected a line with '$' and a number")]
    [InlineData("*x\r\n", "line 1: the command is damaged: expected a line with '*' and a number")]
    public async Task Damage_is_named(string text, string message)
    {
        var reader = new CommandReader(PipeReader.Create(new MemoryStream(Encoding.UTF8.GetBytes(text))), line: 1);
        BadLineException bad = await Assert.ThrowsAsync<BadLineException>(async () =>
        {
            while (await reader.ReadAsync(CancellationToken.None) is not null)
            {
            }
        });
        Assert.StartsWith(message, $"line {bad.Line}: {bad.Message}", StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("SET a 1\nGET a\n", true)]
    [InlineData("\n# mine\r\nhset h f v\r\nEXEC", true)]
    [InlineData("*2\r\n$3\r\nDEL\r\n$1\r\na\r\n", true)]
    [InlineData("#TS:1\r\n*2\r\n$6\r\nSELECT\r\n$1\r\n0\r\n", true)]
    [InlineData("Set list 2024\nkey,value\na,1\n", false)]
    [InlineData("Set list\nkey,value\n", false)]
    [InlineData("SET a 1\nSETT b 1\nSET c 1\n", true)]
    [InlineData("SET,1\nGET,2\n", false)]
    [InlineData("nonsense\n", false)]
    [InlineData("SET\u00A0a 1\n", true)]
    [InlineData("", false)]
    public void A_text_of_commands_is_known_by_its_first_lines(string head, bool isCommands) => Assert.Equal(isCommands, CommandNames.Begin(head));

    [Theory]
    [InlineData("SET", true, false)]
    [InlineData("HSET", true, true)]
    [InlineData("XAUTOCLAIM", true, true)]
    [InlineData("LMOVE", true, false)]
    [InlineData("HGET", false, false)]
    [InlineData("BITOP", false, false)]
    [InlineData("LMPOP", false, false)]
    [InlineData("EDIT", false, false)]
    [InlineData("LOCK", false, false)]
    public void Writes_that_start_with_a_key_are_known_from_their_definitions(string name, bool isOfKey, bool isFunctionOfOneKey) =>
        Assert.Equal((isOfKey, isFunctionOfOneKey), (CommandNames.IsOfKey(name), CommandNames.IsFunctionOfOneKey(name)));
}
