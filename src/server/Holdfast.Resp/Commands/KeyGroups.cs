using System.Runtime.InteropServices;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Primitives;
using Holdfast.Resp.Protocol;

namespace Holdfast.Resp.Commands;

/// <summary>
/// The keys of a command such as MGET or MSET, grouped by partition, so that each partition gets one call. Groups are numbered in the
/// order of their first keys. Each keeps the order of its keys, so the last value of a repeated key wins.
/// </summary>
internal readonly struct KeyGroups
{
    private readonly int _step;
    private readonly bool _sharesLast;
    private readonly ushort[] _groupOfKey;

    /// <summary>Groups every <paramref name="step"/>th argument, from argument 1. All calls may share a last one.</summary>
    public KeyGroups(in RespCommand command, RespServer server, int step = 1, bool sharesLast = false)
    {
        (_step, _sharesLast, _groupOfKey) = (step, sharesLast, new ushort[(command.Count - (sharesLast ? 2 : 1)) / step]);
        IRouteMap? routes = server.Routes;
        if (routes is null || server.Gate.Layout is not { OnlyOwner: null } layout)
        {
            Count = Math.Min(1, _groupOfKey.Length);
            return;
        }

        Span<ushort> groupsAfter = stackalloc ushort[layout.Partitions];
        for (int key = 0; key < _groupOfKey.Length; key++)
        {
            ref ushort after = ref groupsAfter[(int)layout.PartitionOf(new Slot((ushort)routes.SlotOf(command[ArgumentOf(key)]))).Value];
            after = after == 0 ? (ushort)++Count : after;
            _groupOfKey[key] = (ushort)(after - 1);
        }
    }

    /// <summary>The number of groups.</summary>
    public int Count { get; }

    /// <summary>The group of each key, in the command's order.</summary>
    public ReadOnlySpan<ushort> OfKeys => _groupOfKey;

    /// <summary>Adds a call for each group to a batch's operations: its keys, and optionally their values. False if too large.</summary>
    public bool TryAddCalls(in RespCommand command, Function function, PooledBuffer operations, bool withValues = false)
    {
        // The keys of a group form a linked list.
        byte[] links = BufferPool.Rent(_groupOfKey.Length * sizeof(int));
        Span<int> next = MemoryMarshal.Cast<byte, int>(links.AsSpan());
        Span<Group> groups = stackalloc Group[Count];
        for (int key = _groupOfKey.Length - 1; key >= 0; key--)
        {
            ref Group group = ref groups[_groupOfKey[key]];
            int argument = ArgumentOf(key);
            int size = CallBodyWriter.SizeOf(command[argument]) + (withValues ? CallBodyWriter.SizeOf(command[argument + 1]) : 0);
            size += _sharesLast && group.Keys == 0 ? CallBodyWriter.SizeOf(command[command.Count - 1]) : 0;
            next[key] = group.First;
            group = new Group(key, group.Keys + 1, group.Bytes + size);
        }

        long bytes = 0;
        foreach (Group group in groups)
        {
            bytes += Request.HeaderBytes + command[ArgumentOf(group.First)].Length + CallBody.HeaderBytes + group.Bytes;
        }

        bool fits = operations.Written.Length + bytes <= Limits.MaxBatchBytes;
        if (fits)
        {
            operations.GetSpan((int)bytes);
            foreach (Group group in groups)
            {
                AddCall(command, function, group, next, argumentsPerKey: withValues ? 2 : 1, operations);
            }
        }

        BufferPool.Return(links);
        return fits;
    }

    private void AddCall(
        in RespCommand command, Function function, Group group, ReadOnlySpan<int> next, int argumentsPerKey, PooledBuffer operations)
    {
        var call = new Request { Operation = function.Operation(), Key = command[ArgumentOf(group.First)] };
        Range header = operations.SkipHeader(call.EncodedBytes);
        int size = CallBody.HeaderBytes + (int)group.Bytes;
        int arguments = (group.Keys * argumentsPerKey) + (_sharesLast ? 1 : 0);
        var writer = new CallBodyWriter(operations.GetSpan(size)[..size], function, group.Keys, arguments);
        for (int offset = 0; offset < argumentsPerKey; offset++)
        {
            for (int i = 0, key = group.First; i < group.Keys; i++, key = next[key])
            {
                writer.Add(command[ArgumentOf(key) + offset]);
            }
        }

        if (_sharesLast)
        {
            writer.Add(command[command.Count - 1]);
        }

        operations.Advance(size);
        call.Value = operations.Reopen(header);
        call.Write(operations);
        operations.RequireInPlace(call.Value);
    }

    private int ArgumentOf(int key) => 1 + (key * _step);

    private readonly record struct Group(int First, int Keys, long Bytes);
}
