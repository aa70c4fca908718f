using System.Buffers;
using System.Text;
using Holdfast.Api;
using Holdfast.Keyspace.Tests.Collections;
using Holdfast.Keyspace.Tests.Support;
using Holdfast.Primitives;
using Holdfast.Search;

namespace Holdfast.Keyspace.Tests.Indexes;

/// <summary>Keyspaces with one index, queried as the front end does. Disposing them checks that the arena is empty.</summary>
internal sealed class IndexedPartitions : IDisposable
{
    private readonly KeyspaceArena _arena = new();
    private readonly KeyspaceOptions _options;

    public IndexedPartitions(
        string definition, int partitions = 1, int sliceSteps = KeyspaceOptions.DefaultSliceSteps, int resultLimit = 0, int limitShares = 1,
        int minGraphVectors = KeyspaceOptions.DefaultMinGraphVectors)
    {
        _options = Collect.Moving with
        {
            SliceSteps = sliceSteps,
            ReadResultLimit = resultLimit,
            LimitShares = limitShares,
            MinGraphVectors = minGraphVectors,
        };
        States = [.. Enumerable.Range(0, partitions).Select(_ => new KeyspaceState(_arena, _options))];
        Catalog = IndexCatalog.Of([new CatalogEntry(Bytes("index"), Bytes(definition.Split(' ')), [])]);
        ApplyToAll(Command.Level(FeatureLevels.Newest));
        Store(Catalog);
    }

    public KeyspaceState[] States { get; }

    public IndexCatalog Catalog { get; }

    // Latin-1, so that a string can hold a vector.
    public static byte[] Bytes(string text) => Encoding.Latin1.GetBytes(text);

    public static byte[][] Bytes(string[] words) => Array.ConvertAll(words, Bytes);

    public static string Text(ReadOnlySpan<byte> bytes) => Encoding.Latin1.GetString(bytes);

    public static Command Call(Function function, params string[] words) => CollectionWorld.Call(function, keys: 1, Bytes(words));

    /// <summary>The total, and a line for each hit.</summary>
    public static string Show(HitMerge merge) => string.Join('\n', merge.Hits!.Select(Show).Prepend($"{merge.Total}"));

    public ApplyStatus Apply(int partition, in Command command)
    {
        ApplyResult result = default;
        States[partition].Apply(command, ref result, new ArrayBufferWriter<byte>());
        States[partition].Indexes.KeepUp();
        return result.Status;
    }

    public void ApplyToAll(in Command command)
    {
        for (int partition = 0; partition < States.Length; partition++)
        {
            Assert.Equal(ApplyStatus.Applied, Apply(partition, command));
        }
    }

    public void Store(IndexCatalog catalog) => ApplyToAll(Call(Function.SetIndexes, "lock", "", Text(catalog.Encoded)));

    /// <summary>Replaces a keyspace by its snapshot.</summary>
    public void Reload(int partition)
    {
        (byte[] snapshot, ulong checksum) = (States[partition].SnapshotAll(), States[partition].Checksum);
        States[partition].Dispose();
        States[partition] = Collect.Load(_arena, snapshot, _options);
        Assert.Equal(checksum, States[partition].RecomputeChecksum());
    }

    public IndexRequest Request(params string[] arguments) => new(IndexResult.BestHits, Catalog.Id, 0) { Arguments = Bytes(arguments) };

    /// <summary>Null if the partition has another catalog.</summary>
    public byte[]? Read(int partition, IndexRequest request, Action? betweenSlices = null)
    {
        using var read = new IndexRead(States[partition], IndexRequest.Read(request.Encode()), maxBytes: 1 << 20);
        while (!read.Step())
        {
            betweenSlices?.Invoke();
        }

        return read.Result?.ToArray();
    }

    public HitMerge Search(string[] arguments, Action? betweenSlices = null)
    {
        IndexRequest request = Request(arguments);
        var query = new SearchQuery(Catalog.Entries[0].Definition, request.Arguments);
        for (int partition = 0; partition < States.Length && query.NeedsStatistics; partition++)
        {
            byte[]? counts = Read(partition, request with { Result = IndexResult.Statistics });
            request = request with { Statistics = request.Statistics.Add(TermStatistics.Read(counts)) };
        }

        var merge = new HitMerge(query, [.. States.Select(static _ => 1)]);
        for (int round = 0; merge.Hits is null; round++)
        {
            Assert.InRange(round, 0, 2 * States.Length);
            for (int partition = 0; partition < States.Length; partition++)
            {
                if (merge.MissingFrom(partition) is (int skip, int take))
                {
                    merge.Add(partition, new HitPage(Read(partition, request with { Skip = skip, Take = take }, betweenSlices)!));
                }
            }

            merge.Merge();
        }

        return merge;
    }

    public void Dispose()
    {
        Array.ForEach(States, static state => state.Dispose());
        _arena.Dispose();
    }

    private static string Show(Hit hit)
    {
        List<(ArraySegment<byte> Name, ArraySegment<byte> Value)> fields = [];
        hit.ReadFields(fields);
        return Text(hit.Key) + string.Concat(fields.Select(static one => $" {Text(one.Name)}={Text(one.Value)}"));
    }
}
