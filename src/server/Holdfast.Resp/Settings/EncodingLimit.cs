using Holdfast.Api;

namespace Holdfast.Resp.Settings;

/// <summary>
/// One of Redis's encoding settings. Each type has its own encoding here, so they change nothing. The cluster stores their values for
/// programs that read them back. <see cref="SharedSettings.RangeOf"/> has the valid ones.
/// </summary>
/// <param name="Name">Its name.</param>
/// <param name="OlderName">Its alias from before Redis 7.0, if it has one.</param>
/// <param name="Initial">Redis's default.</param>
/// <param name="IsSize">Whether it is a number of bytes, which may have a unit.</param>
/// <param name="KeepsOrder">Whether replies are ordered up to this limit. Holdfast keeps that order only up to Redis's default.</param>
internal sealed record EncodingLimit(string Name, string? OlderName, long Initial, bool IsSize = false, bool KeepsOrder = false)
{
    /// <summary>All of them.</summary>
    public static IReadOnlyList<EncodingLimit> All { get; } =
    [
        new("hash-max-listpack-entries", "hash-max-ziplist-entries", 512, KeepsOrder: true),
        new("hash-max-listpack-value", "hash-max-ziplist-value", 64, IsSize: true, KeepsOrder: true),
        new("hll-sparse-max-bytes", null, 3000, IsSize: true),
        new("list-compress-depth", null, 0),
        new("list-max-listpack-size", "list-max-ziplist-size", -2),
        new("set-max-intset-entries", null, 512, KeepsOrder: true),
        new("zset-max-listpack-entries", "zset-max-ziplist-entries", 128),
        new("zset-max-listpack-value", "zset-max-ziplist-value", 64, IsSize: true),
    ];

    /// <summary>The setting with this name or alias; null if there is none.</summary>
    public static EncodingLimit? Find(string name) => All.FirstOrDefault(limit => limit.Name == name || limit.OlderName == name);

    /// <summary>The value to show.</summary>
    public long ValueIn(SharedSettings settings) => settings.Number(Name) ?? Initial;
}
