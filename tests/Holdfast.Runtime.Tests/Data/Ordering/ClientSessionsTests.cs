using Holdfast.Api;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Data.Ordering;

public sealed class ClientSessionsTests
{
    [Fact]
    public void Other_threads_can_open_sessions_because_the_engine_knows_none_before_its_first_request()
    {
        using var scene = ResizeScene.Formed(nodes: 1, partitions: 1);
        scene.Write(100);
        IEngine engine = scene.Cluster.Nodes.Single().Engine;
        var sink = new WatchedSink();

        Parallel.For(0, 1_000, _ => engine.Open(sink));
        sink.WasUsed = false;
        scene.Resize(2);

        Assert.False(sink.WasUsed);
        scene.CheckEven(2);
    }

    private sealed class WatchedSink : IReplySink
    {
        public bool WasUsed { get; set; }

        public bool IsPipelined => WasUsed = true;

        public void OnReplies(ReadOnlySpan<byte> replies) => WasUsed = true;
    }
}
