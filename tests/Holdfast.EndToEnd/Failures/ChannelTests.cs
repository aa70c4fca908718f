using System.Globalization;
using Holdfast.EndToEnd.Harness;
using Xunit.Abstractions;

namespace Holdfast.EndToEnd.Failures;

/// <summary>What is said in a channel at one node is heard at the others and at proxies, whatever becomes of a node.</summary>
[Trait("Tier", "Extended")]
public sealed class ChannelTests(ITestOutputHelper output)
{
    private const int Messages = 1_000;

    [Fact]
    public async Task Subscribers_get_all_messages_in_order_until_a_crash_disconnects_them()
    {
        await using Cluster cluster = await Cluster.StartAsync(output);
        int port = FreePorts.Take(1);
        await using var proxy = NodeProcess.Start(["proxy", "--port", $"{port}", "--join", cluster.AddressOf(1)]);
        using var through = new NodeClient(port);
        await cluster.UntilAsync("the proxy is ready", through.IsReadyAsync);

        using RawConnection publisher = await RawConnection.OpenAsync(cluster.PortOf(0));
        using RawConnection doomed = await ListenAsync(cluster.PortOf(2));
        using RawConnection atNode = await ListenAsync(cluster.PortOf(1));
        using RawConnection atProxy = await ListenAsync(port);
        await cluster.UntilAsync("all are heard of", async () => await AskAsync(publisher, "PUBSUB NUMSUB news", lines: 4) == "*2\r\n$4\r\nnews\r\n:3");

        Task<string>[] heard = [atNode.ReadUntilAsync("end\r\n"), atProxy.ReadUntilAsync("end\r\n")];
        for (int i = 0; i < Messages; i++)
        {
            Assert.Equal(":3", await AskAsync(publisher, string.Create(CultureInfo.InvariantCulture, $"PUBLISH news {i}")));
        }

        Assert.Equal(":3", await AskAsync(publisher, "PUBLISH news end"));
        string expected = string.Concat(Enumerable.Range(0, Messages).Select(static i => Message($"{i}"))) + Message("end");
        Assert.All(await Task.WhenAll(heard), text => Assert.Equal(expected, text));

        // The node may have accepted a message that it never sent.
        await cluster[2].KillAsync();
        Assert.Equal("", await atNode.ReadToEndAsync());
        Assert.Equal("", await atProxy.ReadToEndAsync());
    }

    [Fact]
    public async Task A_clean_restart_of_another_node_keeps_a_subscriber_and_a_crash_disconnects_it()
    {
        await using Cluster cluster = await Cluster.StartAsync(output);
        using RawConnection subscriber = await ListenAsync(cluster.PortOf(1));
        await PublishAsync("before");

        await cluster[0].SignalAsync("TERM");
        await cluster[0].ExitAsync();
        cluster.Start(0);
        await cluster.ReadyAsync();
        await PublishAsync("after");

        await cluster[0].KillAsync();
        Assert.Equal("", await subscriber.ReadToEndAsync());

        async Task PublishAsync(string text)
        {
            using RawConnection publisher = await RawConnection.OpenAsync(cluster.PortOf(0));
            await cluster.UntilAsync(
                "the subscriber is counted", async () => await AskAsync(publisher, "PUBSUB NUMSUB news", lines: 4) is [.., ':', '1']);
            Assert.Equal(":1", await AskAsync(publisher, $"PUBLISH news {text}"));
            Assert.Equal(Message(text), await subscriber.ReadUntilAsync(Message(text)));
        }
    }

    private static async Task<RawConnection> ListenAsync(int port)
    {
        RawConnection connection = await RawConnection.OpenAsync(port);
        await connection.SendAsync("SUBSCRIBE news\r\n");
        Assert.Equal("*3\r\n$9\r\nsubscribe\r\n$4\r\nnews\r\n:1\r\n", await connection.ReadUntilAsync(":1\r\n"));
        return connection;
    }

    private static async Task<string> AskAsync(RawConnection connection, string command, int lines = 1)
    {
        await connection.SendAsync(command + "\r\n");
        string answer = "";
        for (int i = 0; i < lines; i = answer.Count(static letter => letter == '\n'))
        {
            answer += await connection.ReadUntilAsync("\n");
        }

        return answer.TrimEnd();
    }

    private static string Message(string text) =>
        string.Create(CultureInfo.InvariantCulture, $"*3\r\n$7\r\nmessage\r\n$4\r\nnews\r\n${text.Length}\r\n{text}\r\n");
}
