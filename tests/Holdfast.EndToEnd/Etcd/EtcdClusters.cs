using System.Text.Json;
using Holdfast.EndToEnd.Harness;
using Xunit.Abstractions;

namespace Holdfast.EndToEnd.Etcd;

/// <summary>Operations on a cluster that the tests of the etcd API share.</summary>
internal static class EtcdClusters
{
    /// <summary>Starts three nodes and waits until their leaders stop moving, because etcd's clients don't retry writes.</summary>
    public static async Task<Cluster> StartAsync(ITestOutputHelper output, params string[] flags)
    {
        Cluster cluster = await Cluster.StartAsync(output, nodes: 3, flags);
        await cluster.SettledAsync();
        return cluster;
    }

    /// <summary>The URLs of the given nodes, or of all, with commas between them.</summary>
    public static string EtcdEndpoints(this Cluster cluster, params int[] ids) =>
        string.Join(',', (ids.Length == 0 ? cluster.Ids : ids).Select(id => $"http://127.0.0.1:{cluster.PortOf(id)}"));

    /// <summary>The addresses of all nodes without a scheme, as Patroni and Traefik require.</summary>
    public static string EtcdHosts(this Cluster cluster) => string.Join(',', cluster.Ids.Select(id => $"127.0.0.1:{cluster.PortOf(id)}"));

    /// <summary>The node that leads the partition of the only etcd keyspace.</summary>
    public static async Task<int> EtcdLeaderAsync(this Cluster cluster)
    {
        JsonElement keyspaces = default;
        await cluster.UntilAsync("the keyspace is listed", async () =>
            (keyspaces = (await cluster.Clients[0].JsonAsync("/v1/etcd")).GetProperty("keyspaces")).GetArrayLength() == 1);
        return await cluster.LeaderAsync(keyspaces[0].GetProperty("partition").GetInt32());
    }

    public static Task WaitForOutputAsync(this NodeProcess process, string text) => Patience.UntilAsync(
        $"the process prints '{text}'", () => Task.FromResult(process.Log.Contains(text, StringComparison.Ordinal)), () => process.Log);
}
