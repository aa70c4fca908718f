using System.Net.Sockets;
using System.Text.RegularExpressions;
using Holdfast.Api;
using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Conformance;

/// <summary>
/// KeyEventCorpus.txt has write commands with the events that Redis 8 publishes for them. Each section starts without keys. Holdfast
/// must publish the same events for each key, in the same order, however the commands are sent.
/// </summary>
public sealed partial class KeyEventConformanceTests
{
    private const string Subscribe = "CONFIG SET notify-keyspace-events KAnoc\r\nPSUBSCRIBE __keyspace@*\r\n";

    // Runs the commands in its arguments, each of which ends with a semicolon.
    private const string Script = "EVAL \"local s, r = 1, {} for i, a in ipairs(ARGV) do "
        + "if a == ';' then r[#r + 1] = redis.pcall(unpack(ARGV, s, i - 1)) s = i + 1 end end return r\" 0 ";

    private static readonly Step[][] Sections =
    [
        .. File.ReadAllText(Checkout.PathOf("tests/Holdfast.Resp.Tests/Conformance/KeyEventCorpus.txt")).Split("\n\n").Select(section =>
            section.Split('\n', StringSplitOptions.RemoveEmptyEntries).Where(line => line[0] != '#').Select(Step.Parse).ToArray()),
    ];

    public enum Sending
    {
        Alone,
        InMulti,
        AllInMulti,
        InScript,
        AllInScript,
    }

    public static TheoryData<Sending, int> Ways
    {
        get
        {
            TheoryData<Sending, int> ways = [];
            foreach (Sending sending in Enum.GetValues<Sending>())
            {
                ways.Add(sending, 1);
                ways.Add(sending, 16);
            }

            return ways;
        }
    }

    [Theory]
    [MemberData(nameof(Ways))]
    [Trait("Tier", "Extended")]
    public void Every_write_has_the_events_of_redis(Sending sending, int partitions)
    {
        FakeNode node = new(partitions);
        using FakeConnection listener = node.Connect(), writer = node.Connect();
        writer.Send("SET start 1\r\n");
        listener.Send(Subscribe);
        Compare(Sections, sending, input => (writer.Send(input), listener.Send("")));
    }

    [NewerRedisTheory]
    [Trait("Tier", "Extended")]
    [InlineData(Sending.Alone)]
    [InlineData(Sending.AllInMulti)]
    [InlineData(Sending.AllInScript)]
    public void The_corpus_has_the_events_of_redis_8(Sending sending)
    {
        using RedisServer redis = RedisServer.StartRedis8();
        using Socket listener = redis.Connect(), writer = redis.Connect();
        RedisServer.Exchange(listener, Subscribe, ":1\r\n");

        // This build of Redis lacks the JSON module.
        Compare(Sections.Where(section => !section[0].Command.StartsWith("JSON.", StringComparison.Ordinal)), sending, input => (
            RedisServer.Exchange(writer, input + Comparison.Marker, Comparison.MarkerReply),
            RedisServer.Exchange(listener, "PING the-end\r\n", Comparison.MarkerReply)));
    }

    [Fact]
    public void The_corpus_has_every_write_function()
    {
        string[] commands = [.. Sections.SelectMany(section => section).Select(step => step.Command + " ")];
        Function[] notInRedis = [Function.Edit, Function.Notify, Function.Lock, Function.Renew, Function.Unlock, Function.DelIfEq];
        Assert.All(FunctionTable.All.Where(function => function.Row() is { IsWrite: true, IsAdmin: false }).Except(notInRedis), function =>
        {
            string name = function.Row().Command.Replace('|', ' ') + " ";
            Assert.Contains(commands, command => command.StartsWith(name, StringComparison.OrdinalIgnoreCase));
        });
    }

    private static void Compare(IEnumerable<Step[]> sections, Sending sending, Func<string, (string Replies, string Messages)> send)
    {
        List<string> differences = [];
        foreach (Step[] section in sections)
        {
            // Holdfast refuses SORT's patterns in transactions, and MOVE, BLPOP and its relatives in scripts.
            string refused = sending is Sending.InScript or Sending.AllInScript ? "^(BLPOP|MOVE) " : " BY w";
            if (sending != Sending.Alone && section.Any(step => Regex.IsMatch(step.Command, refused, RegexOptions.NonBacktracking)))
            {
                continue;
            }

            send("FLUSHALL\r\n");
            foreach (Step[] steps in section.Chunk(sending is Sending.AllInMulti or Sending.AllInScript ? section.Length : 1))
            {
                string input = Wrap(sending, steps);
                (string replies, string messages) = send(input);
                string expected = ByKey(steps.SelectMany(step => step.Events));
                string actual = ByKey(Message().Matches(messages).Select(match =>
                    $"{match.Groups["key"]}{(match.Groups["db"].Value == "0" ? "" : "@" + match.Groups["db"])}:{match.Groups["event"]}"));
                if (expected != actual)
                {
                    differences.Add($"> {input}replies:  {replies.ReplaceLineEndings(" ")}\nexpected: {expected}\nactual:   {actual}");
                }
            }
        }

        Assert.True(differences.Count == 0, string.Join('\n', differences));
    }

    private static string Wrap(Sending sending, Step[] steps)
    {
        string lines = string.Concat(steps.Select(step => step.Command + "\r\n"));
        return sending switch
        {
            Sending.Alone => lines,
            Sending.InMulti or Sending.AllInMulti => $"MULTI\r\n{lines}EXEC\r\n",
            _ => Script + lines.Replace("\r\n", " ; ", StringComparison.Ordinal) + "\r\n",
        };
    }

    private static string ByKey(IEnumerable<string> events) =>
        string.Join(' ', events.OrderBy(keyEvent => keyEvent.Split(':')[0], StringComparer.Ordinal));

    [GeneratedRegex(@"__keyspace@(?<db>\d+)__:(?<key>\w+)\r\n\$\d+\r\n(?<event>\S+)\r\n", RegexOptions.ExplicitCapture, 60_000)]
    private static partial Regex Message();

    private sealed record Step(string Command, string[] Events)
    {
        public static Step Parse(string line) =>
            new(line.Split(" =>")[0], line.Split(" =>")[1].Split(' ', StringSplitOptions.RemoveEmptyEntries));
    }
}
