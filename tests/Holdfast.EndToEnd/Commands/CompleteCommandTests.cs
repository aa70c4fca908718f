using Holdfast.EndToEnd.Harness;
using Xunit.Abstractions;

namespace Holdfast.EndToEnd.Commands;

/// <summary>Commands whose replies depend on the replicas and the memory of real nodes.</summary>
[Trait("Tier", "Extended")]
public sealed class CompleteCommandTests(ITestOutputHelper output)
{
    private const int Entries = 80;

    private static readonly string[] Ids = [.. Enumerable.Range(1, Entries).Select(static id => $"{id}-1")];

    [Fact]
    public async Task Wait_counts_the_followers_that_have_stored_the_write()
    {
        await using Cluster cluster = await Cluster.StartAsync(output);
        await cluster.SettledAsync();
        using RawConnection client = await RawConnection.OpenAsync(cluster.PortOf(0));
        Assert.Equal("+OK\r\n:2\r\n*2\r\n:1\r\n:2", await CallAsync(client, "SET k 1\r\nWAIT 2 0\r\nWAITAOF 1 2 0"));

        await cluster[2].SignalAsync("STOP");
        await cluster.PutAnywhereAsync("k", "2");
        Assert.Equal("+OK\r\n:1", await CallAsync(client, "SET k 3\r\nWAIT 2 100"));
        await cluster[2].SignalAsync("CONT");
    }

    // Each stream has 20 MB. The largest reply is a quarter of the budget.
    [Theory]
    [InlineData("256MiB", Entries, Entries)]
    [InlineData("32MiB", 30, 33)]
    public async Task Reads_and_claims_of_streams_return_all_entries_that_fit_into_a_reply(string budget, int least, int most)
    {
        await using Cluster cluster = await Cluster.StartAsync(output, nodes: 1, "--max-buffer-memory", budget);
        using RawConnection client = await RawConnection.OpenAsync(cluster.PortOf(0));
        string value = new('x', 250_000);
        foreach ((string key, string id) in Ids.SelectMany(static id => new[] { ("a", id), ("b", id) }))
        {
            await CallAsync(client, $"*5\r\n$4\r\nXADD\r\n$1\r\n{key}\r\n${id.Length}\r\n{id}\r\n$1\r\nf\r\n${value.Length}\r\n{value}");
        }

        await CallAsync(client, "XGROUP CREATE a g 0");
        string[] commands =
        [
            "XREAD STREAMS a 0", "XREAD BLOCK 0 STREAMS a 0", $"XREAD COUNT {Entries / 2} STREAMS a b 0 0",
            "XREADGROUP GROUP g first STREAMS a >", $"XCLAIM a g second 0 {string.Join(' ', Ids)} FORCE", "XAUTOCLAIM a g third 0 0",
            "XREADGROUP GROUP g third STREAMS a 0",
        ];
        foreach (string command in commands)
        {
            int count = (await CallAsync(client, command)).AsSpan().Count("\r\nf\r\n");
            Assert.True(count >= least && count <= most, $"{command} returned {count} entries");
        }
    }

    private static async Task<string> CallAsync(RawConnection client, string commands)
    {
        const string End = "\r\n$3\r\nend\r\n";
        await client.SendAsync($"{commands}\r\nECHO end\r\n");
        return (await client.ReadUntilAsync(End))[..^End.Length];
    }
}
