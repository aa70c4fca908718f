using Holdfast.EndToEnd.Collections;
using Holdfast.EndToEnd.Harness;
using StackExchange.Redis;
using Xunit.Abstractions;

namespace Holdfast.EndToEnd.Upgrades;

/// <summary>The command line of the first release, which knows only strings, with nodes that have other types.</summary>
[Trait("Tier", "Extended")]
[Trait("Tier", "Long")]
public sealed class ReleasedToolTests(ITestOutputHelper output)
{
    [ReleaseFact]
    public async Task It_lists_and_exports_strings_and_is_told_why_it_can_not_read_the_rest()
    {
        string released = await ReleasedProgram.BuildAsync(Release.First);
        await using Cluster cluster = await Cluster.StartAsync(output, 3);
        await CollectionCopyTests.LeveledAsync(cluster);
        await using ConnectionMultiplexer redis = await ConnectionMultiplexer.ConnectAsync(cluster.AddressOf(0));
        IDatabase keys = redis.GetDatabase();
        await keys.StringSetAsync("a", "1");
        await keys.ListRightPushAsync("b", ["x", "y"]);
        await keys.StringSetAsync("c", "3");

        Assert.Equal(["a\t1", "c\t3"], (await RunAsync("list")).Succeeded().Lines);
        Assert.Equal(["a", "b", "c"], (await RunAsync("list", "--keys-only")).Succeeded().Lines);
        Assert.Equal(["""{"key":"a","value":"1"}""", """{"key":"c","value":"3"}"""], (await RunAsync("export", "-")).Succeeded().Lines);
        foreach (string[] command in (string[][])[["get", "b"], ["append", "b", "x"], ["incr", "b"]])
        {
            Ended refused = await RunAsync(command);
            Assert.NotEqual(0, refused.Status);
            Assert.Contains("the key holds a", refused.Error, StringComparison.Ordinal);
            Assert.DoesNotContain("   at ", refused.Error, StringComparison.Ordinal);
        }

        // Of a list it hears nothing: the first event after the one that it goes on from is the string's.
        using WatchStream stream = await WatchStream.OpenAsync(cluster.PortOf(0), "", lastId: null);
        string from = (await stream.NextAsync())!.Id!;
        await keys.ListRightPushAsync("b", "z");
        (await RunAsync("put", "b", "2")).Succeeded();
        Assert.Equal(["edit\tb\tlist insert 2 z"], (await cluster.HoldfastAsync(0, ["watch", "--limit", "1", "--from", from])).Succeeded().Lines);
        Assert.Equal(["put\tb\t2"], (await RunAsync("watch", "--limit", "1", "--from", from)).Succeeded().Lines);
        Assert.Equal(["2"], (await RunAsync("get", "b")).Succeeded().Lines);

        Task<Ended> RunAsync(params string[] arguments) => Tool.RunAsync("dotnet", [released, .. arguments, "--endpoint", cluster.AddressOf(0)]);
    }
}
