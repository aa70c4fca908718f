using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Rest.Gate;
using Holdfast.Search;

namespace Holdfast.Rest.Diagnostics;

/// <summary>Reads the sizes of all search indexes from the partitions' leaders.</summary>
internal static class IndexSizes
{
    private const int MaxAttempts = 3;

    /// <summary>The largest first. Null if a partition fails, or the definitions keep changing.</summary>
    public static async Task<IReadOnlyList<IndexUsageBody>?> ReadAsync(GateCall call, LayoutRetry retry, CancellationToken cancellation)
    {
        for (int attempts = 0; attempts < MaxAttempts;)
        {
            if (await TryReadAsync(call, retry.Layout, cancellation) is { } sizes)
            {
                return [.. sizes.OrderByDescending(static index => index.Bytes)];
            }

            if (call.Reply.Fault == FaultCode.None)
            {
                attempts++;
            }
            else if (!await retry.ShouldRetryAsync(call.Reply.Fault, cancellation))
            {
                break;
            }
        }

        return null;
    }

    private static async Task<List<IndexUsageBody>?> TryReadAsync(GateCall call, SlotLayout layout, CancellationToken cancellation)
    {
        if (!await TrySendAsync(layout.Owners[0], default) || IndexCatalog.Read(call.Payload.Span) is not { } catalog)
        {
            return null;
        }

        List<IndexUsageBody> sizes = [];
        foreach (CatalogEntry entry in catalog.Entries)
        {
            ArraySegment<byte> request = new IndexRequest(IndexResult.Status, catalog.Id, sizes.Count).Encode();
            var sum = new IndexUsageBody(KeyNameBody.Of(database: 0, entry.Name), Keys: 0, Bytes: 0, VectorBytes: 0);
            foreach (PartitionId partition in layout.Owners)
            {
                if (!await TrySendAsync(partition, request))
                {
                    return null;
                }

                var part = IndexStatus.Read(call.Payload.Span);
                sum = new(sum.Name, sum.Keys + part.Keys, sum.Bytes + part.Bytes, sum.VectorBytes + part.VectorBytes);
            }

            sizes.Add(sum);
        }

        return sizes;

        async Task<bool> TrySendAsync(PartitionId partition, ArraySegment<byte> value)
        {
            await call.SendAsync(
                CatalogRequests.Read(layout) with { Partition = partition, SlotVersion = layout.VersionOf(partition), Value = value },
                cancellation);
            return call.Reply.Fault == FaultCode.None && call.Reply.Flags.HasFlag(ReplyFlags.Found);
        }
    }
}
