using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Session;

public sealed class BackPressureTests
{
    [Fact]
    public void Input_is_paused_while_too_many_commands_are_pending()
    {
        FakeNode node = new();
        using FakeConnection client = node.Connect(new RespOptions { MaxPendingCommands = 10 });
        client.Feed(string.Concat(Enumerable.Repeat("GET k\r\n", 25)));
        Assert.Equal(10, node.Gate.Log.Count);
        Assert.False(client.Session.WantsInput);
        Assert.Equal(15 * 7, client.Unconsumed);

        int changes = client.Changes;
        node.Gate.Deliver(3);
        Assert.True(client.Changes > changes);
        Assert.True(client.Session.WantsInput);
        client.Offer();
        Assert.Equal(13, node.Gate.Log.Count);
        Assert.Equal(string.Concat(Enumerable.Repeat("$-1\r\n", 25)), client.Send(""));
    }

    [Fact]
    public void The_pipelines_of_many_clients_stay_far_below_the_limit_of_the_engine()
    {
        FakeNode node = new();
        FakeConnection[] clients = ConnectAndFlood(node, 300);

        Assert.InRange(node.Gate.Waiting, 10_000, node.Server.Budget.MaxPendingRequests / 3);
        foreach (FakeConnection client in clients)
        {
            Assert.Equal(string.Concat(Enumerable.Repeat("$-1\r\n", 1000)), client.Send(""));
            client.Dispose();
        }
    }

    [Fact]
    public void A_client_can_pipeline_while_the_commands_of_many_others_are_stuck()
    {
        FakeNode node = new();
        FakeConnection[] clients = ConnectAndFlood(node, 200);

        Assert.InRange(1000 - (clients[^1].Unconsumed / "GET k\r\n".Length), 50, 100);
        Array.ForEach(clients, client => client.Dispose());
    }

    [Fact]
    public void Clients_that_disconnect_give_their_room_to_other_pipelines()
    {
        FakeNode node = new();
        FakeConnection[] clients = ConnectAndFlood(node, 100);
        Assert.NotEqual(0, clients[^1].Unconsumed);

        Array.ForEach(clients, client => client.Dispose());

        using FakeConnection next = ConnectAndFlood(node, 1)[0];
        Assert.Equal(0, next.Unconsumed);
    }

    [Fact]
    public void Input_is_paused_while_too_many_bytes_of_requests_are_pending()
    {
        FakeNode node = new();
        using FakeConnection client = node.Connect(new RespOptions { MaxPendingBytes = 10_000 });
        client.Feed(string.Concat(Enumerable.Repeat(FakeConnection.Encode("SET", "k", new string('v', 4000)), 10)));
        Assert.Equal(3, node.Gate.Log.Count);
        Assert.Equal(string.Concat(Enumerable.Repeat("+OK\r\n", 10)), client.Send(""));
    }

    [Fact]
    public void Input_is_paused_while_the_client_does_not_take_its_replies()
    {
        FakeNode node = new();
        using FakeConnection client = node.Connect(new RespOptions { MaxUnsentBytes = 1000 });
        client.UnsentBytes = 1000;
        Assert.False(client.Session.WantsInput);
        client.Feed("PING\r\n");
        Assert.Equal("", client.Take());
        client.UnsentBytes = 999;
        Assert.True(client.Session.WantsInput);
        client.Offer();
        Assert.Equal("+PONG\r\n", client.Take());
    }

    [Fact]
    public void Input_is_paused_while_replies_that_came_early_take_too_much_memory()
    {
        FakeNode node = new();
        using FakeConnection client = node.Connect(new RespOptions { MaxUnsentBytes = 50_000 });
        client.Call("SET", "k", new string('v', 100_000));
        node.Gate.Order = ReplyOrder.Reversed;
        client.Feed("GET other\r\nGET k\r\n");
        node.Gate.Deliver(1);
        Assert.False(client.Session.WantsInput);
        node.Gate.DeliverAll();
        Assert.True(client.Session.WantsInput);
    }

    [Fact]
    public void Fewer_commands_are_taken_where_replies_are_long()
    {
        FakeNode node = new();
        using FakeConnection client = node.Connect();
        client.Call("SET", "k", new string('v', 8 * 1024 * 1024));
        client.Call("GET", "k");
        node.Gate.Log.Clear();
        client.Feed(string.Concat(Enumerable.Repeat("GET k\r\n", 100)));
        Assert.Equal(2, node.Gate.Log.Count);
    }

    [Fact]
    public void An_oversized_value_is_skipped_as_it_arrives_and_the_connection_goes_on()
    {
        FakeNode node = new();
        node.Gate.MaxValueBytes = 100_000;
        using FakeConnection client = node.Connect();
        client.Feed("*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$50000000\r\n");
        for (int i = 0; i < 50; i++)
        {
            client.Feed(new string('x', 1_000_000));
            Assert.Equal(0, client.Unconsumed);
        }

        Assert.Equal("-ERR string exceeds maximum allowed size (proto-max-bulk-len)\r\n+PONG\r\n", client.Send("\r\nPING\r\n"));
        Assert.Empty(node.Gate.Log);
    }

    [Fact]
    public void Values_too_large_for_one_reply_are_refused()
    {
        FakeNode node = new();
        using FakeConnection client = node.Connect(new RespOptions { MaxGatheredBytes = 1000 });
        client.Call("SET", "k", new string('v', 600));
        Assert.StartsWith("-ERR the values are too large: a reply is limited", client.Call("MGET", "k", "k"));
        Assert.StartsWith("*1\r\n", client.Call("MGET", "k"));
    }

    [Fact]
    public void Who_reads_nothing_leaves_less_to_others_who_do_the_same_and_nothing_less_to_those_who_read()
    {
        var options = new RespOptions { MaxUnsentBytes = 1_000_000 };
        FakeNode node = new(budgetBytes: 8_000_000);
        using FakeConnection first = node.Connect(options);
        using FakeConnection second = node.Connect(options);
        using FakeConnection third = node.Connect(options);
        Leave(first, 999_999);
        Leave(second, 999_999);
        Assert.True(first.Session.WantsInput is false && second.Session.WantsInput is false);

        Leave(third, 70_000);
        Assert.False(third.Session.WantsInput);
        third.Take();
        third.UnsentBytes = 0;
        third.Session.OnDrained();
        Assert.Equal("+PONG\r\n", third.Send("PING\r\n"));

        first.UnsentBytes = 0;
        first.Session.OnDrained();
        Assert.True(second.Session.WantsInput);
    }

    [Fact]
    public void A_command_or_transaction_that_can_never_fit_into_the_budget_is_refused_and_changes_nothing()
    {
        FakeNode node = new(budgetBytes: 1 << 20);
        using FakeConnection client = node.Connect();
        string half = new('v', (int)node.Server.Budget.MaxRequestBytes / 2);
        Assert.StartsWith("-ERR the command exceeds the 196608 bytes that this node can buffer", client.Call("SET", "a", half + half));

        client.Call("MULTI");
        Assert.Equal("+QUEUED\r\n", client.Call("SET", "a", half));
        Assert.InRange(client.Session.QueuedRequestBytes, half.Length, half.Length + 1_000);
        Assert.StartsWith("-ERR the transaction exceeds the 196608 bytes", client.Call("SET", "b", half));
        Assert.StartsWith("-EXECABORT", client.Call("EXEC"));
        Assert.Equal((":0\r\n", 0), (client.Call("EXISTS", "a", "b"), client.Session.QueuedRequestBytes));
    }

    [Fact]
    public void Each_different_script_counts_toward_the_size_of_a_transaction()
    {
        FakeNode node = new(budgetBytes: 1 << 20);
        using FakeConnection client = node.Connect();
        string comment = "--".PadRight((int)node.Server.Budget.MaxRequestBytes / 2);

        client.Call("MULTI");
        Assert.Equal("+QUEUED\r\n", client.Call("EVAL", "return 1" + comment, "0"));
        Assert.Equal("+QUEUED\r\n", client.Call("EVAL", "return 1" + comment, "0"));
        Assert.StartsWith("-ERR the transaction exceeds", client.Call("EVAL", "return 2" + comment, "0"));
    }

    private static void Leave(FakeConnection client, long bytes)
    {
        client.Feed("PING\r\n");
        client.UnsentBytes = bytes;
        client.Session.OnReplies([]);
    }

    private static FakeConnection[] ConnectAndFlood(FakeNode node, int count)
    {
        // A connection's pipeline reaches its full length only after short replies.
        FakeConnection[] clients = [.. Enumerable.Range(0, count).Select(_ => node.Connect())];
        Array.ForEach(clients, client => client.Send(string.Concat(Enumerable.Repeat("GET k\r\n", 20))));
        Array.ForEach(clients, client => client.Feed(string.Concat(Enumerable.Repeat("GET k\r\n", 1000))));
        return clients;
    }
}
