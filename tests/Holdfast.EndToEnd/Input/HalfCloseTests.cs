using Holdfast.EndToEnd.Harness;
using Xunit.Abstractions;

namespace Holdfast.EndToEnd.Input;

/// <summary>Clients that shut down their side of the connection after their command, as <c>nc -N</c> does.</summary>
[Trait("Tier", "Extended")]
public sealed class HalfCloseTests(ITestOutputHelper output)
{
    [Fact]
    public async Task A_single_node_serves_a_blocking_pop_whose_later_key_has_an_element()
    {
        await using Cluster cluster = await Cluster.StartAsync(output, nodes: 1, extra: ["--partitions=4"]);
        using RawConnection producer = await RawConnection.OpenAsync(cluster.PortOf(0));
        for (int i = 0; i < 100; i++)
        {
            await producer.SendAsync($"RPUSH low:{i} job\r\n");
            Assert.Equal(":1\r\n", await producer.ReadUntilAsync("\n"));
            using RawConnection worker = await RawConnection.OpenAsync(cluster.PortOf(0));
            await worker.SendAsync($"BLPOP high low:{i} 0\r\n");
            worker.EndOutput();

            Assert.EndsWith("$3\r\njob\r\n", await worker.ReadToEndAsync(), StringComparison.Ordinal);
        }
    }
}
