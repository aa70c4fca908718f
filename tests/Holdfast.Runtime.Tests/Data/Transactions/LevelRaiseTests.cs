using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Primitives;
using Holdfast.Redis;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Routing;
using Holdfast.Runtime.Data.Transactions;
using Holdfast.Runtime.Tests.Fakes;
using static Holdfast.Runtime.Tests.Fakes.SpreadScene;

namespace Holdfast.Runtime.Tests.Data.Transactions;

/// <summary>A transaction is prepared and applied at one feature level.</summary>
public sealed class LevelRaiseTests
{
    [Fact]
    public void The_level_rises_under_a_steady_load_of_transactions_but_never_between_a_prepare_and_its_commit()
    {
        using var scene = new SpreadScene(level: FeatureLevels.Newest - 1);
        var sinks = new BatchSink?[32];
        string[] keys = [.. Enumerable.Range(0, Partitions).Select(partition => KeyIn(partition))];
        for (uint node = 0; node < 3; node++)
        {
            scene.Cluster.Until(() => scene.Cluster.HasLeaders(Partitions));
            scene.Cluster.Crash(node);
            scene.Cluster.Start(node, scene.Cluster.Options(node, nodes: 3, Partitions));
        }

        PartitionReplica[] replicas = [];
        scene.Cluster.Until(() => (replicas = [.. scene.Cluster.Nodes.SelectMany(node => node.Engine.Replicas).OfType<PartitionReplica>()])
            .Length == 3 * Partitions);
        for (int step = 0; replicas.Any(IsBehind); step++)
        {
            Assert.True(step < 10_000, "the level rises");
            int client = step % sinks.Length;
            if (sinks[client] is null or { Reply: not null })
            {
                string own = keys[client % Partitions];
                sinks[client] = scene.Client
                    .Add(Operation.Put, $"{{{own}}}{client}")
                    .Add(Operation.Put, $"{{{keys[7]}}}{client}")
                    .Begin(0, $"{{{own}}}{client}");
            }

            var prepared = replicas.Where(IsBehind).ToDictionary(replica => replica, Intents);
            scene.Cluster.Step();
            Assert.Empty(prepared.Where(before => !IsBehind(before.Key)).SelectMany(before => before.Value.Intersect(Intents(before.Key))));
        }
    }

    [Fact]
    public void A_prepare_needs_the_level_of_its_operations()
    {
        byte[] call = KeyContent.Call(Function.XClaim, [1], ClaimLimit.ToArgument(1_000), [2], [3], "0"u8.ToArray(), "1"u8.ToArray());
        byte[] operation = Fakes.Requests.Encode(new Request { Operation = Operation.Call, Key = [1], Value = call });
        var step = new PooledBuffer(leastBytes: 256, keptBytes: 256);
        var body = new TransactionBody { Id = new TransactionId(1, 1), EndMs = 1, Operations = operation };
        StepRequest.Write(Operation.Prepare, default, 1, 1, body, default, step);
        _ = Request.TryRead(step.Written, out Request prepare, out _);

        Assert.Equal(FeatureLevels.WholeStreamReads, LevelCheck.Missing(prepare, FeatureLevels.WholeStreamReads - 1));
        Assert.Null(LevelCheck.Refuse(prepare, FeatureLevels.WholeStreamReads));
    }

    private static bool IsBehind(PartitionReplica replica) => replica.Machine.State.FeatureLevel < FeatureLevels.Newest;

    private static TransactionId[] Intents(PartitionReplica replica) => [.. replica.Machine.State.OpenTransactions.Where(id =>
        replica.Machine.State.TryFind(id, out Keyspace.TransactionNote note) && note.Kind == Keyspace.TransactionNoteKind.Intent)];
}
