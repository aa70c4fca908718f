using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Session;

public sealed class EngineMoveTests
{
    [Fact]
    public void Each_blocking_command_moves_once_when_two_engines_name_each_other()
    {
        FakeNode node = new(routes: new FixedEngine(1));
        node.Server.AddEngine(node.Gate, new FixedEngine(0), memory: null);
        using FakeConnection client = node.Connect();
        client.Call("RPUSH", "queue", "a", "b");

        foreach ((int engine, string element) in new[] { (1, "a"), (0, "b") })
        {
            Assert.Equal("", client.Call("BLPOP", "queue", "0"));
            Assert.Equal(engine, client.Session.NextEngine);
            client.Session.Leave();
            client.Session.Arrive();
            Assert.Equal(FakeConnection.Encode("queue", element), client.Send(""));
        }
    }

    private sealed class FixedEngine(int engine) : IRouteMap
    {
        public NodeId Self => default;

        public int SlotOf(ReadOnlySpan<byte> key) => 0;

        public PartitionId PartitionOf(int slot) => default;

        public int EngineOf(PartitionId partition) => engine;

        public NodeId? LeaderOf(PartitionId partition) => Self;

        public bool HasLedLately(PartitionId partition) => true;

        public bool HasReplica(PartitionId partition) => true;
    }
}
