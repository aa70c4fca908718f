using System.Text.Json;
using Holdfast.Api;
using Holdfast.Rest.Tests.Hosting;

namespace Holdfast.Rest.Tests.Listing;

public sealed class SnapshotTests : HostedTest
{
    [Fact]
    public async Task A_snapshot_has_no_part_of_what_is_written_while_it_is_read()
    {
        Gate.PartitionCount = 2;
        Gate.PageKeys = 1;
        for (int i = 0; i < 20; i++)
        {
            Gate.Seed(Bytes($"k{i:D2}"), Bytes("old"));
        }

        Gate.Holds = request => request.Operation == Operation.List && request.Flags.HasFlag(RequestFlags.AfterStart);
        Task<Answer> listing = Host.SendAsync("GET", "/v1/kv?snapshot=true");
        await Eventually.HoldsAsync(() => Gate.HeldCount > 0);
        Gate.Holds = null;
        for (int i = 0; i < 30; i++)
        {
            Gate.Seed(Bytes($"k{i:D2}"), Bytes("new"));
        }

        Gate.Release();
        using JsonDocument shown = JsonDocument.Parse((await listing).Text);
        Assert.Equal(
            Enumerable.Range(0, 20).Select(i => $"k{i:D2} old"),
            shown.RootElement.GetProperty("items").EnumerateArray().Select(item => $"{item.GetProperty("key")} {item.GetProperty("value")}"));
        await Eventually.HoldsAsync(() => Gate.Seen.Count(request => request.Operation == Operation.EndCut) == 2);
    }

    [Theory]
    [InlineData(2)]
    [InlineData(8)]
    public async Task A_snapshot_is_read_from_its_own_partitions_although_the_node_knows_fewer_or_more(int knownPartitions)
    {
        Gate.PartitionCount = 4;
        string[] keys = [.. Enumerable.Range(0, 20).Select(static i => $"k{i:D2}")];
        Array.ForEach(keys, key => Gate.Seed(Bytes(key), Bytes("value")));
        Gate.PartitionCount = knownPartitions;

        Answer answer = await Host.SendAsync("GET", "/v1/kv?snapshot=true");

        Assert.Equal(200, answer.Status);
        JsonElement items = JsonElement.Parse(answer.Text).GetProperty("items");
        Assert.Equal(keys, items.EnumerateArray().Select(static item => item.GetProperty("key").GetString()));
        await Eventually.HoldsAsync(() => Gate.Seen.Count(static request => request.Operation == Operation.EndCut) == 4);
    }

    [Theory]
    [InlineData("snapshot=yes", "'snapshot' must be 'true' or 'false'.")]
    [InlineData("snapshot=true&consistency=stale", "'snapshot' always reads from the leaders and can't be combined with 'consistency', 'max_staleness', 'read_from'.")]
    public async Task A_snapshot_that_can_not_be_had_says_why(string query, string detail)
    {
        Answer answer = await Host.SendAsync("GET", "/v1/kv?" + query);
        Assert.Equal((400, detail), (answer.Status, JsonElement.Parse(answer.Text).GetProperty("detail").GetString()));
    }

    [Fact]
    public async Task A_snapshot_that_is_lost_before_the_answer_begins_is_gone()
    {
        Gate.Fails = request => request.Operation == Operation.List ? new Fault(FaultCode.SnapshotGone, Outcome.NotApplied, "why") : null;
        Assert.Equal(410, (await Host.SendAsync("GET", "/v1/kv?snapshot=true")).Status);
    }
}
