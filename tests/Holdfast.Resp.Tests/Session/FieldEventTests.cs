using Holdfast.Api;
using Holdfast.Resp.PubSub;
using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Session;

/// <summary>Subkey notifications, which name the fields of a hash.</summary>
public sealed class FieldEventTests : IDisposable
{
    private readonly FakeNode _node = new(1);
    private readonly FakeConnection _listener;
    private readonly FakeConnection _writer;

    public FieldEventTests()
    {
        (_listener, _writer) = (_node.Connect(), _node.Connect());
        _writer.Send("HSET k a 1 bb 2\r\n");
    }

    public void Dispose()
    {
        _listener.Dispose();
        _writer.Dispose();
    }

    [Theory]
    [InlineData("HSET k a 1 a 1 c 3", "hset|1:a,1:a,1:c")]
    [InlineData("HINCRBY k a 1;HINCRBYFLOAT k a 1", "hincrby|1:a hincrbyfloat|1:a")]
    [InlineData("HEXPIRE k 100 FIELDS 2 a z;HINCRBY k a 1;HPERSIST k FIELDS 2 a bb", "hexpire|1:a hincrby|1:a hpersist|1:a")]
    [InlineData("HSETEX k EX 100 FIELDS 1 d 1;HGETDEL k FIELDS 2 d z", "hset|1:d hexpire|1:d hdel|1:d")]
    [InlineData("HDEL k a bb z;HSET k c 1", "hdel|1:a,2:bb hset|1:c")]
    [InlineData("DEL k;HSETEX k PX 0 FIELDS 2 c 1 d 2;HSET k e 1", "hset|1:c,1:d hdel|1:c,1:d hset|1:e")]
    [InlineData("MULTI;DEL k;HSETEX k PXAT 1 FIELDS 1 c 1;HSETEX k EXAT 1 FIELDS 1 d 1;EXEC", "hset|1:c hdel|1:c hset|1:d hdel|1:d")]
    [InlineData("MULTI;HDEL k a;HDEL k bb;EXEC", "hdel|1:a hdel|2:bb")]
    [InlineData("EVAL \"redis.call('hset', KEYS[1], 'c', 1) redis.call('expire', KEYS[1], 9)\" 1 k", "hset|1:c")]
    [InlineData("EXPIRE k 100;RENAME k other;COPY other k;DEL k;SADD k a", "")]
    public void An_event_names_the_affected_fields(string commands, string messages)
    {
        _listener.Send("SUBSCRIBE __subkeyspace@0__:k\r\n");
        _writer.Send(commands.Replace(";", "\r\n", StringComparison.Ordinal) + "\r\n");
        Assert.Equal(messages, string.Join(' ', _listener.Send("").Split("\r\n").Where((_, line) => line % 7 == 6)));
    }

    [Theory]
    [InlineData("hset k c 1;hset k d 1", "hset|1:c hset|1:d")]
    [InlineData("hset k c 1 d 1;hset k e 1", "hset|1:c,1:d,1:e")]
    [InlineData("hset k c 1;hdel k c a;hset k c 2", "hset|1:c hdel|1:c,1:a hset|1:c")]
    [InlineData("hset k c 1;hincrby k a 1;hexpire k 100 fields 1 a", "hset|1:c hincrby|1:a hexpire|1:a")]
    [InlineData("del k;hset k c 1", "hset|1:c")]
    [InlineData("hset k c 1 d 1;hincrby k a 1", null)]
    [InlineData("hdel k a bb", null)]
    [InlineData("hset k c 1;del k;hset k d 1 e 1", null)]
    [InlineData("hset k c 1;rename k j", null)]
    [InlineData("rename k j;rename j k;hset k c 1", null)]
    public void A_script_names_all_fields_or_disconnects_the_subscribers(string commands, string? messages)
    {
        _listener.Send("SUBSCRIBE __subkeyspace@0__:k\r\n");
        RunScript(commands);
        string received = string.Join(' ', _listener.Take().Split("\r\n").Where((_, line) => line % 7 == 6));
        Assert.Equal((messages ?? "", messages is null), (received, _listener.IsCutOff));
    }

    [Theory]
    [InlineData("SUBSCRIBE __subkeyspace@0__:t", true)]
    [InlineData("SUBSCRIBE __subkeyevent@0__:hset", true)]
    [InlineData("SUBSCRIBE \"__subkeyspaceitem@0__:t\\nf\"", true)]
    [InlineData("PSUBSCRIBE __subkeyspaceevent@*|t", true)]
    [InlineData("SUBSCRIBE __subkeyspace@0__:k __subkeyevent@1__:hset __keyspace@0__:t", false)]
    [InlineData("PSUBSCRIBE __subkeyspace@*:user:* *", false)]
    public void Lost_fields_disconnect_only_the_subscribers_that_could_get_them(string subscribe, bool isDisconnected)
    {
        _listener.Send(subscribe + "\r\n");
        RunScript("hset t f 1;del t");
        _listener.Take();
        Assert.Equal(isDisconnected, _listener.IsCutOff);
    }

    [Fact]
    public void A_write_that_is_too_large_for_its_list_of_fields_disconnects_the_subscribers()
    {
        byte[] log = [(byte)KeyType.Hash, (byte)EditStep.Put, 1, (byte)'f', 0, (byte)EditStep.Untold];
        ChangeItem Edit(byte[] steps) => new() { Kind = ChangeKind.Edit, Key = "k"u8, Value = steps, Cause = new(KeyEvent.HSet) };

        Assert.Single(new FieldEvents().Take(Edit(log[..^1]))!);
        Assert.Null(new FieldEvents().Take(Edit(log)));
    }

    [Fact]
    public void A_hash_that_is_created_and_emptied_at_once_names_its_fields()
    {
        FakeNode node = new(1);
        using FakeConnection listener = node.Connect();
        using FakeConnection writer = node.Connect();
        listener.Send("CONFIG SET notify-keyspace-events AKSn\r\nPSUBSCRIBE *\r\n");
        writer.Send("HSETEX k PX 0 FIELDS 1 c 1\r\n");
        Assert.Equal(
            "new hset hset|1:c hdel hdel|1:c del", string.Join(' ', listener.Send("").Split("\r\n").Where((_, line) => line % 9 == 8)));
    }

    [Theory]
    [InlineData("hS", "__subkeyspace@0__:k hdel|1:a,2:bb")]
    [InlineData("hT", "__subkeyevent@0__:hdel 1:k|1:a,2:bb")]
    [InlineData("hI", "__subkeyspaceitem@0__:k\na hdel __subkeyspaceitem@0__:k\nbb hdel")]
    [InlineData("hV", "__subkeyspaceevent@0__:hdel|k 1:a,2:bb")]
    [InlineData("AKS", "__keyspace@0__:k hdel __subkeyspace@0__:k hdel|1:a,2:bb __keyspace@0__:k del")]
    [InlineData("gSTIV", "")]
    public void Each_class_has_its_own_channels(string classes, string messages)
    {
        _listener.Send($"CONFIG SET notify-keyspace-events {classes}\r\nPSUBSCRIBE *\r\n");
        _writer.Send("HDEL k a bb\r\n");
        Assert.Equal(messages, string.Join(' ', _listener.Send("").Split("\r\n").Where((_, line) => line % 9 is 6 or 8)));
    }

    private void RunScript(string commands) => Assert.Equal("$-1\r\n", _writer.Call(
        "EVAL", string.Concat(commands.Split(';').Select(static call => $"redis.call('{string.Join("','", call.Split(' '))}') ")), "0"));
}
