using System.Net;
using System.Net.Sockets;
using Holdfast.Net.Peers;
using Holdfast.Net.Tests.Support;
using Holdfast.Primitives;

namespace Holdfast.Net.Tests.Peers;

/// <summary>Which nodes speak to each other, by what each knows: <c>a</c>, <c>b</c>, both, or nothing; with <c>?</c> others need not know it.</summary>
public sealed class SecretTransportTests
{
    [Theory]
    [InlineData("a", "a")]
    [InlineData("b,a", "a")]
    [InlineData("a", "b,a")]
    [InlineData("a?", "")]
    [InlineData("", "a?")]
    [InlineData("a?", "a")]
    [InlineData("a", "a?")]
    [InlineData("a?", "a?")]
    public void Frames_pass_where_nodes_know_the_same_or_need_not(string here, string there)
    {
        using var receiver = new PeerEnd(secret: Parse(there));
        using var sender = new PeerEnd(secret: Parse(here));
        PeerHandle peer = sender.Open(receiver.Address);
        Eventually.True(() => sender.Send(peer, TransportLane.Requests, [1, 2, 3]) && !receiver.Received.IsEmpty, "a frame passes");
        Assert.Empty(sender.Strangers);
    }

    [Theory]
    [InlineData("a", "b")]
    [InlineData("a?", "b")]
    [InlineData("a?", "b?")]
    [InlineData("a", "")]
    [InlineData("", "a")]
    public void Where_they_know_different_things_the_stranger_is_named_and_hears_nothing(string here, string there)
    {
        using var receiver = new PeerEnd(secret: Parse(there));
        using var sender = new PeerEnd(secret: Parse(here));
        PeerHandle peer = sender.Open(receiver.Address);
        Eventually.True(
            () =>
            {
                sender.Send(peer, TransportLane.Requests, [1, 2, 3]);
                return sender.Strangers.Count >= 10;
            },
            "it is met again and again");
        Assert.All(sender.Strangers, address => Assert.Equal(receiver.Address, address));
        Assert.Empty(receiver.Received);
    }

    [Fact]
    public void A_node_that_gets_its_secret_while_others_need_not_know_it_goes_on_with_them()
    {
        using var here = new PeerEnd(secret: Parse("a?"));
        var there = new PeerEnd();
        PeerHandle peer = here.Open(there.Address);
        foreach (string next in new[] { "a?", "a", "" })
        {
            Eventually.True(() => here.Send(peer, TransportLane.Entries, [1]) && !there.Received.IsEmpty, $"a frame passes before it knows '{next}'");
            there.Dispose();
            there = new PeerEnd(there.Listener.EndPoints[0].Port, secret: Parse(next));
        }

        Eventually.True(() => here.Send(peer, TransportLane.Entries, [1]) && !there.Received.IsEmpty, "a frame passes when it has lost it");
        there.Dispose();
    }

    [Fact]
    public void An_older_node_that_takes_no_proof_is_spoken_to_without_while_it_need_not_know_the_secret()
    {
        using var older = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        older.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        older.Listen();
        using var here = new PeerEnd(secret: Parse("a?"));
        PeerHandle peer = here.Open(older.LocalEndPoint!.ToString()!);
        List<Socket> plain = [];
        while (plain.Count < 3)
        {
            Socket accepted = older.Accept();
            accepted.ReceiveTimeout = (int)Eventually.Patience.TotalMilliseconds;
            if (accepted.ReceiveExactly(7)[^1] == 1)
            {
                plain.Add(accepted);
            }
            else
            {
                accepted.Dispose();
            }
        }

        here.WaitUntilUp(peer);
        plain.ForEach(connection => connection.Dispose());
    }

    [Fact]
    public void Who_never_proves_anything_is_left_and_tried_again()
    {
        using var silent = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        silent.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        silent.Listen();
        using var here = new PeerEnd(secret: Parse("a"));
        PeerHandle peer = here.Open(silent.LocalEndPoint!.ToString()!);
        for (int i = 0; i < 6; i++)
        {
            using Socket accepted = silent.Accept();
            accepted.ReceiveTimeout = (int)Eventually.Patience.TotalMilliseconds;
            accepted.ReceiveExactly(7 + ClusterSecret.RandomBytes);
            accepted.ExpectEnd();
        }

        Assert.False(here.Send(peer, TransportLane.Liveness, [1]));
        Assert.All(here.Lanes, lane => Assert.Equal(0, lane.Ups));
    }

    private static ClusterSecret? Parse(string text)
    {
        string[] known = text.TrimEnd('?').Split(',');
        return text.Length == 0 ? null : new ClusterSecret(known[0], known.ElementAtOrDefault(1)) { IsOptional = text.EndsWith('?') };
    }
}
