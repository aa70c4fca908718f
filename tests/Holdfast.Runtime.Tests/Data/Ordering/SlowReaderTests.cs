using System.Text;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Placement;
using Holdfast.Primitives;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Data.Ordering;

/// <summary>A client that doesn't read its replies while its keys move gets no error, and its requests keep their order.</summary>
public sealed class SlowReaderTests
{
    private const int ValueBytes = 300_000;

    private static readonly string[] Keys = [.. Enumerable.Range(0, 12).Select(static i => $"{{{i * 7919}}}k")];

    [Theory]
    [InlineData(RequestOrder.Strict, 1, false, 1, 3)]
    [InlineData(RequestOrder.Strict, 1, true, 1, 3)]
    [InlineData(RequestOrder.Strict, 2, false, 3, 1)]
    [InlineData(RequestOrder.Partition, 2, true, 3, 1)]
    [InlineData(RequestOrder.SharedKeys, 1, false, 1, 3)]
    [InlineData(RequestOrder.SharedKeys, 2, false, 4, 1)]
    [InlineData(RequestOrder.SharedKeys, 2, true, 2, 3)]
    public void Its_reads_are_served_by_the_new_owner(RequestOrder order, int engines, bool lacksMemory, int before, int after)
    {
        var budget = new BufferBudget(128 << 20);
        using var scene = ResizeScene.Formed(nodes: 1, before, options => options with { Engines = engines, Budget = budget });
        scene.Write(Keys.Select(static key => (key, ValueOf(key))));
        using var others = new Reservation(budget.Replies);
        if (lacksMemory)
        {
            others.Claim(budget.Replies.LimitBytes + 1, null);
        }

        using var client = new Client(budget, order) { HasRoom = lacksMemory };
        using IRequestSession session = scene.Cluster[0].Engine.Open(client);

        // More than the window between two engines.
        string[] read = [.. Enumerable.Repeat(Keys, 2).SelectMany(static keys => keys)];
        session.Submit([.. read.SelectMany(static (key, i) => Get((ulong)i, key, isBatch: i % 5 == 0))]);
        scene.Cluster.Steps(10);
        SlotLayout first = scene.Layout;
        Slot[] slots = [.. Keys.Select(static key => SlotHash.Of(Encoding.UTF8.GetBytes(key)))];
        scene.Begin(after);
        scene.Cluster.Until(() => slots.Count(slot => scene.Layout.PartitionOf(slot) != first.PartitionOf(slot)) >= 3
            && slots.Any(scene.Layout.IsMoving));
        Assert.InRange(client.Replies.Count, 0, read.Length - 1);
        session.Submit([.. Keys.SelectMany((key, i) => Fakes.Requests.Put((ulong)(read.Length + i), key, "later", 30_000))]);
        scene.AwaitEnd();

        others.Dispose();
        client.HasRoom = true;
        session.Submit([]);
        scene.Cluster.Until(() => client.Replies.Count == read.Length + Keys.Length);

        Assert.All(client.Replies, static reply => Assert.True(reply.IsDone, reply.Payload));
        Assert.All(read.Index(), key => Assert.EndsWith(ValueOf(key.Item), client.PayloadOf(key.Index), StringComparison.Ordinal));
    }

    [Fact]
    public void A_command_that_has_waited_longer_than_its_timeout_for_the_client_still_waits_for_a_move()
    {
        var budget = new BufferBudget(128 << 20);
        using var scene = ResizeScene.Formed(nodes: 1, partitions: 2, options => options with { Budget = budget, MaxMoveSlots = 8192 });
        using var client = new Client(budget, RequestOrder.Strict);
        using IRequestSession session = scene.Cluster[0].Engine.Open(client);
        session.Submit([.. Keys.SelectMany(static (key, i) => Fakes.Requests.Get((ulong)i, key))]);
        scene.Cluster.Steps((int)Limits.DefaultTimeoutMs + 1_000);

        scene.Begin(1);
        scene.Cluster.Until(() => scene.Layout.Move is not null);
        client.HasRoom = true;
        session.Submit([]);
        scene.Cluster.Until(() => client.Replies.Count == Keys.Length);

        Assert.All(client.Replies, static reply => Assert.True(reply.IsDone, reply.Payload));
    }

    private static string ValueOf(string key) => key.PadRight(ValueBytes, '.');

    private static byte[] Get(ulong id, string key, bool isBatch)
    {
        if (!isBatch)
        {
            return Fakes.Requests.Get(id, key, timeoutMs: 30_000);
        }

        byte[] name = Encoding.UTF8.GetBytes(key);
        var batch = new BatchBuilder();
        batch.Add(new Request { Operation = Operation.Get, Key = name });
        return Fakes.Requests.Encode(batch.ToRequest(name) with { Id = id, TimeoutMs = 30_000 });
    }

    private sealed class Client(BufferBudget budget, RequestOrder order) : IReplySink, IBudgetedSink, IDisposable
    {
        private readonly RecordingSink _sink = new();

        public Reservation ReplyMemory { get; } = new(budget.Replies);

        public bool HasRoom { get; set; }

        public bool IsPipelined => true;

        public RequestOrder Order => order;

        public List<KeptReply> Replies => _sink.Replies;

        public string PayloadOf(int id) => _sink.Find((ulong)id)!.Payload;

        public void OnReplies(ReadOnlySpan<byte> replies) => _sink.OnReplies(replies);

        public void Dispose() => ReplyMemory.Dispose();
    }
}
