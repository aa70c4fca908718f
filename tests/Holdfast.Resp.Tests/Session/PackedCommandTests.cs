using Holdfast.Redis;
using Holdfast.Resp.Commands;
using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Session;

/// <summary>Every command on keys shares a request with its neighbors in a pipeline, unless there is a reason why it can't.</summary>
public sealed class PackedCommandTests
{
    private static readonly string[] Exceptions =
    [
        // A script finds its keys while it runs.
        "eval", "eval_ro", "evalsha", "evalsha_ro", "fcall", "fcall_ro",

        // Only the reply shows whether these block, and nothing may pass a blocked command.
        "blmove", "blmpop", "blpop", "brpop", "brpoplpush", "bzmpop", "bzpopmax", "bzpopmin",

        // It commits nothing, and the next EXEC is built from its results.
        "watch",
    ];

    // Arguments for the commands that refuse those of Sample before they send a request.
    private static readonly Dictionary<string, string> Arguments = new()
    {
        ["copy"] = "K L",
        ["geosearch"] = "K FROMMEMBER m BYRADIUS 1 km",
        ["geosearchstore"] = "K K FROMMEMBER m BYRADIUS 1 km",
        ["restore"] = "K 0 PAYLOAD",
    };

    private readonly FakeShards _shards = new();

    [Fact]
    public void Only_the_listed_commands_on_keys_run_alone()
    {
        HashSet<string> alone = [.. CommandTable.Rows.Where(static row => row is { Keys.First: > 0, Group: not "pubsub" })
            .Where(row => !IsPacked($"{row.FullName.Replace('|', ' ')} {Arguments.GetValueOrDefault(row.FullName) ?? Sample(row)}"))
            .Select(static row => row.FullName)];

        Assert.True(alone.SetEquals(Exceptions), $"these run alone, or need other arguments here: {string.Join(' ', alone)}");
    }

    [Theory]
    [InlineData("SORT K BY nosort GET # LIMIT 0 1", true)]
    [InlineData("SORT K ALPHA STORE K", true)]
    [InlineData("SORT K BY weight*", false)]
    [InlineData("SORT_RO K GET name*", false)]
    [InlineData("XREAD COUNT 1 BLOCK 1 STREAMS K 0", false)]
    [InlineData("XREADGROUP GROUP streams c BLOCK 1 STREAMS K >", false)]
    [InlineData("XREADGROUP GROUP block block STREAMS K >", true)]
    public void Patterns_and_blocking_make_a_command_run_alone(string command, bool isPacked) => Assert.Equal(isPacked, IsPacked(command));

    private static string Sample(CommandSpec row) => Sample(CommandArgument.Parse(row.Arguments));

    private static string Sample(IEnumerable<CommandArgument> arguments) => string.Join(
        ' ', arguments.Where(static argument => !argument.IsOptional).Select(static argument => $"{argument.Token} " + argument.Type switch
        {
            "key" => "K",
            "pure-token" => "",
            "oneof" => Sample(argument.Arguments.Take(1)),
            "block" => Sample(argument.Arguments),
            _ => "1",
        }));

    // OBJECT IDLETIME and FREQ share a pack only with reads that don't use their keys. All other commands must share one with writes.
    private bool IsPacked(string command)
    {
        var node = new FakeNode(4, _shards, _shards);
        using FakeConnection client = node.Connect();
        (string own, string other) = ($"{{{_shards.KeyIn(0, "own")}}}", _shards.KeyIn(2, "other"));
        string payload = client.Send("SET dumped 1\r\nDUMP dumped\r\n").Split("\r\n", 3)[2][..^2];
        node.Gate.Log.Clear();
        string[] words = [.. command.Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Select(word => word switch { "K" => own, "L" => $"{own}2", "PAYLOAD" => payload, _ => word })];
        string neighbor = words is ["object", "idletime" or "freq", ..] ? $"TYPE {other}\r\n" : $"INCR {other}\r\n";

        client.Feed(neighbor + FakeConnection.Encode(words) + neighbor);

        return node.Gate.Log is [string pack] && pack.Contains(own, StringComparison.Ordinal)
            && pack.EndsWith(other, StringComparison.Ordinal);
    }
}
