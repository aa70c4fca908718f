using System.Text;
using Holdfast.Redis;
using Holdfast.RedisClient;
using Holdfast.Transfer.Migrate.Changes;
using Holdfast.Transfer.Migrate.Indexes;
using Holdfast.Transfer.Redis;

namespace Holdfast.Transfer.Inventory;

/// <summary>The function libraries and search indexes of a Redis or a cluster, over the Redis protocol.</summary>
internal sealed class RedisInventory(Func<CancellationToken, Task<RedisLink>> connect) : InventorySource
{
    public static InventoryRecord RecordOf(IndexInfo index) => new(InventoryItem.Indexes, Encoding.UTF8.GetString(index.Name))
    {
        Arguments = index.Problem is null ? index.Commands[0][1..] : null,
        Aliases = [.. index.Commands.Skip(1).Select(static command => command[1]).OrderBy(Convert.ToHexString, StringComparer.Ordinal)],
        Value = index.Problem,
    };

    public override async Task<IReadOnlyList<InventoryRecord>> ListAsync(InventoryItem item, CancellationToken cancellationToken)
    {
        if (item is not (InventoryItem.Functions or InventoryItem.Indexes))
        {
            return [];
        }

        try
        {
            await using RedisLink server = await connect(cancellationToken);
            return await (item == InventoryItem.Functions
                ? ListLibrariesAsync(server, cancellationToken)
                : ListIndexesAsync(server, cancellationToken));
        }
        catch (IOException lost)
        {
            throw new TransferException(lost.Message, TransferFailure.Unavailable);
        }
    }

    private static async Task<IReadOnlyList<InventoryRecord>> ListLibrariesAsync(RedisLink server, CancellationToken cancellationToken)
    {
        RedisReply list = await server.CallAsync(["FUNCTION", "LIST", "WITHCODE"], cancellationToken);
        bool hasNone = list.IsError && (list.Text!.Contains("unknown command", StringComparison.OrdinalIgnoreCase)
            || await CountsNoneAsync(server, "number_of_libraries", cancellationToken));
        return hasNone ? [] :
        [
            .. FunctionMirror.LibrariesIn(list.OrThrow())
                .Select(static library => new InventoryRecord(InventoryItem.Functions, library.Key) { Code = library.Value }),
        ];
    }

    private static async Task<IReadOnlyList<InventoryRecord>> ListIndexesAsync(RedisLink server, CancellationToken cancellationToken)
    {
        IndexList indexes = await IndexList.ReadAsync(server, excluded: [], cancellationToken);
        return indexes.Refusal is { } refusal && !await CountsNoneAsync(server, "search_number_of_indexes", cancellationToken)
            ? throw new RedisErrorException(refusal)
            : [.. indexes.All.Select(RecordOf)];
    }

    // A user who may not list something can often still see that there is nothing to list.
    private static async Task<bool> CountsNoneAsync(RedisLink server, string field, CancellationToken cancellationToken) =>
        await server.CallAsync(["INFO", "everything"], cancellationToken) is { IsError: false } info
        && new RedisInfo(info.Text!).Text(field) is "0";
}
