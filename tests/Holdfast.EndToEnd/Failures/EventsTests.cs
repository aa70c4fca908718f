using System.Net;
using System.Text.Json;
using Holdfast.EndToEnd.Harness;

namespace Holdfast.EndToEnd.Failures;

/// <summary>What an operator reads who comes when it is over.</summary>
[Trait("Tier", "Extended")]
public sealed class EventsTests
{
    [Fact]
    public async Task What_a_node_saw_is_known_to_the_others_when_it_is_dead_and_after_restarts()
    {
        await using Cluster cluster = await Cluster.StartAsync();
        await cluster.PutAsync(0, "shop/a", "1");
        using (HttpResponseMessage cleared = await cluster.Clients[2].SendAsync(HttpMethod.Delete, "/v1/kv?prefix=shop/", "10s"))
        {
            cleared.EnsureSuccessStatusCode();
        }

        for (int i = 0; i < 3; i++)
        {
            Assert.Equal(HttpStatusCode.Unauthorized, await cluster.Clients[2].ReadAsAsync("no-secret-of-anybody", "shop/a"));
        }

        const string Cleared = "All keys with the prefix 'shop/' were deleted: 1";
        await cluster.UntilAsync("the others know what node 2 saw", async () => (await WhatAsync(cluster, 0)).Contains(Cleared) && (await WhatAsync(cluster, 0)).Contains("Logins were refused 3 times"));
        await cluster[2].KillAsync();
        await cluster.UntilAsync("its end is told", async () => (await WhatAsync(cluster, 1)).Contains("Node 2 became unreachable"));
        string[] before = await WhatAsync(cluster, 1);

        await cluster[0].KillAsync();
        await cluster[1].KillAsync();
        cluster.Start(0);
        cluster.Start(1);
        await cluster.ReadyAsync(0, 1);
        await cluster.UntilAsync("both nodes list the earlier events", async () =>
            before.All((await WhatAsync(cluster, 0)).Contains) && before.All((await WhatAsync(cluster, 1)).Contains));
        Assert.Contains(Cleared, before);
        Assert.Contains(Cleared, (await cluster.HoldfastAsync(1, ["events", "--kind", "data"])).Succeeded().Out, StringComparison.Ordinal);
    }

    private static async Task<string[]> WhatAsync(Cluster cluster, int node) =>
        [.. (await cluster.Clients[node].JsonAsync("/v1/events")).GetProperty("events").EnumerateArray().Select(static (JsonElement happened) => happened.GetProperty("what").GetString()!)];
}
