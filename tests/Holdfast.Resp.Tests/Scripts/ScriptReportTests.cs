using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Resp.Tests.Fakes;
using Holdfast.Resp.Tracking;

namespace Holdfast.Resp.Tests.Scripts;

/// <summary>Tracking and rate limits don't keep a script from the leader of its keys.</summary>
public sealed class ScriptReportTests : IDisposable
{
    private const string Call = "EVAL return(redis.call(unpack(ARGV))) 1 declared";
    private const string Absent = "_\r\n";

    private readonly FakeUsers _users = new();
    private readonly FakeNode _node;
    private readonly FakeConnection _client;
    private readonly FakeConnection _writer;
    private readonly List<bool> _forwarded;

    public ScriptReportTests()
    {
        _node = new FakeNode(partitions: 4, access: _users.Access);
        (_client, _writer, _forwarded) = (_node.Connect(), _node.Connect(), ForwardedScript.ForwardAll(_node));
        _client.Send("HELLO 3\r\n");
    }

    public void Dispose()
    {
        _client.Dispose();
        _writer.Dispose();
    }

    [Fact]
    public void The_keys_that_a_forwarded_script_declares_or_reads_are_tracked()
    {
        _client.Send($"CLIENT TRACKING ON\r\n{Call} GET k\r\n");

        Assert.Equal([true], _forwarded);
        Assert.Equal("", Write("SET other 1"));
        Assert.Equal(Invalidation("k"), Write("SET k 1"));
        Assert.Equal(Invalidation("declared"), Write("SET declared 1"));
    }

    [Fact]
    public void A_change_that_the_feed_reports_before_the_reply_is_invalidated_after_it()
    {
        _client.Send("CLIENT TRACKING ON\r\n");
        _node.Gate.HoldsReplies = true;
        _client.Feed($"{Call} GET k\r\n");
        _writer.Feed("SET k 1\r\n");
        _node.Gate.DeliverAll();
        _node.Gate.HoldsReplies = false;

        Assert.Equal(Absent + Invalidation("k"), _client.Send(""));
    }

    [Fact]
    public void An_early_change_is_invalidated_though_the_script_declares_its_name_in_another_database()
    {
        _client.Send("CLIENT TRACKING ON\r\n");
        _writer.Send("SELECT 1\r\n");
        _node.Gate.HoldsReplies = true;
        _client.Feed("EVAL \"redis.call('SELECT', 1) return redis.call('GET', KEYS[1])\" 1 k\r\n");
        _writer.Feed("SET k 1\r\n");
        _node.Gate.DeliverAll();
        _node.Gate.HoldsReplies = false;

        Assert.Equal(Absent + Invalidation("k"), _client.Send(""));
    }

    [Fact]
    public void The_names_that_a_tracked_script_reports_are_within_its_memory_limit()
    {
        // These commands fail before they open their keys.
        const string Script = "local s = string.rep('k', 30000) for i = 1, 400 do redis.pcall('GETRANGE', s .. i, 'a', 'b') end return 1";
        using FakeConnection client = new FakeNode(scriptLimits: new() { MemoryBytes = 16 << 20 }).Connect();
        Assert.Equal(":1\r\n", client.Call("EVAL", Script, "0"));

        client.Send("HELLO 3\r\nCLIENT TRACKING ON\r\n");

        Assert.StartsWith("-ERR the script exceeded its memory limit", client.Call("EVAL", Script, "0"), StringComparison.Ordinal);
    }

    [Fact]
    public void A_change_that_was_forgotten_during_a_script_is_not_taken_for_none()
    {
        var changes = new RecentChanges();
        long early = changes.Hold();
        changes.Add("k"u8, new Revision(1));
        Assert.Equal(new Revision(1), changes.Find([.. "k"u8], early));
        Assert.Null(changes.Find([.. "other"u8], early));

        byte[] name = new byte[60_000];
        for (byte i = 0; i < 200; i++)
        {
            name[0] = i;
            changes.Add(name, new Revision(2));
        }

        Assert.Equal(Revision.None, changes.Find([.. "k"u8], early));
        Assert.Null(changes.Find([.. "k"u8], changes.Hold()));
    }

    [Fact]
    public void Pipelined_scripts_share_a_call_and_each_reply_is_followed_by_its_invalidations()
    {
        _client.Send("CLIENT TRACKING ON\r\n");
        _node.Gate.IsBehind = true;

        string replies = _client.Send($"{Call} GET k\r\n{Call} INCR k\r\n{Call} INCR k\r\n");

        Assert.Equal([true], _forwarded);
        Assert.Equal($"{Absent}:1\r\n{Invalidation("k")}:2\r\n", replies);
    }

    [Fact]
    public void With_optin_only_the_script_after_CLIENT_CACHING_is_tracked()
    {
        _client.Send($"CLIENT TRACKING ON OPTIN\r\nCLIENT CACHING YES\r\n{Call} GET a\r\n{Call} GET b\r\n");

        Assert.Equal(Invalidation("a"), Write("MSET a 1 b 1"));
    }

    [Fact]
    public void A_write_beside_a_script_in_a_transaction_is_invalidated_though_the_feed_is_behind()
    {
        _client.Send("CLIENT TRACKING ON\r\nGET k\r\n");
        _node.Gate.IsBehind = true;

        Assert.EndsWith(Invalidation("k"), _client.Send($"MULTI\r\nSET k 1\r\n{Call} PING\r\nEXEC\r\n"), StringComparison.Ordinal);
    }

    [Fact]
    public void The_bytes_that_a_forwarded_script_reads_count_toward_the_rate_limit()
    {
        _writer.Call("SET", "k", new string('x', 5_000));
        _users.Set(FakeUsers.Named("ada", "on ~* +@all") with { Limits = new UserLimits(Requests: 100, Bytes: 2_000) });
        _client.Call("AUTH", "ada", FakeUsers.SecretOf("ada"));

        Assert.Equal(":5000\r\n", _client.Send("EVAL return(#redis.call(ARGV[1],KEYS[1])) 1 k GET\r\n"));

        Assert.Equal([true], _forwarded);
        Assert.StartsWith("-TRYAGAIN", _client.Call("GET", "other"), StringComparison.Ordinal);
    }

    private static string Invalidation(string key) => ">2\r\n$10\r\ninvalidate\r\n" + FakeConnection.Encode([key]);

    private string Write(string command)
    {
        _writer.Send(command + "\r\n");
        return _client.Send("");
    }
}
