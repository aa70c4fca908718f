using System.Text;
using Holdfast.EndToEnd.Harness;

namespace Holdfast.EndToEnd.Input;

/// <summary>Large values, of which a node leads only some. What it requests from the others exceeds one frame.</summary>
[Collection(SteadyCluster.Name)]
[Trait("Tier", "Extended")]
public sealed class LargeValueTests(SteadyCluster steady)
{
    private const int Keys = 6;

    private Cluster Cluster => steady.Nodes;

    [Fact]
    public async Task Many_are_read_at_once_through_any_node_and_all_nodes_go_on()
    {
        string prefix = $"large/{Guid.NewGuid():N}/";
        string value = new('x', 16 * 1024 * 1024);
        for (int i = 0; i < Keys; i++)
        {
            await Cluster.PutAsync(i % 3, $"{prefix}{i}", value);
        }

        foreach (int id in Cluster.Ids)
        {
            string[] values = await Task.WhenAll(Enumerable.Range(0, Keys).Select(i =>
                Patience.ForAsync($"a value is read through node {id}", () => Cluster.Clients[id].GetAsync($"{prefix}{i}"), Cluster.Story)));
            Assert.All(values, read => Assert.True(read == value, $"a value of {read.Length} bytes was read through node {id}"));
        }

        Assert.All(Cluster.Ids, id => Assert.False(Cluster[id].HasExited, Cluster[id].Log));
        for (int i = 0; i < Keys; i++)
        {
            using HttpResponseMessage deleted = await Cluster.Clients[0].DeleteAsync($"{prefix}{i}");
        }
    }

    [Fact]
    public async Task Hundreds_of_clients_that_write_large_values_at_once_wait_instead_of_being_refused()
    {
        await using Cluster cluster = await Cluster.StartAsync(nodes: 3, extra: ["--max-buffer-memory", "3GiB"]);
        await cluster.PutAsync(0, "k", "ready");
        byte[] command = Encoding.ASCII.GetBytes($"*3\r\n$3\r\nSET\r\n$1\r\nk\r\n${1 << 20}\r\n{new string('x', 1 << 20)}\r\n");

        string[] replies = await Task.WhenAll(Enumerable.Range(0, 300).Select(async _ =>
        {
            using RawConnection client = await RawConnection.OpenAsync(cluster.PortOf(0));
            await client.SendAsync(command);
            return await client.ReadUntilAsync("\r\n");
        }));

        Assert.All(replies, reply => Assert.Equal("+OK\r\n", reply));
    }

    [Fact]
    public async Task They_are_written_while_all_leaders_stay()
    {
        string prefix = $"large/{Guid.NewGuid():N}/";
        string value = new('x', 16 * 1024 * 1024);

        // Another program may take the processors from all nodes for a while.
        await Cluster.UntilAsync("large values are written without an election", async () =>
        {
            long before = await TermsAsync();
            for (int i = 0; i < 3; i++)
            {
                await Cluster.PutAsync(i, $"{prefix}{i}", value);
                using HttpResponseMessage deleted = await Cluster.Clients[i].DeleteAsync($"{prefix}{i}");
            }

            return await TermsAsync() == before;
        });
    }

    private async Task<long> TermsAsync() => (await Cluster.Clients[0].JsonAsync("/v1/cluster/partitions"))
        .GetProperty("partitions").EnumerateArray().Sum(partition => partition.GetProperty("term").GetInt64());
}
