using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Tracking;

/// <summary>A client that comes back learns what it missed.</summary>
public sealed class ResumeTests : TrackingRig
{
    [Fact]
    public void The_keys_that_a_client_names_again_are_told_if_they_changed_and_tracked_from_then_on()
    {
        Write("SET before 1");
        string position = Leave();
        Write("SET a 1;HSET b f 1;SET a 2;SET other 1");
        Ask("CLIENT TRACKING ON;EXISTS a b c before");
        Assert.Equal(["a", "b"], Ask($"CLIENT MISSED {position}").Split("\r\n").Where(line => line is [>= 'a', ..]).Order());
        Assert.Equal(Invalidation("c"), Write("SET c 1"));
    }

    [Fact]
    public void A_broadcast_resumes_with_the_keys_under_its_prefixes_over_many_pages()
    {
        string position = Leave();
        for (int i = 0; i < 6; i++)
        {
            Writer.Call("SET", "{t}long", new string('x', 500_000));
        }

        Write("SET p{t} 1");
        Assert.Equal(Ok + FakeConnection.Encode("p{t}"), Ask($"CLIENT TRACKING ON BCAST PREFIX p;CLIENT MISSED {position}"));
    }

    [Fact]
    public void A_position_covers_no_change_whose_invalidation_is_still_to_come()
    {
        Ask("CLIENT TRACKING ON BCAST");
        Node.Gate.IsBehind = true;
        Write("SET k 1");
        string position = Ask("CLIENT POSITION").Split("\r\n")[1];
        Assert.Equal(FakeConnection.Encode("k"), Ask($"CLIENT MISSED {position}"));
    }

    [Theory]
    [InlineData("SET k 1", true)]
    [InlineData("SET k 1;FLUSHALL", false)]
    public void After_a_gap_or_a_flush_all_keys_may_have_changed(string writes, bool hasGap)
    {
        string position = Leave();
        Write(writes);
        Node.Gate.HasGap = hasGap;
        Assert.Equal(Ok + Absent, Ask($"CLIENT TRACKING ON;CLIENT MISSED {position}"));
    }

    [Fact]
    public void A_position_of_another_history_says_nothing_about_any_key()
    {
        Assert.True(WatchToken.TryParse(Leave(), out WatchToken? own));
        WatchToken[] foreign =
        [
            new(own.Cluster + 1, own.Epoch, own.Positions), new(own.Cluster, own.Epoch + 1, own.Positions),
            new(own.Cluster, own.Epoch, [.. own.Positions, default]),
            new(own.Cluster, own.Epoch, [new Revision(1_000), .. own.Positions[1..]]),
        ];
        Assert.Equal(Ok + "*0\r\n", Ask($"CLIENT TRACKING ON;CLIENT MISSED {own}"));
        Assert.All(foreign, position => Assert.Equal(Absent, Ask($"CLIENT MISSED {position}")));
    }

    [Fact]
    public void Partitions_that_a_position_lacks_are_read_from_their_start()
    {
        Assert.True(WatchToken.TryParse(Leave(), out WatchToken? own));
        Write("SET a 1");
        WatchToken older = new(own.Cluster, own.Epoch, []);
        Assert.Equal(Ok + FakeConnection.Encode("a"), Ask($"CLIENT TRACKING ON BCAST;CLIENT MISSED {older}"));
    }

    [Fact]
    public void Mistakes_are_named() => Assert.Equal(
        "-ERR CLIENT POSITION needs CLIENT TRACKING ON\r\n-ERR CLIENT MISSED needs CLIENT TRACKING ON\r\n+OK\r\n-ERR invalid position: use a value returned by CLIENT POSITION\r\n",
        Ask("CLIENT POSITION;CLIENT MISSED x;CLIENT TRACKING ON;CLIENT MISSED x"));

    private string Leave()
    {
        string position = Ask("CLIENT TRACKING ON;CLIENT POSITION;CLIENT TRACKING OFF").Split("\r\n")[2];
        Node.Gate.EndPolls();
        Node.Gate.DeliverAll();
        return position;
    }
}
