using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Search;

namespace Holdfast.Resp.Search;

/// <summary><c>FT.INFO</c>. Some clients read its reply by position, so the order is that of Redis, and additions come last.</summary>
internal sealed class InfoCommand(RespSession session, byte[][] arguments) : IndexCommand(session, arguments)
{
    private const double Megabyte = 1 << 20;
    private const string NoError = "N/A";

    // Clients require some statistics of structures that only Redis has.
    private const long NotKept = 0;

    /// <inheritdoc/>
    protected override IEnumerable<Wait> Run()
    {
        int index = Find(Arguments[0], "Unknown index name");
        List<IndexStatus> parts = [];
        yield return SendToAll(new IndexRequest(IndexResult.Status, Catalog.Id, index), status => parts.Add(IndexStatus.Read(status)));
        WriteValue(Describe(Catalog.Entries[index], parts));
    }

    private static string KeywordOf<T>(T value)
        where T : struct, Enum => value.ToString().ToUpperInvariant();

    private static Map Describe(IndexDefinition definition) => new()
    {
        ["key_type"] = definition.KeyType == KeyType.Json ? "JSON" : "HASH",
        ["prefixes"] = definition.Prefixes,
        ["default_language"] = definition.Language == Language.English ? null : definition.Language.Name,
        ["default_score"] = definition.Score,
        ["score_field"] = definition.ScoreField?.Identifier,
        ["payload_field"] = definition.PayloadField?.Identifier,
    };

    private static Map DescribeCursors((long All, long OfIndex) cursors) => new()
    {
        ["global_idle"] = cursors.All,
        ["global_total"] = cursors.All,
        ["index_capacity"] = (long)CursorStore.MaxCursors,
        ["index_total"] = cursors.OfIndex,
    };

    private static Map DescribeErrors(List<IndexStatus> parts)
    {
        IndexStatus? invalid = parts.Find(static part => part.InvalidKeys > 0);
        return new()
        {
            ["indexing failures"] = parts.Sum(static part => part.InvalidKeys),
            ["last indexing error"] = invalid?.LastError ?? NoError,
            ["last indexing error key"] = (object?)invalid?.LastErrorKey ?? NoError,
            ["background indexing status"] = parts.Find(static part => part.Failure.Length > 0)?.Failure ?? "OK",
        };
    }

    private Map Describe(CatalogEntry entry, List<IndexStatus> parts)
    {
        IndexDefinition definition = entry.Definition;
        (long keys, long records) = (parts.Sum(static part => part.Keys), parts.Sum(static part => part.Records));
        long bytes = parts.Sum(static part => part.Bytes);
        bool hasVectors = Array.Exists(definition.Fields, static field => field.Vector is not null);
        return new()
        {
            ["index_name"] = entry.Name,
            ["index_options"] = definition.StorageHints.ToArray(),
            ["index_definition"] = Describe(definition),
            ["attributes"] = Array.ConvertAll(definition.Fields, Describe),
            ["num_docs"] = keys,
            ["max_doc_id"] = keys,
            ["num_terms"] = NotKept,
            ["num_records"] = records,
            ["inverted_sz_mb"] = bytes / Megabyte,
            ["offset_vectors_sz_mb"] = NotKept,
            ["doc_table_size_mb"] = NotKept,
            ["key_table_size_mb"] = NotKept,
            ["total_index_memory_sz_mb"] = bytes / Megabyte,
            ["records_per_doc_avg"] = (double)records / Math.Max(1, keys),
            ["bytes_per_record_avg"] = (double)bytes / Math.Max(1, records),
            ["offsets_per_term_avg"] = NotKept,
            ["offset_bits_per_record_avg"] = NotKept,
            ["hash_indexing_failures"] = parts.Sum(static part => part.InvalidKeys),
            ["indexing"] = parts.Exists(static part => part is { Progress: < 1, Failure: "" }) ? 1L : 0L,
            ["percent_indexed"] = parts.Average(static part => part.Progress),
            ["gc_stats"] = new Map { ["bytes_collected"] = NotKept },
            ["cursor_stats"] = DescribeCursors(Session.Server.Cursors.Count(entry)),
            ["stopwords_list"] = definition.StopWords,
            ["Index Errors"] = DescribeErrors(parts),
            ["aliases"] = entry.Aliases,
            ["vector_search"] = !hasVectors ? null : parts.Exists(static part => part.GraphVectors > 0) ? "approximate" : "exact",
            ["vector_index_sz_mb"] = hasVectors ? parts.Sum(static part => part.VectorBytes) / Megabyte : null,
            ["vectors_in_graph"] = hasVectors ? parts.Sum(static part => part.GraphVectors - part.WaitingVectors) : null,
            ["vectors_awaiting_graph"] = hasVectors ? parts.Sum(static part => part.WaitingVectors) : null,
        };
    }

    private object Describe(IndexField field)
    {
        VectorFormat? vector = field.Vector, graph = vector is { HasGraph: true } ? vector : null;
        string[] flags = [.. Enum.GetValues<FieldOptions>().Where(field.Has).Select(KeywordOf)];
        var map = new Map
        {
            ["identifier"] = field.Source.Identifier,
            ["attribute"] = field.Name,
            ["type"] = KeywordOf(field.Type),
            ["WEIGHT"] = field.Type == FieldType.Text ? field.Weight : null,
            ["SEPARATOR"] = field.Type != FieldType.Tag ? null : field.Separator is { } separator ? new[] { separator } : "",
            ["algorithm"] = vector?.Algorithm,
            ["data_type"] = vector?.TypeName,
            ["dim"] = (long?)vector?.Dimensions,
            ["distance_metric"] = vector is null ? null : KeywordOf(vector.Metric),
            ["M"] = (long?)graph?.M,
            ["ef_construction"] = (long?)graph?.EfConstruction,
            ["ef_runtime"] = (long?)graph?.EfRuntime,
            ["flags"] = IsResp3 ? flags : null,
        };
        return IsResp3 ? map : (object[])[.. map.Items, .. flags];
    }

    private void WriteValue(object value)
    {
        switch (value)
        {
            case Map map:
                Writer.Map(map.Items.Count / 2);
                map.Items.ForEach(WriteValue);
                break;
            case object[] list:
                Writer.Array(list.Length);
                Array.ForEach(list, WriteValue);
                break;
            case string text:
                Writer.Bulk(text);
                break;
            case byte[] bytes:
                Writer.Bulk(bytes);
                break;
            case long integer:
                Writer.Integer(integer);
                break;
            case double number:
                Writer.Double(number);
                break;
            default:
                throw Invariant.Unreachable("every value of FT.INFO has an encoding");
        }
    }

    /// <summary>Names and values in turn, without the null values.</summary>
    private sealed class Map
    {
        public List<object> Items { get; } = [];

        public object? this[string name]
        {
            set => Items.AddRange(value is null ? [] : [name, value]);
        }
    }
}
