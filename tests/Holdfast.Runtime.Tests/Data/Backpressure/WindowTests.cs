using Holdfast.Runtime.Tests.Fakes;
using static Holdfast.Runtime.Tests.Fakes.Requests;

namespace Holdfast.Runtime.Tests.Data.Backpressure;

public sealed class WindowTests : IDisposable
{
    private const int Writes = 20;
    private const int ValueBytes = 300_000;

    private readonly TestCluster _cluster = TestCluster.Formed(nodes: 3, partitions: 1, segmentBytes: 16 << 20);

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public void Writes_that_wait_for_slow_disks_keep_the_window_full()
    {
        TestProxy proxy = _cluster.StartProxy("proxy:1", join: 0);
        _cluster.Until(() => proxy.WaitingFor is null);
        var sink = new RecordingSink();
        proxy.Engine.Open(sink).Submit(Put(1, "first", "value"));
        _cluster.Until(() => sink.Replies.Count == 1);
        SetDisks(hang: true);
        _cluster.Network.Sent.Clear();

        for (ulong id = 2; id < 2 + Writes; id++)
        {
            proxy.Engine.Open(sink).Submit(Put(id, $"key{id}", new string('v', ValueBytes)));
        }

        _cluster.Steps(300);

        // Four values fill the window. Each goes to the leader, and from there to two followers.
        Assert.Equal(4 * 3, _cluster.Network.Sent.Sum(static frame => frame.Length) / ValueBytes);
        SetDisks(hang: false);
        _cluster.Until(() => sink.Replies.Count == 1 + Writes);
        Assert.All(sink.Replies, static reply => Assert.True(reply.IsDone, reply.Payload));
    }

    private void SetDisks(bool hang)
    {
        foreach (TestNode node in _cluster.Nodes)
        {
            node.DiskHangs = hang;
        }
    }
}
