using System.Text.RegularExpressions;
using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Scripts;

/// <summary>Sends the same commands to one node directly, and to another one in scripts.</summary>
internal sealed partial class ScriptComparison : IDisposable
{
    // Runs the commands in its arguments, each of which ends with a semicolon.
    private const string Source = "local s, r = 1, {} for i, a in ipairs(ARGV) do "
        + "if a == ';' then r[#r + 1] = redis.pcall(unpack(ARGV, s, i - 1)) s = i + 1 end end return r";

    private readonly (FakeConnection Writer, FakeConnection Listener) _direct = Start();
    private readonly (FakeConnection Writer, FakeConnection Listener) _scripted = Start();

    public void Dispose() =>
        Array.ForEach([_direct.Writer, _direct.Listener, _scripted.Writer, _scripted.Listener], static client => client.Dispose());

    /// <summary>Requires the same replies, and the same events for each key. The scripts are pipelined, so they share a round.</summary>
    public void Run(params string[][] scripts)
    {
        string expected = string.Concat(scripts.Select(script => $"*{script.Length}\r\n{Call(_direct.Writer, script)}"));
        string actual = _scripted.Writer.Send(string.Concat(scripts.Select(static script =>
            FakeConnection.Encode(["EVAL", Source, "0", .. script.SelectMany(static command => $"{command} ;".Split(' '))]))));

        // Lua has only one kind of null.
        Compare(expected.Replace("*-1\r\n", "$-1\r\n", StringComparison.Ordinal), actual);
        Compare(EventsOf(_direct.Listener), EventsOf(_scripted.Listener));

        void Compare(string direct, string scripted)
        {
            if (direct != scripted)
            {
                Assert.Fail(string.Join('\n', [
                    .. scripts.Select(static script => string.Join("; ", script.Select(static command => Shorten(command, 50)))),
                    $"direct:   {Shorten(direct, 1000)}", $"scripted: {Shorten(scripted, 1000)}"]));
            }
        }
    }

    /// <summary>Requires the same replies to commands that both nodes get directly.</summary>
    public void Read(params string[] commands) => Assert.Equal(Call(_direct.Writer, commands), Call(_scripted.Writer, commands));

    private static (FakeConnection, FakeConnection) Start()
    {
        FakeNode node = new(partitions: 4);
        (FakeConnection writer, FakeConnection listener) = (node.Connect(), node.Connect());
        writer.Call("SET", "start", "1");
        listener.Send("CONFIG SET notify-keyspace-events KAnoc\r\nPSUBSCRIBE __keyspace@*\r\n");
        return (writer, listener);
    }

    private static string Call(FakeConnection client, string[] commands) =>
        string.Concat(commands.Select(command => client.Call(command.Split(' '))));

    private static string EventsOf(FakeConnection listener) => string.Join(' ', Message().Matches(listener.Send(""))
        .OrderBy(static match => match.Groups["key"].Value, StringComparer.Ordinal)
        .Select(static match => $"{match.Groups["key"]}:{match.Groups["event"]}"));

    private static string Shorten(string text, int length) => text[..Math.Min(text.Length, length)].ReplaceLineEndings(" ");

    [GeneratedRegex(@"__keyspace@0__:(?<key>\S+)\r\n\$\d+\r\n(?<event>\S+)\r\n", RegexOptions.ExplicitCapture, 60_000)]
    private static partial Regex Message();
}
