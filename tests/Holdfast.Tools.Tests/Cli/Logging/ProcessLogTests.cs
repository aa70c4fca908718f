using System.Collections.Concurrent;
using System.Text;
using System.Text.Json.Nodes;
using Holdfast.Cli.Tests.Support;
using Holdfast.Primitives;
using Holdfast.Server;
using Holdfast.Server.Logging;
using Microsoft.Extensions.Logging;

namespace Holdfast.Cli.Tests.Logging;

public sealed class ProcessLogTests
{
    private const string Hostile = "a\n2026-01-01T00:00:00.000Z info\r\u001b[2J\u009b\u202e\u2028\0\"\\{Node}é😀";

    private static readonly UTF8Encoding Strict = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    private readonly ConcurrentQueue<string> _lines = new();

    [Fact]
    public void A_text_line_has_the_time_the_level_the_ID_and_the_source()
    {
        using var output = new ProcessLog("server", new LogOptions(), Record);
        output.For("node 0").Ready();
        output.For("node 0").StartFailed("the port is in use");

        Assert.Matches(@"^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z info    1001 holdfast node 0: ready\n$", Lines(2)[0]);
        Assert.Equal("holdfast node 0: the port is in use\n", Lines(2)[1]);
    }

    [Fact]
    public void A_JSON_line_has_typed_fields_and_lower_levels_are_left_out()
    {
        using var output = new ProcessLog("server", new LogOptions(LogLevel.Warning, LogFormat.Json), Record);
        output.For("node 0").Ready();
        output.For("node 0").NodeUnreachable(2, "db2:8000");

        JsonObject line = JsonNode.Parse(Lines(1)[0])!.AsObject();
        Assert.True(line.Remove("time") && line.Remove("message"));
        Assert.Equal(
            """{"level":"warning","event_id":3001,"event":"NodeUnreachable","source":"node 0","category":"Holdfast","fields":"""
            + """{"node":2,"address":"db2:8000"}}""",
            line.ToJsonString());
    }

    [Theory]
    [InlineData(LogFormat.Text)]
    [InlineData(LogFormat.Json)]
    public void User_text_stays_on_one_line_without_control_characters(LogFormat format)
    {
        string everyUnit = string.Concat(Enumerable.Range(0, 0x10000).Select(unit => (char)unit));
        string[] texts = [Hostile, "\ud800", new string('x', LogRecord.MaxTextLength - 1) + "😀", everyUnit, everyUnit[0xD000..]];
        using var output = new ProcessLog("server", new LogOptions(Format: format), Record);
        using ILoggerProvider libraries = output.For("node 0").CreateProvider();
        foreach (string text in texts)
        {
            output.For("node 0").InternalError(text, new FormatException(text));
            libraries.CreateLogger("Kestrel").LogError(new EventId(13, text), "{Text} {Ratio} {Nothing}", text, double.NaN, null);
        }

        string[] lines = Lines(2 * texts.Length);
        Assert.All(lines, line => Assert.Equal("\n", string.Concat(line.Where(letter => SafeText.IsUnsafe(letter)))));
        Assert.All(lines, line => Assert.Contains("node 0", line, StringComparison.Ordinal));
        if (format == LogFormat.Json)
        {
            Assert.All(lines, line => Assert.NotEmpty((string)JsonNode.Parse(line)!["message"]!));
            Assert.Equal(Hostile, (string?)JsonNode.Parse(lines[0])!["fields"]!["subject"]);
            Assert.Equal("Kestrel", (string?)JsonNode.Parse(lines[1])!["category"]);
        }
    }

    [Fact]
    public void A_stalled_reader_blocks_no_caller_and_is_told_how_many_lines_it_missed()
    {
        const int Count = 1_000;
        var reads = new TaskCompletionSource();
        using var output = new ProcessLog(
            "server", new LogOptions(LogLevel.Error, LogFormat.Json), line => Await(() => reads.Task.IsCompleted) && Record(line));
        NodeLog log = output.For("node 0");
        for (int i = 0; i < Count; i++)
        {
            log.AuditLogFailed(new string('x', 10_000));
        }

        log.Failed("last");
        long dropped = log.DroppedLines();
        reads.SetResult();

        Assert.True(Await(() => _lines.LastOrDefault()?.Contains("last", StringComparison.Ordinal) == true));
        ILookup<int, JsonNode> byId = _lines.Select(line => JsonNode.Parse(line)!).ToLookup(line => (int)line["event_id"]!);
        Assert.InRange(Count - dropped, 1, (LogQueue.MaxBytes / 20_000) + 1);
        Assert.Equal(dropped, byId[1010].Sum(line => (long)line["fields"]!["count"]!));
        Assert.Equal(Count - dropped, byId[5006].Count());
    }

    [Fact]
    public void Closing_gives_up_on_a_stalled_reader_and_keeps_only_critical_and_last_lines()
    {
        var writing = new TaskCompletionSource();
        var reads = new TaskCompletionSource();
        var queue = new LogQueue(
            line =>
            {
                writing.TrySetResult();
                return Await(() => reads.Task.IsCompleted) && Record(line);
            },
            count => $"dropped {count}");
        queue.Add("first", isCritical: false);
        Assert.True(Await(() => writing.Task.IsCompleted));
        for (int i = 0; i < 100; i++)
        {
            queue.Add($"{i}", isCritical: i == 50);
        }

        queue.Close(TimeSpan.Zero, TimeSpan.Zero);
        Assert.Empty(_lines);
        reads.SetResult();

        string[] expected = ["first", "dropped 89", "50", .. Enumerable.Range(90, LogQueue.FinalLines).Select(i => $"{i}")];
        Assert.Equal(expected, Lines(expected.Length).Select(line => line.TrimEnd()));
    }

    [Fact]
    public void A_line_that_cannot_be_written_is_reported_when_writing_works_again()
    {
        var queue = new LogQueue(line => line[0] != '!' && Record(line), count => $"dropped {count}");
        queue.Add("!", isCritical: false);
        queue.Add("next", isCritical: false);
        queue.Close(ServedNode.Patience, TimeSpan.Zero);

        Assert.Equal(["dropped 1\n", "next\n"], _lines.ToList());
    }

    private static bool Await(Func<bool> condition) => SpinWait.SpinUntil(condition, ServedNode.Patience);

    private bool Record(byte[] line)
    {
        _lines.Enqueue(Strict.GetString(line));
        return true;
    }

    private string[] Lines(int count)
    {
        Assert.True(Await(() => _lines.Count >= count));
        Assert.Equal(count, _lines.Count);
        return [.. _lines];
    }
}
