using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Access;

/// <summary>A user learns no names of keys that it may not read.</summary>
public sealed class KeyNameTests : IDisposable
{
    private readonly FakeUsers _users = new();
    private readonly FakeNode _node;
    private readonly FakeConnection _admin;
    private readonly FakeConnection _shop;

    public KeyNameTests()
    {
        _node = new FakeNode(access: _users.Access);
        _users.Set(FakeUsers.Named("shop", "on +@all ~shop/* %W~hr/* &*"));
        (_admin, _shop) = (_node.Connect(), _node.Connect());
        Assert.Equal("+OK\r\n", _shop.Call("AUTH", "shop", FakeUsers.SecretOf("shop")));
    }

    public void Dispose()
    {
        _admin.Dispose();
        _shop.Dispose();
    }

    [Theory]
    [InlineData("PSUBSCRIBE __key*")]
    [InlineData("SUBSCRIBE __keyevent@0__:set __keyevent@3__:set")]
    [InlineData("SUBSCRIBE __keyspace@0__:hr/pay __keyspace@3__:shop/cart")]
    [InlineData("HELLO 3\r\nCLIENT TRACKING ON BCAST")]
    public void Notifications_and_invalidations_name_only_readable_keys(string listen)
    {
        _shop.Send(listen + "\r\n");
        _admin.Send("SET hr/pay 1\r\nSELECT 3\r\nSET hr/pay 1\r\nSET shop/cart 1\r\n");

        AssertOnlyOwn(_shop.Send(""));
    }

    [Fact]
    public void Notifications_follow_a_change_of_the_rules_at_once()
    {
        _shop.Send("PSUBSCRIBE __key*\r\n");
        _users.Set(FakeUsers.Named("shop", "on +@all ~hr/* &*"));
        _admin.Send("SET shop/cart 1\r\nSET hr/pay 1\r\n");

        string pushed = _shop.Send("");
        Assert.Contains("hr/pay", pushed, StringComparison.Ordinal);
        Assert.DoesNotContain("shop/", pushed, StringComparison.Ordinal);
    }

    [Fact]
    public void Pubsub_leaves_out_the_channels_of_other_keys()
    {
        _admin.Send("SUBSCRIBE __keyspace@0__:hr/pay __keyspace@0__:shop/cart news\r\n");

        string channels = _shop.Call("PUBSUB", "CHANNELS");
        AssertOnlyOwn(channels);
        Assert.Contains("news", channels, StringComparison.Ordinal);
        Assert.EndsWith(":0\r\n", _shop.Call("PUBSUB", "NUMSUB", "__keyspace@0__:hr/pay"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(100)]
    public void The_slow_log_hides_other_keys(int padding)
    {
        foreach (string key in (string[])["hr/pay", "shop/cart"])
        {
            _admin.Feed(FakeConnection.Encode("GET", key.PadRight(padding, 'x')));
            _node.Clock.MonotonicMs += 20;
            _node.Gate.DeliverAll();
            _admin.Take();
        }

        AssertOnlyOwn(_shop.Call("SLOWLOG", "GET"));
        Assert.Contains("hr/pay", _admin.Call("SLOWLOG", "GET"), StringComparison.Ordinal);
    }

    [Fact]
    public void The_log_of_refusals_hides_other_keys()
    {
        _users.Set(FakeUsers.Named("shop", "on +@all ~shop/*"), FakeUsers.Named("eve", "on +@all"));
        using FakeConnection eve = _node.Connect();
        eve.Call("AUTH", "eve", FakeUsers.SecretOf("eve"));
        eve.Send("GET hr/pay\r\nGET shop/cart\r\nSUBSCRIBE __keyspace@0__:hr/pay\r\n");

        AssertOnlyOwn(_shop.Call("ACL", "LOG"));
        Assert.Contains("hr/pay", _admin.Call("ACL", "LOG"), StringComparison.Ordinal);
    }

    private static void AssertOnlyOwn(string output)
    {
        Assert.Contains("shop/cart", output, StringComparison.Ordinal);
        Assert.DoesNotContain("hr/", output, StringComparison.Ordinal);
    }
}
