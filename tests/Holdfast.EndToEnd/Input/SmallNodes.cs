using Holdfast.EndToEnd.Harness;

namespace Holdfast.EndToEnd.Input;

/// <summary>Starts nodes that have the heap limit of the image in a container of 256 MiB.</summary>
internal static class SmallNodes
{
    private const int HeapBytes = 0x6666666;

    // Beside the first variable, the native executable ignores a heap limit that begins with 0x.
    private static readonly string[] Container =
        ["env", "DOTNET_GCTotalPhysicalMemory=10000000", $"DOTNET_GCHeapHardLimit={HeapBytes:X}", "HOLDFAST_MAX_MEMORY=128MiB"];

    public static async Task<Cluster> StartAsync(int nodes)
    {
        var cluster = new Cluster(null, nodes);
        try
        {
            foreach (int id in cluster.Ids)
            {
                cluster.Start(id, Container);
            }

            await cluster.SettledAsync();
            string memory = await cluster.Clients[0].CommandAsync("""["INFO","memory"]""");
            Assert.Contains($"total_system_memory:{HeapBytes}", memory, StringComparison.Ordinal);
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }
}
