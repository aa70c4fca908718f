using Holdfast.Api;
using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Commands;

/// <summary>A partition drops a snapshot that isn't read for five minutes, and SYNC can stay in one large collection for longer.</summary>
public sealed class RdbKeepAliveTests
{
    private const int Partitions = 3;

    [Theory]
    [InlineData(0, 1)]
    [InlineData(59_999, 1)]
    [InlineData(60_000, 2)]
    public void A_slow_transfer_touches_the_snapshot_of_every_partition_once_a_minute(int pauseMs, int rounds)
    {
        FakeNode node = new(Partitions) { Gate = { PageKeys = 1 } };
        using FakeConnection client = node.Connect();
        client.Send(string.Concat(Enumerable.Range(0, 30).Select(i => $"SET key{i} value{i}\r\n")));
        client.Send("REPLCONF capa eof rdb-only 1\r\n");
        node.Gate.Log.Clear();

        // The client reads nothing, so the transfer pauses before its first page.
        client.UnsentBytes = 1 << 20;
        string file = client.Send("SYNC\r\n");
        Assert.DoesNotContain(node.Gate.Log, static entry => entry.StartsWith($"{Operation.List} ", StringComparison.Ordinal));

        node.Clock.MonotonicMs += pauseMs;
        client.UnsentBytes = 0;
        client.Session.OnDrained();
        file += client.Send("");

        Assert.All(Enumerable.Range(0, Partitions), partition =>
            Assert.Equal(rounds, node.Gate.Log.Count(entry => entry == $"{Operation.Count} {partition}")));
        Assert.All(Enumerable.Range(0, 30), i => Assert.Contains($"value{i}", file, StringComparison.Ordinal));
        Assert.EndsWith(file.Substring("$EOF:".Length, 40), file, StringComparison.Ordinal);
    }
}
