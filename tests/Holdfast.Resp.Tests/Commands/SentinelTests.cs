using Holdfast.Api;
using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Commands;

public sealed class SentinelTests
{
    private static readonly RespOptions SentinelPort = new() { Sentinel = true };

    private readonly FakeCluster _cluster = new();
    private readonly FakeUsers _users = new();
    private readonly FakeNode _node;

    public SentinelTests()
    {
        Elect(leader: 1);
        _node = new FakeNode(cluster: _cluster, access: _users.Access);
    }

    [Fact]
    public void The_leader_of_the_system_group_is_the_master_of_any_name()
    {
        using FakeConnection client = _node.Connect();
        Assert.Equal(FakeConnection.Encode("db1", "8001"), client.Call("SENTINEL", "get-master-addr-by-name", "anything"));
        string masters = Words(client.Call("SENTINEL", "MASTERS"));
        Assert.Matches("^name mymaster ip db1 port 8001 .* flags master .* num-slaves 2 num-other-sentinels 2 quorum 2$", masters);
        Assert.StartsWith("+OK 3 usable", client.Call("SENTINEL", "CKQUORUM", "mymaster"), StringComparison.Ordinal);
    }

    [Fact]
    public void A_client_of_the_sentinel_port_has_a_small_budget_for_subscriptions()
    {
        using FakeConnection client = _node.Connect(SentinelPort);
        Assert.StartsWith("-OOM", client.Call(["SUBSCRIBE", .. Enumerable.Range(0, 200).Select(i => $"c{i}")]), StringComparison.Ordinal);
        Assert.EndsWith(":1\r\n", client.Call("SUBSCRIBE", "+switch-master"), StringComparison.Ordinal);
    }

    [Fact]
    public void Clients_get_the_main_port_of_a_node_whose_address_is_for_peers()
    {
        _cluster.Current = _cluster.Current with { Nodes = [.. _cluster.Current.Nodes.Select(node => node with { ClientPort = 6379 })] };
        using FakeConnection client = _node.Connect();
        Assert.Equal(FakeConnection.Encode("db1", "6379"), client.Call("SENTINEL", "get-master-addr-by-name", "mymaster"));
    }

    [Fact]
    public void Replicas_and_sentinels_are_listed_with_their_state_and_the_right_port()
    {
        Elect(leader: 1, down: 2);
        using FakeConnection main = _node.Connect();
        using FakeConnection sentinel = _node.Connect(SentinelPort);
        Assert.Matches(
            "^name db0:36000 .* flags slave (?!.*s-down-time.* name db2).* name db2:36002 .* flags s_down,.* s-down-time 5000 ",
            Words(main.Call("SENTINEL", "SLAVES", "m")));
        Assert.Matches("ip db1 port 8001 .* ip db2 port 8002 ", Words(main.Call("SENTINEL", "SENTINELS", "m")));
        Assert.Matches("ip db1 port 26001 .* ip db2 port 26002 ", Words(sentinel.Call("SENTINEL", "SENTINELS", "m")));
    }

    [Fact]
    public void A_node_without_a_replica_port_is_listed_at_its_main_port()
    {
        _cluster.Current = _cluster.Current with { Nodes = [.. _cluster.Current.Nodes.Select(node => node with { ReplicaPort = 0 })] };
        using FakeConnection client = _node.Connect();
        Assert.Matches("^name db0:8000 .* name db2:8002 ", Words(client.Call("SENTINEL", "REPLICAS", "m")));
    }

    [Fact]
    public void A_client_that_detects_roles_itself_gets_the_main_ports_of_replicas()
    {
        using FakeConnection client = _node.Connect(SentinelPort);
        client.Call("INFO");
        Assert.Matches("^name db0:36000 .* name db2:36002 ", Words(client.Call("SENTINEL", "REPLICAS", "m")));
        client.Call("INFO", "replication");
        Assert.Matches("^name db0:8000 .* name db2:8002 ", Words(client.Call("SENTINEL", "REPLICAS", "m")));
    }

    [Theory]
    [InlineData(false, false, false)]
    [InlineData(true, false, true)]
    [InlineData(false, true, true)]
    public void Leaders_do_not_follow_the_clients_of_the_replica_port_or_the_cluster_port(bool isReplica, bool isCluster, bool isDirected)
    {
        using FakeConnection client = _node.Connect(new RespOptions { Replica = isReplica, Cluster = isCluster });
        Assert.Equal(isDirected, client.Session.IsDirected);
    }

    [Fact]
    public void Only_the_replica_port_reports_the_role_of_a_replica()
    {
        using FakeConnection replica = _node.Connect(new RespOptions { Replica = true });
        Assert.Equal("slave db1 :8001 connected :0", Words(replica.Call("ROLE")));
        Assert.Contains(
            "role:slave master_host:db1 master_port:8001 master_link_status:up", Words(replica.Call("INFO")), StringComparison.Ordinal);
        Assert.Contains("role replica", Words(replica.Call("HELLO")), StringComparison.Ordinal);
        Assert.Equal("+OK\r\n", replica.Call("SET", "a", "1"));

        using FakeConnection main = _node.Connect();
        Assert.Equal("master :0", Words(main.Call("ROLE")));
        Assert.Contains("role:master connected_slaves:0", Words(main.Call("INFO")), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("get-primary-addr-by-name m", "get-master-addr-by-name m")]
    [InlineData("primary m", "master m")]
    [InlineData("primaries", "masters")]
    public void The_names_of_Valkey_give_the_same_replies(string valkey, string redis)
    {
        using FakeConnection client = _node.Connect(SentinelPort);
        Assert.Equal(client.Call(["SENTINEL", .. redis.Split(' ')]), client.Call(["SENTINEL", .. valkey.Split(' ')]));
    }

    [Fact]
    public void During_an_election_the_last_master_is_named_and_marked_as_down()
    {
        using FakeConnection client = _node.Connect();
        client.Call("SENTINEL", "MASTERS");
        Elect(leader: null);
        Assert.Equal("db1 8001", Words(client.Call("SENTINEL", "get-master-addr-by-name", "mymaster")));
        Assert.Matches("flags s_down,master.* s-down-time ", Words(client.Call("SENTINEL", "MASTERS")));
        Assert.StartsWith("-NOQUORUM", client.Call("SENTINEL", "CKQUORUM", "mymaster"), StringComparison.Ordinal);
    }

    [Fact]
    public void A_master_that_is_cut_off_sends_clients_to_another_node_and_calls_them_back_later()
    {
        Elect(leader: 0);
        using FakeConnection client = _node.Connect(SentinelPort);
        using FakeConnection subscriber = _node.Connect(SentinelPort);
        subscriber.Call("SUBSCRIBE", "+switch-master");

        Assert.Empty(EventsAfter(subscriber, leader: null, 1, 2));
        Assert.Equal("db1 8001", Words(client.Call("SENTINEL", "get-master-addr-by-name", "mymaster")));
        Assert.DoesNotContain("flags slave", Words(client.Call("SENTINEL", "REPLICAS", "mymaster")), StringComparison.Ordinal);
        Assert.Equal(["+switch-master mymaster db1 8001 db0 8000"], EventsAfter(subscriber, leader: 0));
    }

    [Fact]
    public void A_node_that_has_not_joined_names_no_master_until_it_announces_one()
    {
        _cluster.Current = _cluster.Current with { Id = null, Nodes = [], System = new SystemView(null, 0, []) };
        using FakeConnection client = _node.Connect(SentinelPort);
        foreach (string subcommand in (string[])["get-master-addr-by-name", "master"])
        {
            using FakeConnection refused = _node.Connect(SentinelPort);
            Assert.Equal("", refused.Call("SENTINEL", subcommand, "mymaster"));
            Assert.True(refused.Session.CloseAfterFlush);
        }

        using FakeConnection main = _node.Connect();
        Assert.Contains("*1\r\n-LOADING ", main.Send("MULTI\r\nSENTINEL MASTER mymaster\r\nEXEC\r\n"), StringComparison.Ordinal);
        Assert.Equal("*0\r\n", client.Call("SENTINEL", "MASTERS"));
        client.Call("SUBSCRIBE", "+switch-master");
        Assert.Equal(["+switch-master mymaster localhost 8000 db1 8001"], EventsAfter(client, leader: 1));
    }

    [Fact]
    public void A_replica_that_fails_and_returns_is_announced_at_all_its_ports()
    {
        using FakeConnection subscriber = _node.Connect(SentinelPort);
        subscriber.Call("PSUBSCRIBE", "[-+]sdown");
        string[] instances = ["slave db2:36002 db2 36002", "slave db2:8002 db2 8002", "sentinel ID db2 26002"];

        Assert.Equal(instances.Select(text => $"+sdown {text} @ mymaster db1 8001"), EventsAfter(subscriber, leader: 1, down: 2));
        Assert.Empty(EventsAfter(subscriber, leader: 1, down: 2));
        Assert.Equal(instances.Select(text => $"-sdown {text} @ mymaster db1 8001"), EventsAfter(subscriber, leader: 1));
    }

    [Fact]
    public void A_failover_is_announced_in_the_order_of_Redis_Sentinel()
    {
        using FakeConnection subscriber = _node.Connect(SentinelPort);
        subscriber.Call("PSUBSCRIBE", "*");
        string[] expected =
        [
            "+sdown master mymaster db1 8001",
            "+odown master mymaster db1 8001 #quorum 2/2",
            "+switch-master mymaster db1 8001 db2 8002",
            "+slave slave db1:36001 db1 36001 @ mymaster db2 8002",
            "+sdown slave db1:36001 db1 36001 @ mymaster db2 8002",
            "+sdown slave db1:8001 db1 8001 @ mymaster db2 8002",
            "+sdown sentinel ID db1 26001 @ mymaster db2 8002",
        ];
        Assert.Equal(expected, EventsAfter(subscriber, leader: 2, down: 1));
    }

    [Fact]
    public void A_silent_master_is_not_offered_as_a_replica_until_it_answers_again()
    {
        using FakeConnection client = _node.Connect(SentinelPort);
        using FakeConnection subscriber = _node.Connect(SentinelPort);
        client.Call("SENTINEL", "MASTERS");
        subscriber.Call("SUBSCRIBE", "-sdown");

        // The election has ended, but the cluster doesn't report the node as down yet.
        Elect(leader: 2);
        _cluster.Current = _cluster.Current with
        {
            Nodes = [.. _cluster.Current.Nodes.Select(node => node with { LastSeenMs = node.Id == 2 ? 0 : 400 })],
        };
        _node.Server.Sentinel.Poll();

        string replicas = Words(client.Call("SENTINEL", "REPLICAS", "mymaster"));
        Assert.Matches(@"port 36000 runid \w+ flags slave .*port 36001 runid \w+ flags s_down,", replicas);
        Assert.Contains("-sdown slave db1:36001 db1 36001 @ mymaster db2 8002", EventsAfter(subscriber, leader: 2));
    }

    [Fact]
    public void A_master_is_down_only_while_there_is_no_leader_and_not_when_it_hands_over()
    {
        using FakeConnection subscriber = _node.Connect(SentinelPort);
        subscriber.Call("PSUBSCRIBE", "*down");
        Assert.Equal(["+sdown master mymaster db1 8001"], EventsAfter(subscriber, leader: null));
        Assert.Equal(["-sdown master mymaster db1 8001"], EventsAfter(subscriber, leader: 1));
        Assert.Empty(EventsAfter(subscriber, leader: 2));
    }

    [Fact]
    public void Nodes_that_leave_or_join_are_announced_under_a_name_that_was_used_only_for_replicas()
    {
        using FakeConnection subscriber = _node.Connect();
        subscriber.Call("SENTINEL", "REPLICAS", "shop");
        subscriber.Call("SUBSCRIBE", "+sdown", "+slave", "+sentinel");
        _cluster.Current = _cluster.Current with { Nodes = [.. _cluster.Current.Nodes.Take(2)] };
        _node.Server.Sentinel.Poll();
        Assert.Contains("+sdown slave db2:36002 db2 36002 @ shop db1 8001", Words(subscriber.Take()), StringComparison.Ordinal);

        string[] events = EventsAfter(subscriber, leader: 1);
        Assert.Contains("+slave slave db2:36002 db2 36002 @ shop db1 8001", events);
        Assert.Contains("+sentinel sentinel ID db2 8002 @ shop db1 8001", events);
    }

    [Fact]
    public void The_sentinel_port_accepts_the_handshake_of_rueidis_but_tracks_no_keys()
    {
        using FakeConnection client = _node.Connect(SentinelPort);
        client.Call("HELLO", "3");
        string[] handshake = ["CLIENT TRACKING ON BCAST", "CLIENT NO-TOUCH ON", "CLIENT NO-EVICT ON"];
        Assert.All(handshake, command => Assert.Equal("+OK\r\n", client.Call(command.Split(' '))));

        using FakeConnection other = _node.Connect();
        Assert.Contains("tracking_clients:0", other.Call("INFO", "clients"), StringComparison.Ordinal);
    }

    [Fact]
    public void A_switch_is_announced_once_for_each_configured_or_requested_name()
    {
        using FakeConnection subscriber = _node.Connect();
        using FakeConnection application = _node.Connect();
        using FakeConnection byPattern = _node.Connect(SentinelPort);
        subscriber.Call("SENTINEL", "get-master-addr-by-name", "shop");
        subscriber.Call("SENTINEL", "get-master-addr-by-name", "mymaster a 1 forged 6379");
        subscriber.Call("SUBSCRIBE", "+switch-master");
        application.Call("PSUBSCRIBE", "*");
        byPattern.Call("PSUBSCRIBE", "*");

        foreach (uint? leader in (uint?[])[1, null, 2, 2])
        {
            Elect(leader);
            _node.Server.Sentinel.Poll();
        }

        Assert.Equal(
            "message +switch-master mymaster db1 8001 db2 8002 message +switch-master shop db1 8001 db2 8002", Words(subscriber.Take()));
        Assert.Contains("pmessage * +switch-master mymaster db1 8001 db2 8002", Words(byPattern.Take()), StringComparison.Ordinal);
        Assert.Equal("", application.Take());
    }

    [Fact]
    public void The_sentinel_port_needs_no_login_and_exposes_no_data()
    {
        _users.Set(FakeUsers.Named("default", "on ~* &* +@all"));
        using FakeConnection writer = _node.Connect();
        using FakeConnection client = _node.Connect(SentinelPort);
        Assert.StartsWith("-NOAUTH", writer.Call("SENTINEL", "MASTERS"), StringComparison.Ordinal);
        Assert.Equal("+OK\r\n", client.Call("AUTH", "anybody", "anything"));
        Assert.Contains("redis_mode:sentinel", client.Call("INFO"), StringComparison.Ordinal);
        string[] refused = ["GET a", "PUBLISH a b", "CONFIG GET *", "CLIENT LIST", "ACL LIST", "MULTI", "EVAL return 0", "SSUBSCRIBE a"];
        Assert.All(refused, command => Assert.Contains("on the Sentinel port", client.Call(command.Split(' ')), StringComparison.Ordinal));

        client.Call("PSUBSCRIBE", "*", "__key*");
        writer.Call("AUTH", FakeUsers.SecretOf("default"));
        Assert.Equal("+OK\r\n", writer.Call("SET", "a", "1"));
        Assert.Equal(":0\r\n", writer.Call("PUBLISH", "news", "secret"));
        Assert.Equal("", client.Take());
    }

    [Fact]
    public void Commands_that_manage_Sentinel_say_why_they_are_refused()
    {
        using FakeConnection client = _node.Connect();
        Assert.StartsWith("-ERR SENTINEL FAILOVER is not supported", client.Call("sentinel", "failover", "m"), StringComparison.Ordinal);
    }

    private static string Words(string reply) =>
        string.Join(' ', reply.Split("\r\n").Where(line => line is not ("" or ['*' or '$', _, ..])));

    /// <summary>The channel and text of each event that a change causes, with <c>ID</c> in place of node IDs.</summary>
    private string[] EventsAfter(FakeConnection subscriber, uint? leader, params int[] down)
    {
        Elect(leader, down);
        _node.Server.Sentinel.Poll();
        return
        [
            .. Words(subscriber.Take()).Replace("pmessage", "message", StringComparison.Ordinal).Split("message ").Skip(1)
                .Select(message => message.TrimEnd().Split(' ').SkipWhile(word => word is not ['+' or '-', ..]))
                .Select(words => string.Join(' ', words.Select(word => word.Length == 40 ? "ID" : word))),
        ];
    }

    private void Elect(uint? leader, params int[] down) => _cluster.Current = _cluster.Current with
    {
        Id = "c1",
        System = new SystemView(leader, 1, [0, 1, 2]),
        Nodes =
        [
            .. Enumerable.Range(0, 3).Select(id => new FakeCluster().Current.Nodes[0] with
            {
                Id = (uint)id,
                Address = $"db{id}:{8000 + id}",
                SentinelPort = 26000 + id,
                ReplicaPort = 36000 + id,
                Version = "0.4.0",
                State = down.Contains(id) ? NodeState.Down : NodeState.Up,
                LastSeenMs = down.Contains(id) ? 5_000 : 0,
            }),
        ],
    };
}
