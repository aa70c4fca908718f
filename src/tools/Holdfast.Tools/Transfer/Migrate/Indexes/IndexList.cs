using Holdfast.Primitives;
using Holdfast.Redis;
using Holdfast.RedisClient;

namespace Holdfast.Transfer.Migrate.Indexes;

/// <summary>The search indexes of a server.</summary>
/// <param name="All">Their definitions.</param>
/// <param name="Error">The error of <c>FT._LIST</c>; null if it succeeded.</param>
internal sealed record IndexList(IReadOnlyList<IndexInfo> All, string? Error)
{
    /// <summary>The error, unless it means that the server has no search.</summary>
    public string? Refusal => Error is null || Error.Contains("unknown command", StringComparison.OrdinalIgnoreCase) ? null : Error;

    /// <summary>Reads the definitions of all indexes but the excluded ones.</summary>
    public static async Task<IndexList> ReadAsync(RedisLink server, IReadOnlyList<byte[]> excluded, CancellationToken cancellationToken)
    {
        RedisReply names = await server.CallAsync(["FT._LIST"], cancellationToken);
        List<IndexInfo> all = [];
        foreach (byte[] name in names.Items.Select(static name => name.Bytes ?? []).Except(excluded, BytesComparer.Instance))
        {
            RedisReply info = await server.CallAsync(["FT.INFO", name], cancellationToken);
            all.Add(new IndexInfo(name, info) { AliasList = await server.CallAsync(["FT.ALIASLIST", name], cancellationToken) });
        }

        return new IndexList(all, names.IsError ? names.Text : null);
    }
}
