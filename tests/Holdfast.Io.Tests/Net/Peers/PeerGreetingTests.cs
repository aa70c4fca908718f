using System.Net.Sockets;
using Holdfast.Net.Listening;
using Holdfast.Net.Loop;
using Holdfast.Net.Peers;
using Holdfast.Net.Tests.Support;
using Holdfast.Primitives;

namespace Holdfast.Net.Tests.Peers;

/// <summary>What a node hears of whom, by the secrets that both know.</summary>
public sealed class PeerGreetingTests
{
    private static readonly ClusterSecret Secret = new("a");
    private static readonly byte[] Random = [.. Enumerable.Repeat((byte)7, ClusterSecret.RandomBytes)];

    private static byte[] Hello => [.. "HFP1P\x00\x02"u8, .. Random];

    private static byte[] Frame => [1, 0, 0, 0, (byte)'x'];

    [Fact]
    public void Who_proves_the_secret_is_heard_also_when_its_bytes_come_one_by_one()
    {
        using var node = new PeerEnd(secret: Secret);
        using Socket client = TestClient.Connect(node.Listener);
        SendEach(client, Hello);
        byte[] answer = client.ReceiveExactly(ClusterSecret.AnswerBytes);
        SendEach(client, [.. Secret.Prove(TransportLane.Liveness, Random, answer)!, .. Frame]);
        Eventually.True(() => node.Received.Count == 1, "the frame arrives");
    }

    [Fact]
    public void Who_proves_another_secret_is_refused_and_not_heard()
    {
        using var node = new PeerEnd(secret: Secret);
        using Socket client = TestClient.Connect(node.Listener);
        client.Send(Hello);
        byte[] answer = client.ReceiveExactly(ClusterSecret.AnswerBytes);
        var other = new ClusterSecret("b");
        byte[] asIfKnown = other.Answer(TransportLane.Liveness, Random, answer.AsSpan(1, ClusterSecret.RandomBytes));
        client.Send([.. other.Prove(TransportLane.Liveness, Random, asIfKnown)!, .. Frame]);
        client.ExpectEnd();
        Assert.Equal([RefusalReason.SecretUnknown], node.Test.Observer.Refusals);
        Assert.Empty(node.Received);
    }

    [Fact]
    public void Who_proves_nothing_is_told_so_and_not_heard()
    {
        using var node = new PeerEnd(secret: Secret);
        using Socket client = TestClient.Connect(node.Listener);
        client.Send([.. "HFP1P\x00\x01"u8, .. Frame]);
        Assert.Equal([ClusterSecret.Unknown], client.ReceiveToEnd());
        Assert.Equal([RefusalReason.SecretUnknown], node.Test.Observer.Refusals);
        Assert.Empty(node.Received);
    }

    [Fact]
    public void Who_has_a_secret_is_told_by_a_node_that_has_none()
    {
        using var node = new PeerEnd();
        using Socket client = TestClient.Connect(node.Listener);
        client.Send(Hello);
        Assert.Equal([ClusterSecret.Unknown], client.ReceiveToEnd());
        Assert.Equal([RefusalReason.SecretNotSet], node.Test.Observer.Refusals);
    }

    [Theory]
    [InlineData(3)]
    [InlineData(20)]
    [InlineData(39)]
    [InlineData(45)]
    public void Who_leaves_in_the_middle_is_forgotten(int sent)
    {
        using var node = new PeerEnd(secret: Secret);
        using (Socket client = TestClient.Connect(node.Listener))
        {
            client.Send([.. new byte[][] { Hello, new byte[ClusterSecret.ProofBytes] }.SelectMany(bytes => bytes).Take(sent)]);
        }

        Eventually.True(() => node.Listener.Connections == 0, "the connection ends");
        Assert.Empty(node.Received);
    }

    [Theory]
    [InlineData(5)]
    [InlineData(20)]
    [InlineData(39)]
    public void Who_says_nothing_more_is_left(int sent)
    {
        using var test = new TestLoop();
        using var receiver = new PeerEnd();
        using PortListener listener = test.Listen(new PeerConnectionHandler(receiver, Secret) { GreetingMicros = 50_000 });
        using Socket client = TestClient.Connect(listener);
        client.Send(Hello.AsSpan(0, sent));
        Eventually.True(() => test.Observer.Refusals.SequenceEqual([RefusalReason.Silent]), "the node gives up");
        Eventually.True(() => listener.Connections == 0, "the connection ends");
    }

    private static void SendEach(Socket client, byte[] bytes)
    {
        foreach (byte one in bytes)
        {
            client.Send([one]);
        }
    }
}
