using System.Text.Json.Serialization;
using System.Text.Unicode;
using Holdfast.Primitives;
using Holdfast.Rest.Json;

namespace Holdfast.Rest.Diagnostics;

/// <summary>A key, or the pattern of a group of keys.</summary>
/// <param name="Database">Its database.</param>
/// <param name="Name">Its name within that database.</param>
/// <param name="Encoding"><c>base64</c> if the name is not UTF-8.</param>
public sealed record KeyNameBody(
    int Database, string Name, [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? Encoding = null)
{
    /// <summary>Describes a stored key.</summary>
    internal static KeyNameBody Of(ReadOnlySpan<byte> key) => Of(KeyDatabase.Of(key), KeyDatabase.NameOf(key));

    /// <summary>Describes a name in a database.</summary>
    internal static KeyNameBody Of(int database, ReadOnlySpan<byte> name) => Utf8.IsValid(name)
        ? new(database, System.Text.Encoding.UTF8.GetString(name))
        : new(database, Convert.ToBase64String(name), EncodedBytes.InBase64);
}

/// <summary>A costly pattern that a node has observed. Key names appear only in <paramref name="Keys"/>, never in the sentences.</summary>
/// <param name="Code">A stable name for the pattern.</param>
/// <param name="Title">The pattern in a few words.</param>
/// <param name="Observed">The figures that show it.</param>
/// <param name="Advice">What to change.</param>
/// <param name="Keys">Examples of the keys involved.</param>
public sealed record HintBody(string Code, string Title, string Observed, string Advice, IReadOnlyList<KeyNameBody> Keys);

/// <summary>The response of <c>GET /v1/traffic</c>. <paramref name="ReceivedBy"/> is null on a proxy.</summary>
internal sealed record TrafficBody(
    uint? ReceivedBy, long DurationMs, IReadOnlyList<RateBody> Requests, IReadOnlyList<CommandRateBody> Commands,
    IReadOnlyList<HintBody> Hints);

/// <summary>The reads or the writes of all protocols.</summary>
internal sealed record RateBody(string Name, long Calls, long? MeanUs, [property: JsonPropertyName("p99_us")] long? P99Us);

/// <summary>The calls of one Redis command. The latencies are null if no call needed the store.</summary>
internal sealed record CommandRateBody(
    string Name, long Calls, long? MeanUs, [property: JsonPropertyName("p99_us")] long? P99Us, bool Blocking);

/// <summary>The response of <c>GET /v1/hotkeys</c>.</summary>
/// <param name="ReceivedBy">The node that measured; null on a proxy.</param>
/// <param name="DurationMs">How long it measured.</param>
/// <param name="Commands">How many commands on keys it completed.</param>
/// <param name="Exact">False if there were too many keys to count all of them. The counts are then lower bounds.</param>
/// <param name="Keys">The keys with the most commands.</param>
/// <param name="Hints">The costly patterns among the commands.</param>
public sealed record HotKeysBody(
    uint? ReceivedBy, long DurationMs, long Commands, bool Exact, IReadOnlyList<HotKeyBody> Keys, IReadOnlyList<HintBody> Hints);

/// <summary>The commands on one key. The keys of a command share its bytes and time equally.</summary>
public sealed record HotKeyBody(KeyNameBody Key, uint Partition, long Commands, long Writes, long Bytes, long TimeUs);

/// <summary>The response of <c>GET /v1/memory</c>. All sizes are those of one replica.</summary>
/// <param name="Complete">Whether the analysis has covered all slots. Until then, the figures are extrapolated.</param>
/// <param name="Exact">Whether every key was measured. Otherwise the figures of prefixes and types are estimates.</param>
/// <param name="Progress">The share of the keys that is covered, from 0 to 1.</param>
/// <param name="MeasuredKeys">How many keys were measured.</param>
/// <param name="TotalKeys">The exact number of keys at the start; null if the user can't read all keys.</param>
/// <param name="TotalBytes">Their size according to the partitions' counters; null if the user can't read all keys.</param>
/// <param name="Prefixes">The databases and their prefixes. Each entry is followed by its subdivisions, the largest first.</param>
/// <param name="Types">The usage of each type, the largest first.</param>
/// <param name="Largest">The largest measured keys, and the largest of those without a TTL. Their sizes are exact.</param>
public sealed record MemoryReportBody(
    bool Complete, bool Exact, double Progress, long MeasuredKeys, long? TotalKeys, long? TotalBytes,
    IReadOnlyList<PrefixUsageBody> Prefixes, IReadOnlyList<TypeUsageBody> Types, IReadOnlyList<LargeKeyBody> Largest)
{
    /// <summary>The search indexes, the largest first; null if the user can't read all keys, or they could not be read.</summary>
    public IReadOnlyList<IndexUsageBody>? Indexes { get; init; }
}

/// <summary>The memory of a search index, in addition to that of its keys.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Keys">How many keys it has.</param>
/// <param name="Bytes">Its size.</param>
/// <param name="VectorBytes">The part of that size in the codes and graphs of vectors.</param>
public sealed record IndexUsageBody(KeyNameBody Name, long Keys, long Bytes, long VectorBytes);

/// <summary>The memory of a group of keys.</summary>
/// <param name="Keys">How many keys there are.</param>
/// <param name="Bytes">Their size.</param>
/// <param name="MarginBytes">The 95% margin of error of <paramref name="Bytes"/>; null if the sample can't support one.</param>
/// <param name="KeysWithoutTtl">How many of the keys never expire.</param>
/// <param name="BytesWithoutTtl">The size of those.</param>
/// <param name="MeasuredKeys">How many of the keys were measured.</param>
public sealed record UsageBody(long Keys, long Bytes, long? MarginBytes, long KeysWithoutTtl, long BytesWithoutTtl, long MeasuredKeys)
{
    /// <summary>An estimate from fewer measured keys is mostly chance.</summary>
    public const int MinMeasuredKeys = 5;
}

/// <summary>The keys with one prefix.</summary>
/// <param name="Prefix">The prefix; empty for a whole database.</param>
/// <param name="Depth">The number of segments in the prefix.</param>
/// <param name="Wildcard">Whether a segment is <c>*</c>, which stands for all segments that have no entry of their own.</param>
/// <param name="Types">The types of the keys.</param>
/// <param name="Usage">Their memory.</param>
public sealed record PrefixUsageBody(KeyNameBody Prefix, int Depth, bool Wildcard, IReadOnlyList<string> Types, UsageBody Usage);

/// <summary>The keys of one type.</summary>
public sealed record TypeUsageBody(string Type, UsageBody Usage);

/// <summary>A large key. <paramref name="Elements"/> is null for a string, and <paramref name="TtlMs"/> if it never expires.</summary>
public sealed record LargeKeyBody(KeyNameBody Key, string Type, long Bytes, long? Elements, long? TtlMs);
