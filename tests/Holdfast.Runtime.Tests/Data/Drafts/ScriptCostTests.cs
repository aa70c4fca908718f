using System.Buffers;
using System.Text;
using Holdfast.Api;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Data.Drafts;

/// <summary>What each further script of a round costs on the draft and in the commit.</summary>
public sealed class ScriptCostTests : IDisposable
{
    private const int Scripts = 200;

    private readonly TestCluster _cluster = TestCluster.Formed(nodes: 1, partitions: 1);

    public void Dispose() => _cluster.Dispose();

    [Theory]
    [InlineData(1, 600)]
    [InlineData(Scripts, 1_100)]
    public void A_script_allocates_little_more_than_its_part_of_the_commit(int keyCount, int maxBytes)
    {
        byte[][] keys = [.. Enumerable.Range(0, Scripts).Select(i => Encoding.UTF8.GetBytes($"key:{i % keyCount}"))];

        // The first round creates the keys, and the buffers that the engine keeps.
        _ = AllocatedPerScript(keys);

        Assert.InRange(AllocatedPerScript(keys), 0, maxBytes);
    }

    private long AllocatedPerScript(byte[][] keys)
    {
        var last = new Increment(keys[^1], next: null);
        Increment first = keys[..^1].Aggregate(last, static (next, key) => new Increment(key, next));
        var sink = new RecordingSink();

        Assert.True(_cluster[0].Engine.Open(sink).TryRun(1, first, keys, timeoutMs: 0));
        _cluster.Until(() => sink.Replies.Count == 1);

        Assert.True(sink.Replies[0].IsDone, sink.Replies[0].Payload);
        Assert.NotEqual(0, last.AllocatedBytes);
        return (last.AllocatedBytes - first.AllocatedBytes) / (keys.Length - 1);
    }

    /// <summary>Allocates nothing while it runs.</summary>
    private sealed class Increment(byte[] key, Increment? next) : IKeyProgram
    {
        private readonly byte[] _request = Fakes.Requests.Encode(new Request { Operation = Operation.Increment, Key = key, Argument = 1 });
        private readonly ArrayBufferWriter<byte> _reply = new(256);

        /// <summary>What the thread had allocated when the script started.</summary>
        public long AllocatedBytes { get; private set; }

        public IKeyProgram? Following => next;

        public void Run(IKeyCopies copies)
        {
            AllocatedBytes = GC.GetAllocatedBytesForCurrentThread();
            copies.CarryOut(_request, _reply);
        }
    }
}
