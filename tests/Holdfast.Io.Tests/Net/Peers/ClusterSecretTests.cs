using Holdfast.Net.Peers;
using Holdfast.Primitives;

namespace Holdfast.Net.Tests.Peers;

public sealed class ClusterSecretTests
{
    private static readonly byte[] Connecting = [.. Enumerable.Range(0, ClusterSecret.RandomBytes).Select(i => (byte)i)];
    private static readonly byte[] Accepting = [.. Connecting.Reverse()];

    [Fact]
    public void The_bytes_of_both_proofs_are_frozen()
    {
        var secret = new ClusterSecret("hf_cluster_one", "hf_cluster_two");
        byte[] answer = secret.Answer(TransportLane.Entries, Connecting, Accepting);
        Assert.Equal(
            "011f1e1d1c1b1a191817161514131211100f0e0d0c0b0a09080706050403020100"
            + "8eced30c6fe8b91f6886fb7936e687dd4760e65046d1abb393f5f6b925438286"
            + "fd593b18cf74295eafc189f44e7e289edeff3711d9f7d2d20d34b503d61b2eb2",
            Convert.ToHexStringLower(answer));
        Assert.Equal("717cf2b4c45aaafbd3f0d0a5b94028d8a54c9119c20d19db1917e15e09a346e9", Convert.ToHexStringLower(secret.Prove(TransportLane.Entries, Connecting, answer)!));
    }

    [Theory]
    [InlineData("a", null, "a", null, true)]
    [InlineData("a", null, "b", null, false)]
    [InlineData("b", "a", "a", null, true)]
    [InlineData("a", null, "b", "a", true)]
    [InlineData("b", "a", "a", "b", true)]
    [InlineData("b", "a", "c", "d", false)]
    public void Two_nodes_trust_each_other_when_they_have_a_secret_in_common(string first, string? second, string otherFirst, string? otherSecond, bool trust)
    {
        var connecting = new ClusterSecret(first, second);
        var accepting = new ClusterSecret(otherFirst, otherSecond);
        byte[]? proof = connecting.Prove(TransportLane.Bulk, Connecting, accepting.Answer(TransportLane.Bulk, Connecting, Accepting));
        Assert.Equal(trust, proof is not null);
        Assert.Equal(trust, accepting.IsProven(TransportLane.Bulk, Connecting, Accepting, proof ?? new byte[ClusterSecret.ProofBytes]));
    }

    [Fact]
    public void A_proof_holds_for_one_side_of_one_connection_alone()
    {
        var secret = new ClusterSecret("a");
        byte[] answer = secret.Answer(TransportLane.Liveness, Connecting, Accepting);
        byte[] proof = secret.Prove(TransportLane.Liveness, Connecting, answer)!;
        Assert.True(secret.IsProven(TransportLane.Liveness, Connecting, Accepting, proof));

        Assert.False(secret.IsProven(TransportLane.Entries, Connecting, Accepting, proof));
        Assert.False(secret.IsProven(TransportLane.Liveness, Accepting, Accepting, proof));
        Assert.False(secret.IsProven(TransportLane.Liveness, Connecting, Connecting, proof));
        Assert.False(secret.IsProven(TransportLane.Liveness, Connecting, Accepting, answer.AsSpan()[^ClusterSecret.ProofBytes..]));
        Assert.Null(secret.Prove(TransportLane.Liveness, Accepting, answer));
        Assert.Null(secret.Prove(TransportLane.Liveness, Connecting, [1, .. Accepting, .. proof, .. proof]));
    }
}
