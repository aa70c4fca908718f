using System.Globalization;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Tracking;

/// <summary>However replies and changes pass each other, no client is left with a stale value.</summary>
public sealed class StalenessTests : TrackingRig
{
    private static readonly Fault NoLeader = new(FaultCode.Overloaded, Outcome.NotApplied, "nobody answers");

    [Fact]
    public void The_first_read_waits_until_the_feed_has_begun()
    {
        Client.Feed(Lines("CLIENT TRACKING ON;GET k"));
        Assert.DoesNotContain("Get k", Node.Gate.Log);
        Assert.Equal("", Client.Take());
        Assert.Equal(Ok + Absent, Client.Send(""));
    }

    [Fact]
    public void A_feed_that_begins_late_invalidates_all_keys()
    {
        Node.Gate.Fails = (operation, partition) => operation == Operation.Changes && partition == "1" ? NoLeader : null;
        Client.Feed(Lines("CLIENT TRACKING ON"));
        Node.Gate.Deliver(int.MaxValue);
        Assert.Equal(Ok, Client.Take());
        Node.Gate.Fails = (_, _) => null;
        Assert.Equal(All, Client.Send(""));
    }

    [Fact]
    public void A_feed_starts_at_the_leader_if_a_follower_has_not_applied_a_move()
    {
        Fault moved = new(FaultCode.Moved, Outcome.NotApplied, "the slots have changed");
        Node.Gate.Fails = (_, partition) =>
            partition == "1" && Node.Gate.LastFlags == (RequestFlags.FromNow | RequestFlags.Stale) ? moved : null;

        Assert.Equal(Ok + Absent, Ask("CLIENT TRACKING ON;GET k"));
        Assert.Equal(Invalidation("k"), Write("SET k 1"));
        Assert.Equal(["Changes 1"], Node.Gate.Log[4..5]);
    }

    [Theory]
    [InlineData("")]
    [InlineData("BCAST")]
    public void An_invalidation_waits_for_the_reply_of_the_read_that_it_concerns(string mode)
    {
        Ask($"CLIENT TRACKING ON {mode}");
        Node.Gate.HoldsReplies = true;
        Client.Feed(Lines("GET k"));
        Writer.Feed(Lines("SET k 1"));
        Node.Gate.DeliverAll();
        Client.Feed(Lines("GET k"));
        Assert.Equal("", Client.Take());

        Node.Gate.HoldsReplies = false;
        Assert.Equal(Absent + Invalidation("k") + "$1\r\n1\r\n", Client.Send(""));
        Assert.Equal(Invalidation("k"), Write("SET k 2"));
    }

    [Theory]
    [InlineData("", "SET k{t} 2")]
    [InlineData("", "APPEND k{t} 2")]
    [InlineData("", "SETBIT k{t} 1 1")]
    [InlineData("", "MSET k{t} 2 a 1 b 1 c 1")]
    [InlineData("", "RENAME k{t} j{t}")]
    [InlineData("", "MULTI;INCR k{t};DBSIZE;EXEC")]
    [InlineData("", "EVAL \"redis.call('DEL', 'k{t}')\" 0")]
    [InlineData("", "SWAPDB 0 1")]
    [InlineData("BCAST PREFIX k", "SET k{t} 2")]
    [InlineData("BCAST PREFIX k", "MSET k{t} 2 a 1 b 1 c 1")]
    public void A_clients_own_write_is_followed_by_its_invalidation_though_the_feed_is_behind(string mode, string write)
    {
        Write("SET k{t} 1");
        Ask($"CLIENT TRACKING ON {mode};GET k{{t}}");
        Node.Gate.IsBehind = true;
        Assert.EndsWith(Invalidation("k{t}") + "+PONG\r\n", Ask($"{write};PING"), StringComparison.Ordinal);
        Node.Gate.IsBehind = false;
        Assert.Equal("", Client.Send(""));
    }

    [Fact]
    public void A_write_whose_outcome_is_unknown_invalidates_its_key()
    {
        Ask("CLIENT TRACKING ON;GET k");
        Node.Gate.Fails = (operation, _) => operation == Operation.Put ? new Fault(FaultCode.Timeout, Outcome.Unknown, "late") : null;
        Assert.EndsWith(Invalidation("k"), Ask("SET k 1"), StringComparison.Ordinal);
    }

    [Fact]
    public void Noloop_hides_no_change_of_another_client_behind_a_write_that_did_nothing()
    {
        Ask("CLIENT TRACKING ON NOLOOP;SMEMBERS s");
        Node.Gate.IsBehind = true;
        Write("SADD s 1");
        Assert.Equal(":0\r\n:1\r\n", Ask("SADD s 1;SADD s 2"));
        Node.Gate.IsBehind = false;
        Assert.Equal(Invalidation("s"), Client.Send(""));
    }

    [Fact]
    public void A_gap_in_the_history_invalidates_all_keys()
    {
        Ask("CLIENT TRACKING ON;GET k");
        Node.Gate.HasGap = true;
        Assert.Equal(All, Write("SET k 1"));
        Node.Gate.HasGap = false;
        Ask("GET k");
        Assert.Equal(Invalidation("k"), Write("SET k 2"));
    }

    [Fact]
    public void A_quiet_cluster_invalidates_nothing()
    {
        Ask("CLIENT TRACKING ON;GET k");
        Assert.Equal("", Pass(seconds: 10));
    }

    [Fact]
    public void A_replica_that_stays_behind_its_leader_invalidates_all_keys_again_and_again()
    {
        Ask("CLIENT TRACKING ON;GET k");
        Node.Gate.IsBehind = true;
        Write("SET k 1");
        Assert.Equal("", Pass(seconds: 3));
        Assert.Equal(All, Pass(seconds: 1));
        Assert.Equal(All, Pass(seconds: 4));
        Node.Gate.IsBehind = false;
        Assert.Equal("", Pass(seconds: 10));
    }

    [Fact]
    public void A_replica_that_stays_behind_disconnects_keyspace_subscribers_but_a_short_delay_does_not()
    {
        Ask("SUBSCRIBE __keyevent@0__:set");
        Node.Gate.IsBehind = true;
        Write("SET k 1");
        Pass(seconds: 8);
        Assert.False(Client.IsCutOff);
        Pass(seconds: 4);
        Assert.True(Client.IsCutOff);
    }

    [Fact]
    public void A_subscription_to_keyspace_events_is_confirmed_only_once_the_feed_has_started()
    {
        Client.Feed(Lines("SUBSCRIBE __keyevent@0__:set"));
        Assert.Equal("", Client.Take());
        Assert.Equal(">3\r\n$9\r\nsubscribe\r\n$18\r\n__keyevent@0__:set\r\n:1\r\n", Client.Send(""));
    }

    [Fact]
    public void A_node_that_reaches_no_leader_invalidates_all_keys_ahead_of_the_replies_that_it_owes()
    {
        Ask("CLIENT TRACKING ON;GET k");
        (Node.Gate.IsBehind, Node.Gate.HoldsReplies) = (true, true);
        Client.Feed(Lines("GET j"));
        Node.Gate.Fails = (_, _) => NoLeader;
        Assert.Equal(All, Pass(seconds: 4));
        Node.Gate.HoldsReplies = false;
        Assert.Equal(Absent + All, Client.Send(""));
    }

    [Fact]
    public void A_client_that_tracks_gets_no_stale_reads()
    {
        FakeShards shards = new();
        FakeNode node = new(cluster: shards, routes: shards);
        using FakeConnection client = node.Connect(new RespOptions { Cluster = true });
        string key = Enumerable.Range(0, 100).Select(i => $"k{i}").First(name => IsReadStale(name));
        client.Send(Lines("CLIENT TRACKING ON"));
        Assert.False(IsReadStale(key));

        bool IsReadStale(string name)
        {
            client.Feed(Lines($"READONLY;GET {name}"));
            bool isStale = node.Gate.LastFlags.HasFlag(RequestFlags.Stale);
            client.Send("");
            return isStale;
        }
    }

    [Fact]
    public void A_key_that_expires_is_invalidated()
    {
        Write("SET k 1 PX 100");
        Ask("CLIENT TRACKING ON;GET k");
        Node.Clock.UnixTimeMicroseconds += 1_000_000;
        Assert.Equal(Invalidation("k"), Write("SET other 1"));
    }

    [Fact]
    public void A_key_that_a_script_reads_without_declaring_it_is_tracked()
    {
        Ask("CLIENT TRACKING ON;EVAL \"return redis.call('GET', 'k')\" 0");
        Assert.Equal(Invalidation("k"), Write("SET k 1"));
    }

    [Theory]
    [InlineData("")]
    [InlineData("NOLOOP")]
    [InlineData("BCAST")]
    [InlineData("BCAST NOLOOP")]
    public void What_a_cache_holds_after_random_delays_is_what_the_store_has(string mode)
    {
        var random = new SeededRandom(11);
        Dictionary<string, string> cache = [];
        Queue<(string Key, string? Written)> asked = [];
        int compared = 0;
        Node.Gate.Order = ReplyOrder.Shuffled;
        Ask($"CONFIG SET tracking-table-max-keys 4;CLIENT TRACKING ON {mode}");
        for (int step = 1; step <= 3_000; step++)
        {
            (string key, string value) = ($"k{random.Next(6)}", step.ToString(CultureInfo.InvariantCulture));
            Node.Gate.IsBehind ^= random.Chance(0.1);
            Node.Gate.HoldsReplies ^= random.Chance(0.1);
            int deed = random.Next(8);
            if (deed < 4)
            {
                asked.Enqueue((key, deed == 0 ? value : null));
                Client.Feed(Lines(deed == 0 ? $"SET {key} {value}" : $"GET {key}"));
            }
            else if (deed == 4)
            {
                Writer.Feed(Lines(random.Chance(0.05) ? "FLUSHALL" : $"SET {key} {value}"));
            }
            else
            {
                Node.Gate.Deliver(1 + random.Next(3));
            }

            if (step % 25 == 0)
            {
                (Node.Gate.IsBehind, Node.Gate.HoldsReplies) = (false, false);
                Writer.Send("");
                Follow(Client.Send(""), asked, cache, keepsWritten: mode.Contains("NOLOOP", StringComparison.Ordinal));
                Assert.All(cache, pair => Assert.Equal(Writer.Call("GET", pair.Key).Split("\r\n")[1], pair.Value));
                compared += cache.Count;
            }
        }

        Assert.True(compared > 100, $"only {compared} values were cached");
    }

    /// <summary>The simplest cache: it keeps what a read gives, and with NOLOOP replaces that by what it writes.</summary>
    private static void Follow(string output, Queue<(string Key, string? Written)> asked, Dictionary<string, string> cache, bool keepsWritten)
    {
        Queue<string> lines = new(output.Split("\r\n")[..^1]);
        while (lines.TryDequeue(out string? line))
        {
            if (line != ">2")
            {
                (string key, string? written) = asked.Dequeue();
                if (written is null || (keepsWritten && cache.ContainsKey(key)))
                {
                    cache[key] = written ?? (line == "_" ? "" : lines.Dequeue());
                }

                continue;
            }

            string names = new[] { lines.Dequeue(), lines.Dequeue(), lines.Dequeue() }[^1];
            if (names == "_")
            {
                cache.Clear();
            }

            for (int left = names == "_" ? 0 : int.Parse(names[1..], CultureInfo.InvariantCulture); left > 0; left--)
            {
                lines.Dequeue();
                cache.Remove(lines.Dequeue());
            }
        }
    }

    private string Pass(int seconds)
    {
        for (int i = 0; i < seconds; i++)
        {
            Node.Clock.MonotonicMs += 1_000;
            Node.Gate.EndPolls();
            Node.Gate.DeliverAll();
        }

        return Client.Take();
    }
}
