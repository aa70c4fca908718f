using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Session;

/// <summary>The <c>keymiss</c> event.</summary>
public sealed class KeyMissTests
{
    private const string Subscribe = "CONFIG SET notify-keyspace-events Km\r\nPSUBSCRIBE __keyspace@*\r\n";

    [Theory]
    [InlineData("GET a", "a")]
    [InlineData("GET text", "")]
    [InlineData("GET set", "")]
    [InlineData("MGET a text b", "a b")]
    [InlineData("HGET a f", "a")]
    [InlineData("SISMEMBER set absent", "")]
    [InlineData("SUNION a set b", "a b")]
    [InlineData("SUNIONSTORE a set b", "b")]
    [InlineData("GETDEL text", "")]
    [InlineData("GETSET a 1", "a")]
    [InlineData("SET a 1 GET", "a")]
    [InlineData("SET a GET", "")]
    [InlineData("LPOP a", "")]
    [InlineData("BITFIELD a GET u8 0", "a")]
    [InlineData("BITFIELD a SET u8 0 1", "")]
    [InlineData("OBJECT ENCODING a", "")]
    [InlineData("SORT set BY w* GET h*->f", "hm wm")]
    [InlineData("SORT a BY w*", "a")]
    [Trait("Tier", "Extended")]
    public void A_read_of_a_missing_key_is_published_and_no_reply_changes(string command, string keys)
    {
        string[] ways = [command, $"MULTI\r\nPING\r\n{command}\r\nECHO x\r\nEXEC", $"EVAL \"return redis.call(unpack(ARGV))\" 0 {command}"];
        foreach (string input in ways)
        {
            (string replies, string published) = Run(Subscribe, input);
            Assert.Equal(keys, published);
            Assert.Equal((replies, ""), Run("PSUBSCRIBE __keyspace@*\r\n", input));
        }
    }

    [Theory]
    [InlineData("MULTI;GET a;SET a 1;GET a;DEL text;GET text;EXEC", "a text")]
    [InlineData("MULTI;GET a;DISCARD", "")]
    [InlineData("WATCH a;SET a 1;MULTI;GET b;EXEC", "")]
    [InlineData("GET a;SET a 1;GET a", "a")]
    public void Only_reads_that_run_count_and_they_see_earlier_writes(string commands, string keys) =>
        Assert.Equal(keys, Run(Subscribe, commands.Replace(";", "\r\n", StringComparison.Ordinal)).Published);

    [Theory]
    [InlineData(256, false)]
    [InlineData(257, true)]
    public void A_command_with_too_many_keys_to_look_up_disconnects_the_subscribers_of_all_nodes(int keys, bool isDisconnected)
    {
        (FakeNode here, FakeNode there) = FakeNode.Pair();
        using FakeConnection reader = here.Connect(), local = here.Connect(), remote = there.Connect(), unrelated = there.Connect();
        local.Send(Subscribe);
        remote.Send("CONFIG SET notify-keyspace-events AEm\r\nSUBSCRIBE __keyevent@0__:keymiss\r\n");
        unrelated.Send("SUBSCRIBE __keyevent@0__:expired news\r\n");

        reader.Send($"MGET {string.Join(' ', Enumerable.Range(0, keys))}\r\n");
        here.Tick(10);

        Assert.Equal(256, remote.Take().Split("keymiss").Length - 1);
        Assert.Equal((isDisconnected, isDisconnected, false), (local.IsCutOff, remote.IsCutOff, unrelated.IsCutOff));
    }

    [Fact]
    public void Subscribers_of_other_nodes_get_the_event_with_its_database()
    {
        (FakeNode here, FakeNode there) = FakeNode.Pair();
        using FakeConnection reader = here.Connect(), listener = there.Connect();
        listener.Send("CONFIG SET notify-keyspace-events Em\r\nSUBSCRIBE __keyevent@3__:keymiss\r\n");
        reader.Send("CONFIG SET notify-keyspace-events Em\r\n");
        reader.Send("SELECT 3\r\nGET a\r\n");
        Assert.Equal("*3\r\n$7\r\nmessage\r\n$22\r\n__keyevent@3__:keymiss\r\n$1\r\na\r\n", listener.Send(""));
    }

    private static (string Replies, string Published) Run(string subscribe, string input)
    {
        FakeNode node = new(16);
        using FakeConnection listener = node.Connect(), client = node.Connect();
        client.Send("SET text v\r\nSADD set m\r\n");
        listener.Send(subscribe);
        string replies = client.Send(input + "\r\n");
        IEnumerable<string> keys = listener.Send("").Split("\r\n").Chunk(9).Where(static message => message[^1] == "keymiss")
            .Select(static message => message[6].Split(':')[1]);
        return (replies, string.Join(' ', keys.Order(StringComparer.Ordinal)));
    }
}
