using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Tests.Fakes;
using static Holdfast.Runtime.Tests.Fakes.SpreadScene;

namespace Holdfast.Runtime.Tests.Data.Ordering;

/// <summary>Packs that begin with the checks of a WATCH, or read idle times, on real partitions.</summary>
public sealed class PackedChecksAndUsesTests : IDisposable
{
    private const int Pairs = 10;

    private readonly SpreadScene _scene = new();
    private readonly string _one = KeyIn(7);
    private readonly string _two = KeyIn(11);

    public void Dispose() => _scene.Dispose();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Of_pipelines_that_check_the_same_key_one_transaction_commits_and_all_other_requests_do(bool hasMove)
    {
        long before = _scene.Entries;

        RecordingSink[] sinks = [.. Enumerable.Range(0, 6).Select(client => Submit((uint)client % 3, Pipeline(client, hasMove)))];

        _scene.Cluster.Until(() => sinks.All(static sink => sink.Replies.Count == 2 + (2 * Pairs)));
        _scene.Settle();
        Assert.Equal(
            [FaultCode.None, .. Enumerable.Repeat(FaultCode.ConditionFailed, 5)], sinks.Select(static sink => sink.Find(1)!.Fault).Order());
        Assert.All(sinks.SelectMany(static sink => sink.Replies.Skip(1)), static reply => Assert.True(reply.IsDone));
        Assert.Equal(
            Enumerable.Range(1, 6 * Pairs).SelectMany(static n => new long[] { n, n }),
            sinks.SelectMany(static sink => sink.Replies.Where(static reply => reply.Id >= 10)).Select(static one => one.Number).Order());
        Assert.InRange(_scene.Entries - before, 1, 6 * 2 * Pairs);
    }

    [Fact]
    public void A_pack_reads_idle_times_and_does_not_reset_them()
    {
        _scene.Client.Put(_one, "v", node: 0);
        _scene.Client.Put(_two, "v", node: 0);
        long start = _scene.Cluster.NowMs;
        _scene.Cluster.Until(() => _scene.Cluster.NowMs > start + 3_000);
        byte[] pipeline =
        [
            .. Measure(1, _one, UseMeasure.None), .. Measure(2, _one, UseMeasure.IdleTime), .. Measure(3, _two, UseMeasure.IdleTime),
            .. Measure(4, _two, UseMeasure.Frequency), .. Measure(5, "absent", UseMeasure.IdleTime), .. Measure(6, _two, UseMeasure.None),
        ];

        for (uint node = 0; node < 3; node++)
        {
            RecordingSink sink = Submit(node, pipeline);

            _scene.Cluster.Until(() => sink.Replies.Count == 6);
            Assert.Equal(6, sink.MostAtOnce);
            Assert.All(sink.Replies[1..3], static reply => Assert.True(reply is { Payload: "told", Number: >= 2 and <= 4 }, $"{reply}"));
            Assert.Equal(("not kept", ReplyFlags.None), (sink.Find(4)!.Payload, sink.Find(5)!.Flags));
            Assert.Equal((1, 1), (sink.Find(1)!.Number, sink.Find(6)!.Number));
        }
    }

    [Fact]
    public void A_pack_with_idle_times_counts_its_other_reads_as_uses()
    {
        _scene.Client.Put(_one, "v", node: 0);
        _scene.Client.Put(_two, "v", node: 0);
        long start = _scene.Cluster.NowMs;
        _scene.Cluster.Until(() => _scene.Cluster.NowMs > start + 3_000);
        byte[] deadline = Fakes.Requests.Encode(new Request { Id = 1, Operation = Operation.Deadline, Key = Encoding.UTF8.GetBytes(_one) });

        RecordingSink sink = Submit(
            node: 0,
            [
                .. deadline, .. Measure(2, _one, UseMeasure.IdleTime), .. Fakes.Requests.Get(3, _two),
                .. Measure(4, _two, UseMeasure.IdleTime), .. Measure(5, _one, UseMeasure.IdleTime),
            ]);

        _scene.Cluster.Until(() => sink.Replies.Count == 5);
        Assert.Equal(3, sink.MostAtOnce);
        Assert.All([sink.Find(2)!, sink.Find(5)!], static reply => Assert.True(reply is { Payload: "told", Number: >= 2 }, $"{reply}"));
        Assert.Equal("v", sink.Find(3)!.Payload);
        Assert.True(sink.Find(4) is { Payload: "told", Number: <= 1 });
    }

    [Fact]
    public void Idle_times_are_read_separately_while_their_keys_keep_changing()
    {
        List<RecordingSink> sinks = [];
        for (ulong i = 0; i < 100; i++)
        {
            _scene.Cluster[0].Engine.Open(new RecordingSink())
                .Submit([.. Fakes.Requests.Put(1, _one, $"{i}"), .. Fakes.Requests.Put(2, _two, $"{i}")]);
            if (i is >= 20 and < 30)
            {
                sinks.Add(Submit((uint)i % 3, [.. Measure(1, _one, UseMeasure.IdleTime), .. Measure(2, _two, UseMeasure.IdleTime)]));
            }

            _scene.Cluster.Step();
        }

        _scene.Cluster.Until(() => sinks.All(static sink => sink.Replies.Count == 2));
        Assert.All(sinks.SelectMany(static sink => sink.Replies), static reply => Assert.Equal("told", reply.Payload));
        Assert.Contains(sinks, static sink => sink.MostAtOnce == 1);
    }

    private static byte[] Measure(ulong id, string key, UseMeasure use) => Fakes.Requests.Encode(
        new Request { Id = id, Operation = Operation.Measure, Key = Encoding.UTF8.GetBytes(key), Argument = (long)use });

    private static byte[] Batch(ulong id, params string[] commands)
    {
        var batch = new BatchBuilder();
        Array.ForEach(commands, command => batch.Add(CommandClient.Parse(command.Split(' '))));
        Request request = batch.ToRequest(Encoding.UTF8.GetBytes(commands[0].Split(' ')[1]), sequential: true) with { Id = id };
        request.Flags |= RequestFlags.WithoutRevisions;
        return Fakes.Requests.Encode(request);
    }

    private byte[] Pipeline(int client, bool hasMove)
    {
        string locked = KeyIn(3);
        string write = hasMove ? $"LMove {{{_one}}}{client} {{{_two}}}{client} LEFT LEFT" : $"Put {KeyIn(5)} v";
        return
        [
            .. Batch(1, $"Absent {locked}", $"Put {locked} {client}", write),
            .. Enumerable.Range(10, 2 * Pairs).SelectMany(id => Fakes.Requests.Encode(new Request
            {
                Id = (ulong)id, Operation = Operation.Increment, Key = Encoding.UTF8.GetBytes(id % 2 == 0 ? _one : _two), Argument = 1,
            })),
            .. Batch(2, write),
        ];
    }

    private RecordingSink Submit(uint node, byte[] requests)
    {
        var sink = new RecordingSink { IsPipelined = true, Order = RequestOrder.Strict };
        _scene.Cluster[node].Engine.Open(sink).Submit(requests);
        return sink;
    }
}
