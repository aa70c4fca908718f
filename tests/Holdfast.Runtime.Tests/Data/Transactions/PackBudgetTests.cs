using Holdfast.Api;
using Holdfast.Runtime.Tests.Fakes;
using static Holdfast.Runtime.Tests.Fakes.SpreadScene;

namespace Holdfast.Runtime.Tests.Data.Transactions;

/// <summary>Any command can be part of a pack, as long as each partition's share of the pack takes about a slice at most.</summary>
public sealed class PackBudgetTests : IDisposable
{
    private const int SliceSteps = 1_000;

    // Scanning a list takes four steps for each element.
    private const int LongList = SliceSteps;

    private static readonly string Home = $"{{{KeyIn(0)}}}";
    private static readonly string Other = $"{{{KeyIn(7)}}}";

    private readonly SpreadScene _scene = new(sliceSteps: SliceSteps);
    private readonly CommandClient _client;

    public PackBudgetTests() => _client = new CommandClient(_scene.Cluster);

    public void Dispose() => _scene.Dispose();

    [Fact]
    public void Short_commands_on_long_lists_are_packed()
    {
        Fill(Home, LongList);
        Fill(Other, LongList);

        BatchSink pack = _client.BeginPack(
            node: 1, $"LPush {Home} new", $"LTrim {Home} 0 {LongList - 1}", $"LPush {Other} new", $"LTrim {Other} 0 {LongList - 1}",
            $"LRange {Other} 0 1");

        Assert.Equal("*2 new e", CommandClient.Results(_client.Wait(pack))[^1]);
        Assert.Equal([$"{LongList}", $"{LongList}"], _client.Run($"LLen {Home}", $"LLen {Other}"));
    }

    [Theory]
    [InlineData("LTrim HOME 0 0", 0)]
    [InlineData("LTrim HOME 0 0", 1)]
    [InlineData("LTrim OTHER 0 0", 1)]
    [InlineData("LPos HOME absent", 1)]
    [InlineData("LPos OTHER absent", 1)]
    [InlineData("LMove HOME OTHER LEFT LEFT|LTrim OTHER 0 0|LMove HOME OTHER LEFT LEFT", 1)]
    public void A_pack_with_a_long_command_is_refused_before_it_takes_effect(string commands, uint node)
    {
        Fill(Home, 4 * LongList);
        Fill(Other, 4 * LongList);

        AssertRefused(_client.BeginPack(
            node, [$"RPush {Home} new", .. commands.Replace("HOME", Home).Replace("OTHER", Other).Split('|'), $"RPush {Other} new"]));

        Assert.Equal([$"{4 * LongList}", $"{4 * LongList}"], _client.Run($"LLen {Home}", $"LLen {Other}"));
    }

    [Fact]
    public void The_work_of_a_packs_commands_adds_up()
    {
        Fill(Other, LongList / 10);
        BatchSink Scan(int times) =>
            _client.BeginPack(node: 1, [$"RPush {Home} new", .. Enumerable.Repeat($"LRem {Other} 0 absent", times)]);

        Assert.Equal(["1", "0", "0"], CommandClient.Results(_client.Wait(Scan(times: 2))));
        AssertRefused(Scan(times: 3));
    }

    [Fact]
    public void A_read_only_pack_with_a_long_query_is_refused_and_a_transaction_is_not()
    {
        Fill(Other, 4 * LongList);
        string[] reads = [$"LLen {Home}", $"LPos {Other} absent"];

        AssertRefused(_client.BeginPack(node: 1, reads));
        Assert.Equal(["0", "Null"], _client.Run(reads));
    }

    [Fact]
    public void A_long_command_costs_the_other_packs_of_its_round_only_a_retry()
    {
        string counter = $"{Other}counter";
        Fill(Other, LongList);
        uint home = _scene.Cluster.LeaderOf(0)!.Value;
        BatchSink Neighbor() => _client.BeginPack(home, $"RPush {Home} e", $"RPush {counter} e");

        // The first pack holds the keys, so the others are merged.
        BatchSink[] before = [Neighbor(), Neighbor()];
        BatchSink pack = _client.BeginPack(home, $"RPush {Home} e", $"LTrim {Other} 0 0");
        BatchSink transaction = _client.Begin(home, token: "", $"RPush {Home} e", $"LTrim {Other} 0 1");
        BatchSink after = Neighbor();

        AssertRefused(pack);
        Assert.All([.. before, transaction, after], sink => Assert.Equal(FaultCode.None, _client.Wait(sink).Reply!.Fault));
        Assert.Equal(["4", "3", "2"], _client.Run($"LLen {Home}", $"LLen {counter}", $"LLen {Other}"));
    }

    private void Fill(string list, int elements) => _client.Run($"RPush {list} {string.Join(' ', Enumerable.Repeat("e", elements))}");

    private void AssertRefused(BatchSink pack) =>
        Assert.Equal((FaultCode.ValueTooLarge, Outcome.NotApplied), (_client.Wait(pack).Reply!.Fault, pack.Reply!.Outcome));
}
