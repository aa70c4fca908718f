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
        Assert.Matches("^name db0:8000 .* flags slave .* name db2:8002 .* flags s_down,", Words(main.Call("SENTINEL", "SLAVES", "m")));
        Assert.Matches("ip db1 port 8001 .* ip db2 port 8002 ", Words(main.Call("SENTINEL", "SENTINELS", "m")));
        Assert.Matches("ip db1 port 26001 .* ip db2 port 26002 ", Words(sentinel.Call("SENTINEL", "SENTINELS", "m")));
    }

    [Fact]
    public void A_node_that_knows_no_leader_sends_no_client_to_a_master()
    {
        using FakeConnection client = _node.Connect();
        client.Call("SENTINEL", "MASTERS");
        Elect(leader: null);
        Assert.Equal("*-1\r\n", client.Call("SENTINEL", "get-master-addr-by-name", "mymaster"));
        Assert.Contains("flags s_down,master", Words(client.Call("SENTINEL", "MASTERS")), StringComparison.Ordinal);
        Assert.StartsWith("-NOQUORUM", client.Call("SENTINEL", "CKQUORUM", "mymaster"), StringComparison.Ordinal);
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
        Assert.StartsWith("pmessage * +switch-master mymaster db1 8001 db2 8002", Words(byPattern.Take()), StringComparison.Ordinal);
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

    private void Elect(uint? leader, uint? down = null) => _cluster.Current = _cluster.Current with
    {
        Id = "c1",
        System = new SystemView(leader, 1, [0, 1, 2]),
        Nodes =
        [
            .. Enumerable.Range(0, 3).Select(id => _cluster.Current.Nodes[0] with
            {
                Id = (uint)id,
                Address = $"db{id}:{8000 + id}",
                SentinelPort = 26000 + id,
                State = id == down ? NodeState.Down : NodeState.Up,
            }),
        ],
    };
}
