using System.Globalization;
using System.Text;
using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Placement;
using Holdfast.Primitives;
using Holdfast.Runtime;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Search;

namespace Holdfast.Simulation;

/// <summary>Compares the indexes of every replica with its keys. Queries reach only leaders, so they would miss a wrong follower.</summary>
internal static class ReplicaIndexes
{
    public const string Rule = "every replica's indexes equal its keys";

    /// <summary>Describes the first difference; null if there is none.</summary>
    public static string? FindDifference(World world, string[] keys) => (
        from host in world.Hosts
        where host.Node is { HasStopped: false }
        from replica in host.Node!.Engines.OfType<Engine>().SelectMany(static engine => engine.Replicas).OfType<PartitionReplica>()
        where replica is { IsSound: true, IsLoading: false }
        from index in Enumerable.Range(0, replica.Machine.State.Indexes.Catalog.Entries.Count)
        let difference = FindDifference(replica.Machine.State, index, keys)
        where difference is not null
        select $"n{host.Index}, group {replica.Group}, index {index}: {difference}").FirstOrDefault();

    private static string? FindDifference(KeyspaceState state, int index, string[] keys)
    {
        KeyType type = state.Indexes.Catalog.Entries[index].Definition.KeyType;
        (string Key, int? Version)[] stored = [.. keys.Select(key => (key, ReadVersion(state, Encoding.ASCII.GetBytes(key), type)))];
        for (int tag = 0; tag < SearchWorkload.Tags; tag++)
        {
            string[] expected = [.. stored.Where(one => one.Version % SearchWorkload.Tags == tag)
                .OrderBy(static one => one.Version).Select(static one => $"{one.Key}#{one.Version}")];
            string[] found = Search(state, index, $"@t:{{t{tag}}}", keys.Length);
            if (!expected.SequenceEqual(found))
            {
                return $"tag {tag} lacks [{string.Join(' ', expected.Except(found))}], adds [{string.Join(' ', found.Except(expected))}]";
            }
        }

        return null;
    }

    // Unlike the content of a hit, a numeric sort key is read from the index.
    private static string[] Search(KeyspaceState state, int index, string query, int maxHits)
    {
        var request = new IndexRequest(IndexResult.BestHits, state.Indexes.Catalog.Id, index)
        {
            Arguments = [.. $"{query} NOCONTENT SORTBY n WITHSORTKEYS".Split(' ').Select(Encoding.ASCII.GetBytes)],
            Take = maxHits,
        };
        using var read = new IndexRead(state, request, long.MaxValue);
        while (!read.Step())
        {
        }

        Hit[] hits = new HitPage([.. read.Result!.Value]).ReadHits();
        return [.. hits.Select(static hit => Encoding.ASCII.GetString([.. hit.Key, .. hit.SortText!]))];
    }

    private static int? ReadVersion(KeyspaceState state, byte[] key, KeyType type)
    {
        byte[] body = new byte[CallBody.HeaderBytes + CallBodyWriter.SizeOf(key) + CallBodyWriter.SizeOf("n"u8)];
        var writer = new CallBodyWriter(body, type == KeyType.Hash ? Function.HGet : Function.JsonGet, 1, 2);
        writer.Add(key);
        writer.Add("n"u8);
        return state.Calls.Query(body, BitConverter.GetBytes(SlotHash.Of(key).Value), out ReadOnlySpan<byte> result) == ApplyStatus.Applied
            && new ResultReader(result).TryRead(out ResultNode node) && node.Kind == ResultKind.Bytes
            ? int.Parse(node.Bytes, CultureInfo.InvariantCulture)
            : null;
    }
}
