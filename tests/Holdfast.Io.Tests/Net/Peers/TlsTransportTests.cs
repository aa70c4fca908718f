using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Holdfast.Net.Loop;
using Holdfast.Net.Peers;
using Holdfast.Net.Tests.Support;
using Holdfast.Net.Tests.Tls;
using Holdfast.Net.Tls;
using Holdfast.Primitives;

namespace Holdfast.Net.Tests.Peers;

/// <summary>Which nodes speak to each other over TLS, and by what they know each other.</summary>
public sealed class TlsTransportTests : IDisposable
{
    private static readonly ClusterSecret Secret = new("a");

    private readonly TlsPorts _tls = new();

    [Theory]
    [InlineData(TlsMode.Off, TlsMode.Allow)]
    [InlineData(TlsMode.Allow, TlsMode.Off)]
    [InlineData(TlsMode.Allow, TlsMode.Allow)]
    [InlineData(TlsMode.Allow, TlsMode.Require)]
    [InlineData(TlsMode.Require, TlsMode.Allow)]
    [InlineData(TlsMode.Require, TlsMode.Require)]
    public void Frames_pass_between_neighbouring_modes(TlsMode here, TlsMode there)
    {
        foreach (ClusterSecret? secret in new[] { null, Secret })
        {
            using var receiver = new PeerEnd(secret: secret, tls: Settings(there));
            using var sender = new PeerEnd(secret: secret, tls: Settings(here));
            PeerHandle peer = sender.Open(receiver.Address);
            Eventually.True(() => sender.Send(peer, TransportLane.Requests, [1, 2, 3]) && !receiver.Received.IsEmpty, "a frame passes");
            sender.WaitUntilUp(peer);
            Assert.Empty(sender.Strangers);
        }
    }

    [Theory]
    [InlineData(TlsMode.Off, TlsMode.Require)]
    [InlineData(TlsMode.Require, TlsMode.Off)]
    public void Where_one_speaks_tls_alone_and_the_other_none_both_learn_why(TlsMode here, TlsMode there)
    {
        using var receiver = new PeerEnd(secret: Secret, tls: Settings(there));
        using var sender = new PeerEnd(secret: Secret, tls: Settings(here));
        PeerHandle peer = sender.Open(receiver.Address);
        Eventually.True(() => sender.Reasons.Count >= 3 && !receiver.Test.Observer.Refusals.IsEmpty, "both are told");
        Assert.All(sender.Reasons, reason => Assert.Equal(RefusalReason.TlsRequired, reason));
        Assert.False(sender.Send(peer, TransportLane.Requests, [1]));
        Assert.Empty(receiver.Received);
    }

    [Fact]
    public void Nodes_go_on_while_one_by_one_begins_to_speak_tls_and_then_nothing_else()
    {
        using var here = new PeerEnd(secret: Secret, tls: Settings(TlsMode.Allow));
        var there = new PeerEnd(secret: Secret);
        PeerHandle peer = here.Open(there.Address);
        foreach (TlsMode next in (TlsMode[])[TlsMode.Allow, TlsMode.Require, TlsMode.Allow, TlsMode.Off])
        {
            Eventually.True(() => here.Send(peer, TransportLane.Entries, [1]) && !there.Received.IsEmpty, $"a frame passes before {next}");
            there.Dispose();
            there = new PeerEnd(there.Listener.EndPoints[0].Port, secret: Secret, tls: Settings(next));
        }

        Eventually.True(() => here.Send(peer, TransportLane.Entries, [1]) && !there.Received.IsEmpty, "a frame passes in clear text again");
        there.Dispose();
    }

    [Fact]
    public async Task Who_stands_between_two_nodes_cannot_pass_their_proofs_on()
    {
        using var receiver = new PeerEnd(secret: Secret, tls: Settings(TlsMode.Require));
        using var sender = new PeerEnd(secret: Secret, tls: Settings(TlsMode.Require), connectTimeoutMicros: 60_000_000);
        using var middle = new TcpListener(IPAddress.Loopback, 0);
        middle.Start();
        sender.Open(middle.LocalEndpoint.ToString()!);
        using Socket taken = await middle.AcceptSocketAsync().WaitAsync(Eventually.Patience);
        await using var towardsSender = new SslStream(new NetworkStream(taken));
        using X509Certificate2 own = _tls.Authority.Issue("node");
        await towardsSender.AuthenticateAsServerAsync(own).WaitAsync(Eventually.Patience);
        await using SslStream towardsReceiver = await _tls.ConnectAsync(receiver.Listener);

        byte[] hello = await towardsSender.ReceiveExactlyAsync(7 + ClusterSecret.RandomBytes);
        Assert.Equal(3, hello[6]);
        await towardsReceiver.WriteAsync(hello);
        await towardsSender.WriteAsync(await towardsReceiver.ReceiveExactlyAsync(ClusterSecret.AnswerBytes));
        byte[] none = await towardsSender.ReceiveExactlyAsync(ClusterSecret.ProofBytes);
        Assert.All(none, value => Assert.Equal(0, value));
        Eventually.True(() => sender.Reasons.Contains(RefusalReason.SecretUnknown), "the sender says that it met a stranger");
    }

    [Fact]
    public async Task A_proof_that_was_given_in_clear_text_is_worth_nothing_over_tls()
    {
        using var receiver = new PeerEnd(secret: Secret, tls: Settings(TlsMode.Require));
        await using SslStream client = await _tls.ConnectAsync(receiver.Listener);
        await client.WriteAsync((byte[])[.. "HFP1P\x00\x02"u8, .. new byte[ClusterSecret.RandomBytes]]);
        Assert.Empty(await client.ReceiveToEndAsync());
        Assert.Equal([RefusalReason.MalformedFrame], receiver.Test.Observer.Refusals);
    }

    [Theory]
    [InlineData("node", "node", true)]
    [InlineData("localhost", "other", true)]
    [InlineData("node", "other", false)]
    [InlineData("other", "node", false)]
    public void Where_nodes_are_known_by_certificates_their_name_decides(string expected, string shown, bool passes)
    {
        using var receiver = new PeerEnd(tls: Known("node", expected));
        using var sender = new PeerEnd(tls: Known(shown, expected));
        PeerHandle peer = sender.Open(receiver.Address);
        if (passes)
        {
            Eventually.True(() => sender.Send(peer, TransportLane.Requests, [1, 2, 3]) && !receiver.Received.IsEmpty, "a frame passes");
        }
        else
        {
            Eventually.True(() => sender.Reasons.Count >= 3, "the sender is told");
            Assert.All(sender.Reasons, reason => Assert.Equal(RefusalReason.PeerCertificateUnknown, reason));
            Assert.Empty(receiver.Received);
        }
    }

    public void Dispose() => _tls.Dispose();

    private TlsSettings? Settings(TlsMode mode) => mode == TlsMode.Off ? null : _tls.Settings(mode);

    private TlsSettings Known(string shown, string expected) =>
        new(TlsMode.Require, new TlsIdentity(_tls.Authority.Issue(shown), [], [_tls.Authority.Certificate])) { PeerCertificate = expected };
}
