using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Resp.Protocol;

namespace Holdfast.Resp.Commands;

/// <summary>
/// Turns the pairs of MSET and MSETNX into operations. A small command has one for each key, which every feature level accepts. A large
/// command has one call for each partition, which saves a header and a result for each key.
/// </summary>
internal static class PairOperations
{
    /// <summary>Adds the writes, after checks that all keys are absent if <paramref name="ifAbsent"/>. False if they don't fit.</summary>
    public static bool TryAdd(in RespCommand command, IRouteMap? routes, bool ifAbsent, BatchBuilder batch)
    {
        if (command.Count / 2 * (ifAbsent ? 2 : 1) <= Limits.MaxSmallBatchOperations)
        {
            return (!ifAbsent || TryAddEach(command, Operation.Check, batch)) && TryAddEach(command, Operation.Put, batch);
        }

        List<List<int>> groups = GroupByPartition(command, routes);
        return (!ifAbsent || TryAddCalls(command, groups, Function.Absent, batch)) && TryAddCalls(command, groups, Function.MSet, batch);
    }

    private static bool TryAddEach(in RespCommand command, Operation operation, BatchBuilder batch)
    {
        for (int i = 1; i < command.Count; i += 2)
        {
            Request request = operation == Operation.Check
                ? new Request { Operation = operation, Flags = RequestFlags.IfAbsent, Key = command[i] }
                : new Request { Operation = operation, Key = command[i], Value = command[i + 1] };
            if (batch.WouldExceed(request.EncodedBytes))
            {
                return false;
            }

            batch.Add(request);
        }

        return true;
    }

    // The positions of the keys. Each group keeps their order, so the last value of a repeated key wins.
    private static List<List<int>> GroupByPartition(in RespCommand command, IRouteMap? routes)
    {
        Dictionary<PartitionId, List<int>> groups = [];
        for (int i = 1; i < command.Count; i += 2)
        {
            PartitionId partition = routes is null ? default : routes.PartitionOf(routes.SlotOf(command[i]));
            if (!groups.TryGetValue(partition, out List<int>? group))
            {
                groups.Add(partition, group = []);
            }

            group.Add(i);
        }

        return [.. groups.Values];
    }

    private static bool TryAddCalls(in RespCommand command, List<List<int>> groups, Function function, BatchBuilder batch)
    {
        int argumentsPerKey = function == Function.MSet ? 2 : 1;
        foreach (List<int> keys in groups)
        {
            int size = CallBody.HeaderBytes;
            foreach (int key in keys)
            {
                size += CallBodyWriter.SizeOf(command[key]) + (argumentsPerKey == 2 ? CallBodyWriter.SizeOf(command[key + 1]) : 0);
            }

            if (batch.WouldExceed(Request.HeaderBytes + command[keys[0]].Length + size))
            {
                return false;
            }

            byte[] body = new byte[size];
            var writer = new CallBodyWriter(body, function, keys.Count, keys.Count * argumentsPerKey);
            for (int offset = 0; offset < argumentsPerKey; offset++)
            {
                foreach (int key in keys)
                {
                    writer.Add(command[key + offset]);
                }
            }

            batch.Add(new Request { Operation = function.Operation(), Key = command[keys[0]], Value = body });
        }

        return true;
    }
}
