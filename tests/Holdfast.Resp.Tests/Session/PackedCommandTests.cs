using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Redis;
using Holdfast.Resp.Commands;
using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Session;

/// <summary>Every command on keys shares a request with its neighbors in a pipeline, unless there is a reason why it can't.</summary>
public sealed class PackedCommandTests
{
    // A script finds its keys while it runs.
    private static readonly string[] Scripts = ["eval", "eval_ro", "evalsha", "evalsha_ro", "fcall", "fcall_ro"];

    // Only the reply shows whether these block, and nothing may pass a blocked command.
    private static readonly string[] Blocking = ["blmove", "blmpop", "blpop", "brpop", "brpoplpush", "bzmpop", "bzpopmax", "bzpopmin"];

    // The log can't give these results, so they share only with reads. In a transaction, they run as scripts.
    private static readonly string[] UseReads = ["object|freq", "object|idletime"];

    // Arguments for the commands that refuse those of Sample before they send a request.
    private static readonly Dictionary<string, string> Arguments = new()
    {
        ["copy"] = "K L",
        ["geosearch"] = "K FROMMEMBER m BYRADIUS 1 km",
        ["geosearchstore"] = "K K FROMMEMBER m BYRADIUS 1 km",
        ["restore"] = "K 0 PAYLOAD",
    };

    private readonly FakeShards _shards = new();

    public PackedCommandTests() =>
        _shards.Current = _shards.Current with { FeatureLevel = new FeatureLevelView(FeatureLevels.Newest, FeatureLevels.Newest, []) };

    // WATCH commits nothing, and the next EXEC is built from its results.
    [Fact]
    public void Only_the_listed_commands_on_keys_run_alone() =>
        AssertAlone([.. Scripts, .. Blocking, .. UseReads, "watch"], command => IsPacked(command));

    // In a pack, MSETNX would not report the revisions of its keys, and the client would get needless invalidations.
    [Theory]
    [InlineData("ON")]
    [InlineData("ON BCAST NOLOOP")]
    public void Client_side_caching_adds_only_MSETNX(string tracking) => AssertAlone(
        [.. Scripts, .. Blocking, .. UseReads, "watch", "msetnx"],
        command => IsPacked(command, setUp: $"HELLO 3\r\nCLIENT TRACKING {tracking}\r\n"));

    // WATCH is refused there.
    [Fact]
    public void Only_the_listed_commands_on_keys_make_a_transaction_run_alone() =>
        AssertAlone([.. Scripts, .. UseReads, "watch"], command => IsPacked($"MULTI;{command};EXEC"));

    [Theory]
    [InlineData("OBJECT IDLETIME K", true)]
    [InlineData("OBJECT FREQ K", true)]
    [InlineData("TYPE K;OBJECT IDLETIME K;TTL K;OBJECT FREQ K;MGET L L", true)]
    [InlineData("OBJECT IDLETIME K;STRLEN K", false)]
    [InlineData("MGET L K;OBJECT FREQ K", false)]
    [InlineData("OBJECT IDLETIME K;MULTI;GET L;DEL L;EXEC", false)]
    public void Idle_times_and_frequencies_are_packed_with_reads_that_use_other_keys(string commands, bool isPacked) =>
        Assert.Equal(isPacked, IsPacked(commands, neighbor: "GET"));

    [Theory]
    [InlineData("SORT K BY nosort GET # LIMIT 0 1", true)]
    [InlineData("SORT K ALPHA STORE K", true)]
    [InlineData("SORT K BY weight*", false)]
    [InlineData("SORT_RO K GET name*", false)]
    [InlineData("XREAD COUNT 1 BLOCK 1 STREAMS K 0", false)]
    [InlineData("XREADGROUP GROUP streams c BLOCK 1 STREAMS K >", false)]
    [InlineData("XREADGROUP GROUP block block STREAMS K >", true)]
    public void Patterns_and_blocking_make_a_command_run_alone(string command, bool isPacked) => Assert.Equal(isPacked, IsPacked(command));

    [Theory]
    [InlineData("SET K 1;WAIT 1 0;SET K 2;WAITAOF 1 1 0", true)]
    [InlineData("SET K 1;WAIT 2 0", false)]
    [InlineData("SET K 1;WAITAOF 1 2 0", false)]
    public void Waiting_for_a_majority_does_not_end_a_pack(string commands, bool isPacked)
    {
        _shards.Current = _shards.Current with { Replicas = 3 };

        Assert.Equal(isPacked, IsPacked(commands));
    }

    private static void AssertAlone(string[] expected, Func<string, bool> isPacked)
    {
        HashSet<string> alone = [.. CommandTable.Rows.Where(static row => row.Keys.AreKeys || HasKeys(CommandArgument.Parse(row.Arguments)))
            .Where(row => row.Group != "pubsub" && !isPacked($"{row.FullName.Replace('|', ' ')} {Sample(row)}"))
            .Select(static row => row.FullName)];

        Assert.True(alone.SetEquals(expected), $"these run alone, or need other arguments here: {string.Join(' ', alone)}");
    }

    private static bool HasKeys(IEnumerable<CommandArgument> arguments) =>
        arguments.Any(static argument => argument.Type == "key" || HasKeys(argument.Arguments));

    private static string Sample(CommandSpec row) =>
        Arguments.GetValueOrDefault(row.FullName) ?? Sample(CommandArgument.Parse(row.Arguments));

    private static string Sample(IEnumerable<CommandArgument> arguments) => string.Join(
        ' ', arguments.Where(static argument => !argument.IsOptional).Select(static argument => $"{argument.Token} " + argument.Type switch
        {
            "key" => "K",
            "pure-token" => "",
            "oneof" => Sample(argument.Arguments.Take(1)),
            "block" => Sample(argument.Arguments),
            _ => "1",
        }));

    // Whether the commands, separated by semicolons, make one request with a neighbor on each side.
    private bool IsPacked(string commands, string setUp = "", string neighbor = "INCR")
    {
        var node = new FakeNode(4, _shards, _shards);
        using FakeConnection client = node.Connect();
        (string own, string other) = ($"{{{_shards.KeyIn(0, "own")}}}", _shards.KeyIn(2, "other"));
        string payload = client.Send("SET dumped 1\r\nDUMP dumped\r\n").Split("\r\n", 3)[2][..^2];
        client.Send(setUp);
        node.Gate.Log.Clear();
        IEnumerable<string> encoded = commands.Split(';').Select(command => FakeConnection.Encode(
        [
            .. command.Split(' ', StringSplitOptions.RemoveEmptyEntries)
                .Select(word => word switch { "K" => own, "L" => $"{own}2", "PAYLOAD" => payload, _ => word }),
        ]));

        client.Feed($"{neighbor} {other}\r\n{string.Concat(encoded)}{neighbor} {other}\r\n");

        return node.Gate.Log.FindAll(static line => !line.StartsWith("Changes ", StringComparison.Ordinal)) is [string pack]
            && pack.Contains(own, StringComparison.Ordinal) && pack.EndsWith(other, StringComparison.Ordinal);
    }
}
