using Holdfast.Resp.Monitoring;
using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Commands;

public sealed class HotKeyTests : IDisposable
{
    private readonly FakeNode _node = FakeNode.Pair().Item1;
    private readonly FakeConnection _client;

    public HotKeyTests() => _client = _node.Connect();

    public void Dispose() => _client.Dispose();

    [Fact]
    public void Keys_are_ranked_by_the_bytes_of_their_requests_and_replies()
    {
        _client.Send($"SET read {new string('x', 5000)}\r\n");
        _client.Send("HOTKEYS START METRICS 1 NET COUNT 2\r\nGET read\r\nSET small 1\r\n");
        _client.Send($"MULTI\r\nSET queued {new string('x', 2000)}\r\nEXEC\r\nHOTKEYS STOP\r\nSET late {new string('x', 9000)}\r\n");
        Assert.Matches(@"by-net-bytes\s+\*4\s+\$4\s+read\s+:50\d\d\s+\$6\s+queued\s+:20\d\d\s+$", _client.Send("HOTKEYS GET\r\n"));
        Assert.Equal("+OK\r\n$-1\r\n", _client.Send("HOTKEYS RESET\r\nHOTKEYS GET\r\n"));
    }

    [Fact]
    public void A_measurement_ends_after_its_duration()
    {
        _client.Send("HOTKEYS START METRICS 1 CPU DURATION 2\r\n");
        _node.Tick(1999);
        Assert.StartsWith("-ERR hotkey tracking session in progress", _client.Send("HOTKEYS RESET\r\n"), StringComparison.Ordinal);
        _node.Tick(1);
        Assert.Matches(@"(?s)tracking-active\s+:0\s.*collection-duration-ms\s+:2000\s", _client.Send("HOTKEYS GET\r\n"));
    }

    [Theory]
    [InlineData("COUNT 1", "METRICS parameter is required")]
    [InlineData("METRICS 2 CPU", "METRICS count does not match number of metric types provided")]
    [InlineData("METRICS 2 CPU cpu", "METRICS CPU defined more than once!")]
    [InlineData("METRICS 1 CPU COUNT 65", "COUNT must be between 1 and 64")]
    [InlineData("METRICS 1 CPU SAMPLE 0", "SAMPLE ratio must be positive")]
    [InlineData("METRICS 1 CPU COUNT", "syntax error")]
    public void Invalid_arguments_start_nothing(string arguments, string error) =>
        Assert.Equal($"-ERR {error}\r\n$-1\r\n", _client.Send($"HOTKEYS START {arguments}\r\nHOTKEYS STOP\r\n"));

    [Fact]
    public void A_busy_key_keeps_its_sum_among_more_keys_than_are_kept()
    {
        KeyRanking ranking = new();
        for (int i = 0; i < 50_000; i++)
        {
            ranking.Add($"cold:{i}", 1);
            ranking.Add("hot", 1);
        }

        Assert.Equal(new KeyValuePair<string, long>("hot", 50_000), Assert.Single(ranking.Top(1)));
        Assert.InRange(ranking.Top(int.MaxValue).Length, 2, 20_000);
    }
}
