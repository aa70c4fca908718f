using System.Buffers;
using Holdfast.Api;
using Holdfast.Runtime.Tests.Fakes;
using Holdfast.Wire.Frames;
using static Holdfast.Runtime.Tests.Fakes.SpreadScene;

namespace Holdfast.Runtime.Tests.Data.Transactions;

/// <summary>The cost of a read across partitions doesn't grow with its keys, and reads that arrive together share most of it.</summary>
public sealed class ReadOnlyTransactionCostTests
{
    private const int Reads = 8;

    private static readonly string[] Keys = [.. Enumerable.Range(0, 100).Select(i => KeyIn(i % Partitions, $"key{i}-"))];

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    [InlineData(5)]
    public void Reads_of_100_keys_take_one_request_per_partition_each_and_share_frames_and_confirmations(int nodes)
    {
        using var scene = new SpreadScene(nodes);
        Array.ForEach(Keys, key => scene.Client.Put(key, "v"));
        scene.Settle();

        // The first read learns the revisions of the partitions without a replica on this node.
        scene.Client.Wait(BeginRead(scene));
        int[] partitions = [.. Enumerable.Range(0, Partitions)];
        uint[] remoteLeaders = [.. partitions.Select(partition => scene.LeaderOf(partition).Raft.Id.Node.Value).Where(node => node != 0)];
        ulong[] contexts = [.. partitions.Select(partition => scene.LeaderOf(partition).Reads.OpenContext)];
        (long entries, int requests, int requestFrames) = (scene.Entries, 0, 0);
        scene.Cluster.Network.Loses = (_, _, frame) =>
        {
            if (PeerFrame.TryRead(frame, out PeerFrame header, out ReadOnlySpan<byte> body) && header.Kind == FrameKind.Requests)
            {
                requestFrames++;
                requests += CountRequests(body);
            }

            return false;
        };

        BatchSink[] reads = [.. Enumerable.Range(0, Reads).Select(_ => BeginRead(scene))];

        Assert.All(reads, read => Assert.Equal(Keys.Length, scene.Client.Wait(read).Items.Count(item => item.Payload == "v")));
        Assert.Equal(nodes > 1, remoteLeaders.Length > 0);
        Assert.Equal(Reads * remoteLeaders.Length, requests);
        Assert.Equal(remoteLeaders.Distinct().Count(), requestFrames);
        Assert.All(partitions, partition => Assert.Equal(contexts[partition] + 1, scene.LeaderOf(partition).Reads.OpenContext));
        Assert.Equal(entries, scene.Entries);
    }

    private static BatchSink BeginRead(SpreadScene scene)
    {
        Array.ForEach(Keys, key => scene.Client.Add(Operation.Get, key));
        return scene.Client.Begin(0, Keys[0]);
    }

    private static int CountRequests(ReadOnlySpan<byte> requests)
    {
        int count = 0;
        for (; Request.TryRead(requests, out _, out int consumed) == OperationStatus.Done; requests = requests[consumed..])
        {
            count++;
        }

        return count;
    }
}
