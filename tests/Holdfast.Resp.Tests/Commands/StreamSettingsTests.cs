using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Commands;

/// <summary>The settings for streams, and the other stream behavior of feature level 16.</summary>
public sealed class StreamSettingsTests : IDisposable
{
    private readonly FakeCluster _cluster = new();
    private readonly FakeNode _node;
    private readonly FakeConnection _client;

    public StreamSettingsTests()
    {
        _node = new FakeNode(cluster: _cluster);
        _client = _node.Connect();
    }

    public void Dispose() => _client.Dispose();

    [Theory]
    [InlineData("entries 10", "XTRIM s MAXLEN ~ 215", 220)]
    [InlineData("entries 10", "XADD s MAXLEN ~ 55 LIMIT 35 * a b", 221)]
    [InlineData("entries 10", "MULTI;XTRIM s MINID ~ 26;EXEC", 230)]
    [InlineData("entries 10", "EVAL \"redis.call('xtrim', KEYS[1], 'maxlen', '~', 215)\" 1 s", 220)]
    [InlineData("entries 1", "XTRIM s MAXLEN ~ 1", 150)]
    [InlineData("entries 1", "XTRIM s MAXLEN 1", 1)]
    [InlineData("entries 0 stream-node-max-bytes 0", "XTRIM s MAXLEN ~ 1", 250)]
    [InlineData("entries 9223372036854775807 stream-node-max-bytes 1gb", "XTRIM s MAXLEN ~ 0", 0)]
    [InlineData("bytes 1", "XTRIM s MAXLEN ~ 7", 7)]
    [InlineData("entries 100", "XTRIM s MAXLEN ~ 7", 50)]
    public void Approximate_trimming_removes_blocks_of_the_configured_size(string setting, string trim, int left)
    {
        Fill();
        Assert.Equal("+OK", Run($"CONFIG SET stream-node-max-{setting}"));
        Run(trim);
        Assert.Equal($":{left}", Run("XLEN s"));
    }

    [Theory]
    [InlineData("XADD s * a b")]
    [InlineData("XADD s IDMP p first * a b")]
    [InlineData("XGROUP CREATE s g $ MKSTREAM ENTRIESREAD 0")]
    [InlineData("MULTI;XADD s * a b;XADD other * a b;EXEC")]
    [InlineData("EVAL \"redis.call('xadd', KEYS[1], '*', 'a', 'b')\" 1 s")]
    public void Only_new_streams_get_the_configured_idempotency_limits(string create)
    {
        Run($"XADD old * a b;CONFIG SET stream-idmp-duration 7 stream-idmp-maxsize 1;{create};XADD old * a b");
        Assert.Contains("idmp-duration :7 $12 idmp-maxsize :1 ", Run("XINFO STREAM s"), StringComparison.Ordinal);
        Assert.Contains("idmp-duration :100 $12 idmp-maxsize :100 ", Run("XINFO STREAM old"), StringComparison.Ordinal);

        string first = Run("XADD s IDMP p 1 * a b");
        Assert.Equal(first, Run("XADD s IDMP p 1 * a b"));
        Run("XADD s IDMP p 2 * a b");
        Assert.NotEqual(first, Run("XADD s IDMP p 1 * a b"));
    }

    [Theory]
    [InlineData("stream-idmp-duration 0")]
    [InlineData("stream-idmp-duration 86401")]
    [InlineData("stream-idmp-maxsize 10001")]
    [InlineData("stream-node-max-entries -1")]
    public void A_value_outside_the_range_is_refused(string setting) =>
        Assert.Contains("must be between", Run($"CONFIG SET {setting}"), StringComparison.Ordinal);

    [Fact]
    public void The_last_id_cannot_be_set_below_a_deleted_one()
    {
        Run("XADD s 1 a b;XADD s 3 a b;XDEL s 3");
        Assert.Equal("-ERR The ID specified in XSETID is smaller than current max_deleted_entry_id +OK", Run("XSETID s 2;XSETID s 3"));
    }

    private void Fill() => Run(string.Join(';', Enumerable.Range(1, 250).Select(id => $"XADD s {id} a b")));

    private string Run(string commands) =>
        string.Join(' ', commands.Split(';').Select(command => _client.Send(command + "\r\n").TrimEnd().ReplaceLineEndings(" ")));
}
