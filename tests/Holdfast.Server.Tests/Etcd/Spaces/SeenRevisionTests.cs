using Grpc.Core;
using Holdfast.Api;

namespace Holdfast.Etcd.Tests.Spaces;

public sealed class SeenRevisionTests
{
    [Theory]
    [InlineData(7, true, "replica")]
    [InlineData(6, true, "leader")]
    [InlineData(6, false, "replica")]
    public async Task A_reachable_leader_reads_for_a_replica_that_is_behind(long replicaRevision, bool hasLeader, string expected)
    {
        var seen = new SeenRevision();
        seen.Raise(7);
        seen.Raise(5);

        SpaceReply<string> reply = await seen.ReadAsync(
            () => ReplyAsync(replicaRevision, "replica"), () => hasLeader ? ReplyAsync(8, "leader") : throw EtcdErrors.NoLeader);

        Assert.Equal(expected, reply.Result);
    }

    [Fact]
    public async Task A_reachable_leader_reads_a_revision_that_the_replica_does_not_have_yet()
    {
        var seen = new SeenRevision();
        RpcException future = EtcdErrors.Of(SpaceError.FutureRevision);

        Assert.Equal("leader", (await seen.ReadAsync(() => throw future, () => ReplyAsync(8, "leader"))).Result);
        Assert.Same(future, await Assert.ThrowsAsync<RpcException>(
            async () => await seen.ReadAsync<string>(() => throw future, () => throw EtcdErrors.NoLeader)));
    }

    private static ValueTask<SpaceReply<string>> ReplyAsync(long revision, string source) =>
        ValueTask.FromResult(new SpaceReply<string>(new SpaceHeader(revision, 0, 0), source));
}
