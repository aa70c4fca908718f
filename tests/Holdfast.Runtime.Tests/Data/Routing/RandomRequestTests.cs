using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Tests.Fakes;
using Holdfast.TestKit;

namespace Holdfast.Runtime.Tests.Data.Routing;

/// <summary>Any client can speak the native protocol, and an exception in the engine stops the node. So no request may cause one.</summary>
public sealed class RandomRequestTests
{
    private const int Partitions = 2;

    private static readonly Operation[] Operations = Enum.GetValues<Operation>();
    private static readonly Function[] Functions = Enum.GetValues<Function>();
    private static readonly RequestFlags[] Flags = Enum.GetValues<RequestFlags>();
    private static readonly string[] Keys = ["a", "b", "c", "{a}1", "{a}2"];
    private static readonly long[] Numbers = [0, 0, 0, 1, 2, -1, 17, int.MaxValue, long.MaxValue, long.MinValue];

    private static readonly string[] Words =
        ["", "0", "1", "2", "-1", "1.5", "*", "$", "a", "0-1", "\0", "\u0001", "\0\0\0\0\0\0\0\0", "\u0001\0\0\0\0\0\0\0", "{}"];

    [Fact]
    public void No_request_makes_a_node_throw() => Assert.All(Enumerable.Range(1, LongRun.Count(2, 40)), static seed => Run((ulong)seed));

    private static void Run(ulong seed)
    {
        var random = new SeededRandom(seed);
        using var cluster = TestCluster.Formed(3, Partitions);
        cluster.Until(() => cluster.Nodes.All(static node => node.Engine.BuildView().FeatureLevel?.Active == FeatureLevels.Newest));
        var sink = new CountingSink();
        for (ulong id = 1; id <= 20_000; id++)
        {
            byte[] request = Draw(random, id, mayNest: true);
            request = random.Chance(0.3) ? Damage.Of(request, random) : request;
            sink.IsPipelined = random.Chance(0.5);
            cluster[(uint)random.Next(3)].Engine.Open(sink).Submit(request);
            cluster.Steps(id % 20 == 0 ? 1 : 0);
        }

        cluster.Steps(3_000);
        Assert.InRange(sink.Done, 1_000, int.MaxValue);
    }

    private static byte[] Draw(SeededRandom random, ulong id, bool mayNest)
    {
        var request = new Request
        {
            Id = id,
            Operation = random.Chance(0.2) && mayNest ? Operation.Batch : Pick(random, Operations),
            Key = Encoding.Latin1.GetBytes(random.Chance(0.8) ? Pick(random, Keys) : ""),
            Value = random.Chance(0.5) ? Encoding.Latin1.GetBytes(Pick(random, Words)) : Damage.Bytes(random, 0, 70),
            Flags = random.Chance(0.3) ? Pick(random, Flags) | Pick(random, Flags) : RequestFlags.None,
            Partition = new PartitionId((uint)random.Next(Partitions + 1)),
            Argument = Pick(random, Numbers),
            Revision = new Revision((ulong)Pick(random, Numbers)),
            Token = random.Chance(0.1) ? Damage.Bytes(random, 1, 3) : [],
            TimeoutMs = mayNest ? 1_000U : 0,
        };
        if (request.Operation == Operation.Batch && mayNest)
        {
            request.Value = Enumerable.Range(0, random.Next(1, 4)).SelectMany(_ => Draw(random, 0, mayNest: false)).ToArray();
        }
        else if (random.Chance(0.5))
        {
            Function function = Pick(random, Functions);
            string[] keys = [.. Enumerable.Range(0, random.Chance(0.8) ? 1 : random.Next(2, 4)).Select(_ => Pick(random, Keys))];
            request = new Request { Id = id, Operation = function.Operation(), Key = Encoding.Latin1.GetBytes(keys[0]) };
            request.Value = DrawCall(random, function, keys);
        }

        return Fakes.Requests.Encode(request);
    }

    private static T Pick<T>(SeededRandom random, T[] choices) => choices[random.Next(choices.Length)];

    private static byte[] DrawCall(SeededRandom random, Function function, string[] keys)
    {
        IEnumerable<string> words = Enumerable.Range(0, random.Next(5)).Select(_ => Pick(random, Words));
        byte[][] arguments = [.. keys.Concat(words).Select(Encoding.Latin1.GetBytes)];
        byte[] call = new byte[CallBody.HeaderBytes + arguments.Sum(static argument => CallBodyWriter.SizeOf(argument))];
        var writer = new CallBodyWriter(call, function, keys.Length, arguments.Length);
        foreach (byte[] argument in arguments)
        {
            writer.Add(argument);
        }

        return call;
    }

    private sealed class CountingSink : IReplySink
    {
        public bool IsPipelined { get; set; }

        public int Done { get; private set; }

        public void OnReplies(ReadOnlySpan<byte> replies)
        {
            for (; Reply.TryRead(replies, out Reply reply, out int used) == System.Buffers.OperationStatus.Done; replies = replies[used..])
            {
                Done += reply.Fault == FaultCode.None ? 1 : 0;
            }
        }
    }
}
