using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Access;

public sealed class ChannelRightTests
{
    private const string Refused = "-NOPERM No permissions to access a channel\r\n";

    private readonly FakeUsers _users = new();
    private readonly FakeNode _node;

    public ChannelRightTests()
    {
        _node = new FakeNode(access: _users.Access);
        _users.Set(FakeUsers.Named("ann", "on +@all ~* &news:*"));
    }

    [Fact]
    public void A_user_speaks_and_listens_in_its_own_channels_alone()
    {
        using FakeConnection ann = LogIn("ann");
        Assert.Equal(Refused, ann.Call("PUBLISH", "weather", "x"));
        Assert.Equal(Refused, ann.Call("SPUBLISH", "weather", "x"));
        Assert.Equal(Refused, ann.Call("SUBSCRIBE", "news:1", "weather"));
        Assert.Equal(Refused, ann.Call("SSUBSCRIBE", "weather"));
        Assert.Equal(Refused, ann.Call("PSUBSCRIBE", "news:a*"));
        Assert.Equal(":0\r\n", ann.Call("PUBLISH", "news:1", "x"));
        Assert.StartsWith("*3\r\n$10\r\npsubscribe\r\n", ann.Call("PSUBSCRIBE", "news:*"), StringComparison.Ordinal);
        Assert.StartsWith("*3\r\n$9\r\nsubscribe\r\n", ann.Call("SUBSCRIBE", "news:1"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("on +@all ~* &news:*", false)]
    [InlineData("on +@all ~* &*", false)]
    [InlineData("on +@all ~* &weather", true)]
    [InlineData("off +@all ~* &news:*", true)]
    public void Who_loses_the_right_to_a_channel_is_cut_off(string words, bool isCutOff)
    {
        using FakeConnection ann = LogIn("ann");
        ann.Call("SUBSCRIBE", "news:1");
        _users.Set(FakeUsers.Named("ann", words));
        _node.Gate.Channels.TellOfUsers();
        Assert.Equal(isCutOff, ann.IsCutOff);
        Assert.Equal(isCutOff ? 0 : 1, _node.Gate.Channels.Listeners + ann.Take().Length);
    }

    [Fact]
    public void No_message_comes_any_more_after_the_right_is_gone()
    {
        using FakeConnection ann = LogIn("ann");
        using FakeConnection other = _node.Connect();
        ann.Call("SUBSCRIBE", "news:1");
        _users.Set(FakeUsers.Named("ann", "on +@all ~*"));
        other.Call("PUBLISH", "news:1", "secret");
        Assert.True(ann.IsCutOff);
        Assert.Equal("", ann.Take());
    }

    private FakeConnection LogIn(string name)
    {
        FakeConnection client = _node.Connect();
        Assert.Equal("+OK\r\n", client.Call("AUTH", name, FakeUsers.SecretOf(name)));
        return client;
    }
}
