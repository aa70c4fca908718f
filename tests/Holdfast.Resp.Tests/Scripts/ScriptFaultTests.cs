using System.Buffers;
using Holdfast.Api;
using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Scripts;

public sealed class ScriptFaultTests
{
    [Fact]
    public void A_script_that_meets_a_fault_of_the_node_changes_nothing_and_the_next_one_runs()
    {
        var node = new FakeNode();
        using FakeConnection client = node.Connect();
        node.Gate.ChangeProgram = program => new Faulty(program);
        string reply = client.Call("EVAL", "redis.call('set','a',1) redis.pcall('set','b',2) return 1", "0");
        Assert.StartsWith("-ERR the script failed because of an internal error, and none of its changes were applied: InvalidOperationException: b is broken", reply, StringComparison.Ordinal);

        client.Call("EVAL", "return redis.call('set','b',2)", "0");
        Assert.Equal(2, node.Server.Incidents.InternalErrors);

        node.Gate.ChangeProgram = null;
        Assert.Equal("*2\r\n$-1\r\n$-1\r\n", client.Call("MGET", "a", "b"));
        Assert.Equal("+OK\r\n", client.Call("EVAL", "return redis.call('set','b',2)", "0"));
    }

    private sealed class Faulty(IKeyProgram program) : IKeyProgram
    {
        public void Run(IKeyCopies copies) => program.Run(new Copies(copies));
    }

    private sealed class Copies(IKeyCopies copies) : IKeyCopies
    {
        public bool LacksKey => copies.LacksKey;

        public bool IsGivenUp => copies.IsGivenUp;

        public long Cost => copies.Cost;

        public long MemoryBytes => copies.MemoryBytes;

        public ulong Version => copies.Version;

        public void GiveUp() => copies.GiveUp();

        public void CarryOut(ReadOnlySpan<byte> requests, IBufferWriter<byte> replies)
        {
            Assert.Equal(OperationStatus.Done, Request.TryRead(requests, out Request request, out _));
            if (request.Key.SequenceEqual("b"u8))
            {
                throw new InvalidOperationException("b is broken");
            }

            copies.CarryOut(requests, replies);
        }
    }
}
