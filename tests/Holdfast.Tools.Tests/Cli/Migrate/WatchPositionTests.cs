using System.Text;
using Holdfast.Cli.Tests.Support;
using Holdfast.Client;
using Holdfast.Transfer.Migrate.Changes;

namespace Holdfast.Cli.Tests.Migrate;

public sealed class WatchPositionTests
{
    [Fact]
    public async Task A_place_tells_all_that_is_written_after_it_and_nothing_from_before()
    {
        await using var node = new HostedNode();
        await node.Client.PutAsync("before"u8.ToArray(), "1"u8.ToArray());
        string place = await WatchPosition.NowAsync(node.Client, CancellationToken.None);
        await node.Client.PutAsync("after"u8.ToArray(), "2"u8.ToArray());
        await node.Client.DeleteAsync("before"u8.ToArray());

        var told = new List<string>();
        await foreach (WatchEvent change in node.Client.WatchAsync(new WatchOptions { From = place }))
        {
            if (change.Kind != WatchEventKind.Progress)
            {
                told.Add($"{change.Kind} {Encoding.UTF8.GetString(change.Key.Span)}");
            }

            if (told.Count == 2)
            {
                break;
            }
        }

        Assert.Equal(["Delete before", "Put after"], told.Order());
    }

    [Fact]
    public async Task The_position_after_an_acknowledged_flush_is_after_all_its_deletions()
    {
        await using var node = new HostedNode();
        await using ServerKeys keys = await ServerKeys.OpenAsync(node.Endpoint);
        await keys.GiveAsync("SELECT 1", "SET {a}other 1", "SELECT 0");
        IEnumerable<string> pairs = Enumerable.Range(0, 40_000).SelectMany(static i => new[] { $"{{a}}{i}", "1" });
        Assert.Equal("OK", await keys.AskAsync(["MSET", .. pairs]));

        // The first call is slow, and would let the flush end.
        await WatchPosition.AfterAcknowledgedAsync(node.Client, CancellationToken.None);
        Assert.Equal("OK", await keys.AskAsync("FLUSHDB"));

        string end = await WatchPosition.AfterAcknowledgedAsync(node.Client, CancellationToken.None);

        Assert.Equal("0", await keys.AskAsync("DBSIZE"));
        Assert.Equal(await WatchPosition.NowAsync(node.Client, CancellationToken.None), end);
    }
}
