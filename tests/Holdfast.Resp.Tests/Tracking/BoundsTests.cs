using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Tracking;

/// <summary>What tracking may cost, and whom it may show which keys.</summary>
public sealed class BoundsTests : TrackingRig
{
    [Fact]
    public void The_oldest_keys_are_invalidated_when_the_table_is_full()
    {
        Ask("CLIENT TRACKING ON;MGET a b c");
        Write("CONFIG SET tracking-table-max-keys 2");
        Assert.Equal(Absent + Invalidation("a") + Invalidation("b"), Ask("GET d"));
        Assert.Contains("tracking_total_keys:2\r\n", Ask("INFO stats"), StringComparison.Ordinal);
    }

    [Fact]
    public void Info_and_client_list_show_who_tracks_until_they_leave()
    {
        FakeConnection other = Connect();
        FakeConnection third = Connect();
        Ask("CLIENT TRACKING ON;MGET a b");
        other.Send(Lines("CLIENT TRACKING ON;GET a"));
        third.Send(Lines("CLIENT TRACKING ON BCAST PREFIX p REDIRECT 2"));
        Assert.Matches("(?s)tracking_clients:3\r.*tracking_total_keys:2\r\ntracking_total_items:3\r\ntracking_total_prefixes:1\r", Ask("INFO"));
        Assert.Matches("flags=t .*redir=0 .*\n.*flags=N .*redir=-1 .*\n.*\n.*flags=tB .*redir=2 ", Ask("CLIENT LIST"));

        Ask("CLIENT TRACKING OFF");
        third.Send(Lines("QUIT"));
        Assert.Matches("(?s)tracking_clients:1\r.*tracking_total_keys:1\r\ntracking_total_items:1\r\ntracking_total_prefixes:0\r", Ask("INFO"));

        other.Dispose();
        Node.Gate.EndPolls();
        Node.Gate.DeliverAll();
        Node.Gate.Log.Clear();
        Node.Gate.DeliverAll();
        Assert.Empty(Node.Gate.Log);
    }

    [Fact]
    public void A_client_that_does_not_read_its_invalidations_is_cut_off_and_one_with_a_long_reply_is_not()
    {
        using FakeConnection slow = Node.Connect(new RespOptions { MaxWaitingMessageBytes = 100 });
        slow.Send(Lines("HELLO 3;CLIENT TRACKING ON BCAST"));
        slow.UnsentBytes = 1_000;
        slow.CountsOutput = true;
        Write("SET a 1");
        Assert.False(slow.IsCutOff);
        Write("SET b 1");
        Write("SET c 1");
        Write("SET d 1");
        Assert.True(slow.IsCutOff);
    }

    [Fact]
    public void Too_many_invalidations_that_wait_for_a_reply_become_one_of_all_keys()
    {
        using FakeConnection waiting = Node.Connect(new RespOptions { MaxWaitingMessageBytes = 1_000 });
        waiting.Send(Lines("HELLO 3;CLIENT TRACKING ON BCAST"));
        Node.Gate.HoldsReplies = true;
        waiting.Feed(Lines("GET k"));
        Writer.Feed(Lines("MSET a 1 b 1 c 1 d 1 e 1 f 1"));
        Node.Gate.DeliverAll();
        Node.Gate.HoldsReplies = false;
        Assert.Equal(Absent + All, waiting.Send(""));
    }

    [Fact]
    public void A_client_has_at_most_a_thousand_prefixes() => Assert.StartsWith(
        "-ERR a client can track at most 1000 prefixes",
        Client.Call(["CLIENT", "TRACKING", "ON", "BCAST", .. Enumerable.Range(0, 1_001).SelectMany(i => new[] { "PREFIX", $"{i}:" })]),
        StringComparison.Ordinal);

    [Fact]
    public void A_broadcast_names_only_keys_that_the_user_may_read()
    {
        LogIn("on +@all ~mine:*");
        Ask("CLIENT TRACKING ON BCAST");
        string position = Ask("CLIENT POSITION").Split("\r\n")[1];
        Assert.Equal(Invalidation("mine:1"), Write("SET secret 1;SET mine:1 1"));
        Assert.Equal(FakeConnection.Encode("mine:1"), Ask($"CLIENT MISSED {position}"));
    }

    [Fact]
    public void A_user_whose_rights_change_drops_all_keys_and_one_that_is_gone_is_cut_off()
    {
        LogIn("on +@all ~*");
        Ask("CLIENT TRACKING ON BCAST");
        Users.Set(FakeUsers.Named("ann", "on +@all ~mine:*"));
        Assert.Equal(All, Write("SET secret 1"));
        Assert.Equal("", Write("SET secret 2"));
        Users.Set();
        Assert.Equal("", Write("SET mine:1 1"));
        Assert.True(Client.IsCutOff);
    }

    [Fact]
    public void Nobody_redirects_to_a_connection_of_another_user()
    {
        LogIn("on +@all ~*");
        Assert.Equal("-ERR The client ID you want redirect to belongs to another user\r\n", Ask("CLIENT TRACKING ON REDIRECT 2"));
    }

    [Fact]
    public void A_client_learns_that_the_connection_it_redirects_to_is_gone()
    {
        FakeConnection receiver = Connect();
        Ask("CLIENT TRACKING ON REDIRECT 3;GET k");
        receiver.Dispose();
        Assert.Equal(">2\r\n$21\r\ntracking-redir-broken\r\n:3\r\n", Write("SET k 1"));
        Assert.Contains("broken_redirect", Ask("CLIENT TRACKINGINFO"), StringComparison.Ordinal);
        Assert.Contains("flags=tR ", Ask("CLIENT INFO"), StringComparison.Ordinal);
        Assert.StartsWith("-ERR invalidations were lost", Ask("CLIENT POSITION"), StringComparison.Ordinal);
    }

    private void LogIn(string rules)
    {
        Users.Set(FakeUsers.Named("ann", rules));
        Assert.Equal(Ok, Client.Call("AUTH", "ann", FakeUsers.SecretOf("ann")));
    }
}
