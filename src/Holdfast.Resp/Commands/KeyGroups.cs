using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Resp.Protocol;

namespace Holdfast.Resp.Commands;

/// <summary>
/// The keys of a command such as MGET or MSET, grouped by partition, so that each partition gets one call. Groups are numbered in the
/// order of their first keys. Each keeps the order of its keys, so the last value of a repeated key wins.
/// </summary>
internal readonly struct KeyGroups
{
    private readonly int _step;
    private readonly ushort[] _groupOfKey;

    // The keys of a group form a linked list, which ends at 0: the first key of the command follows no other.
    private readonly int[] _next;
    private readonly List<(int First, int Last)> _groups = [];

    /// <summary>Groups every <paramref name="step"/>th argument, from argument 1.</summary>
    public KeyGroups(in RespCommand command, RespServer server, int step = 1)
    {
        int keys = (command.Count - 1) / step;
        (_step, _groupOfKey, _next) = (step, new ushort[keys], new int[keys]);
        int[] groupsAfter = new int[server.Gate.PartitionCount];
        IRouteMap? routes = groupsAfter.Length > 1 ? server.Routes : null;
        for (int key = 0; key < keys; key++)
        {
            ref int after = ref groupsAfter[routes?.PartitionOf(routes.SlotOf(command[ArgumentOf(key)])).Value ?? 0];
            if (after == 0)
            {
                _groups.Add((key, key));
                after = _groups.Count;
            }
            else
            {
                (int first, int last) = _groups[after - 1];
                _next[last] = key;
                _groups[after - 1] = (first, key);
            }

            _groupOfKey[key] = (ushort)(after - 1);
        }
    }

    /// <summary>The number of groups.</summary>
    public int Count => _groups.Count;

    /// <summary>The group of each key, in the command's order.</summary>
    public ReadOnlySpan<ushort> OfKeys => _groupOfKey;

    /// <summary>Adds a call for each group: its keys, and optionally their values. False if they don't fit.</summary>
    public bool TryAddCalls(in RespCommand command, Function function, BatchBuilder batch, bool withValues = false)
    {
        int argumentsPerKey = withValues ? 2 : 1;
        foreach ((int first, _) in _groups)
        {
            (int keys, int size) = (0, CallBody.HeaderBytes);
            for (int key = first; key >= 0; key = NextOf(key), keys++)
            {
                int argument = ArgumentOf(key);
                size += CallBodyWriter.SizeOf(command[argument]) + (withValues ? CallBodyWriter.SizeOf(command[argument + 1]) : 0);
            }

            ReadOnlySpan<byte> firstKey = command[ArgumentOf(first)];
            if (batch.WouldExceed(Request.HeaderBytes + firstKey.Length + size))
            {
                return false;
            }

            byte[] body = BufferPool.Rent(size);
            var writer = new CallBodyWriter(body.AsSpan(0, size), function, keys, keys * argumentsPerKey);
            for (int offset = 0; offset < argumentsPerKey; offset++)
            {
                for (int key = first; key >= 0; key = NextOf(key))
                {
                    writer.Add(command[ArgumentOf(key) + offset]);
                }
            }

            batch.Add(new Request { Operation = function.Operation(), Key = firstKey, Value = body.AsSpan(0, size) });
            BufferPool.Return(body);
        }

        return true;
    }

    private int ArgumentOf(int key) => 1 + (key * _step);

    private int NextOf(int key) => _next[key] == 0 ? -1 : _next[key];
}
