using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Rest.Gate;
using Holdfast.Rest.Problems;

namespace Holdfast.Rest.Watching;

/// <summary>The last revision of each partition in one layout, or why it is not known.</summary>
/// <param name="Ends">The revisions.</param>
/// <param name="IsExact">False when a partition has no leader that answers, and its end is as far as a replica has it: no later than the real one.</param>
/// <param name="Problem">Why a partition's end is not known at all.</param>
internal readonly record struct EndsAnswer(Revision[] Ends, bool IsExact, Problem? Problem);

/// <summary>
/// Asks for the last revision of every partition, linearizable: of a moment after the question. Those that ask while one round is under way
/// share the next, so that a node's watchers that all come back at once do not cost a round each. Thread-safe.
/// </summary>
internal sealed class PartitionEnds(IRequestGate gate, GateCallPool calls)
{
    /// <summary>How long a partition's leader has to answer, before a replica is asked.</summary>
    private const uint PatienceMs = 2000;

    private readonly Lock _lock = new();
    private Task<EndsAnswer> _current = Task.FromResult(default(EndsAnswer));
    private Task<EndsAnswer>? _next;

    /// <summary>Asks.</summary>
    public Task<EndsAnswer> AskAsync()
    {
        lock (_lock)
        {
            return _next is null && _current.IsCompleted ? _current = Task.Run(ReadAsync) : _next ??= ReadAfterAsync(_current);
        }
    }

    private async Task<EndsAnswer> ReadAfterAsync(Task<EndsAnswer> round)
    {
        await ((Task)round).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding);
        lock (_lock)
        {
            _current = _next!;
            _next = null;
        }

        return await ReadAsync();
    }

    private async Task<EndsAnswer> ReadAsync()
    {
        var ends = new PartitionProgress<Revision?>(gate.Layout!);
        Fault? fault = await ReadMissingAsync(ends, RequestFlags.FromNow);
        bool isExact = fault is null;
        if (fault is { Code: not FaultCode.Moved })
        {
            fault = await ReadMissingAsync(ends, RequestFlags.FromNow | RequestFlags.Stale);
        }

        Revision[] all = [.. PartitionsOf(ends.Layout).Select(partition => ends[partition] ?? Revision.None)];
        return new EndsAnswer(all, isExact, fault is { } failure ? Problem.Of(failure) : null);
    }

    /// <summary>Reads the missing ends, and repeats that if the layout has changed. Returns why some are still missing.</summary>
    private async Task<Fault?> ReadMissingAsync(PartitionProgress<Revision?> ends, RequestFlags flags)
    {
        while (true)
        {
            Fault? fault = await ReadRoundAsync(ends, flags);
            if (fault is not { Code: FaultCode.Moved } || gate.Layout is not { } layout || layout.Version == ends.Layout.Version)
            {
                return fault;
            }

            ends.Follow(layout);
        }
    }

    private async Task<Fault?> ReadRoundAsync(PartitionProgress<Revision?> ends, RequestFlags flags)
    {
        PartitionId[] partitions = [.. PartitionsOf(ends.Layout).Where(partition => ends[partition] is null)];
        GateCall[] sent = Array.ConvertAll(partitions, _ => calls.RentForFrontEnd());
        try
        {
            ValueTask[] replies =
                [.. sent.Zip(partitions, (call, id) => call.SendAsync(RequestOf(id, ends.Layout, flags), CancellationToken.None))];
            Fault? fault = null;
            for (int i = 0; i < sent.Length; i++)
            {
                await replies[i];
                Reply reply = sent[i].Reply;
                if (reply.Fault == FaultCode.None)
                {
                    ends[partitions[i]] = new Revision((ulong)reply.Number);
                }
                else if (fault is null || reply.Fault == FaultCode.Moved)
                {
                    fault = reply.ToFault();
                }
            }

            return fault;
        }
        finally
        {
            Array.ForEach(sent, call => call.Dispose());
        }
    }

    // Idle partitions are included, or a watch would read their old history.
    private static PartitionId[] PartitionsOf(SlotLayout layout) => PartitionId.First(layout.Partitions);

    private static Request RequestOf(PartitionId partition, SlotLayout layout, RequestFlags flags) => new()
    {
        Operation = Operation.Changes,
        Flags = flags,
        TimeoutMs = PatienceMs,
        Partition = partition,
        SlotVersion = layout.VersionOf(partition),
    };
}
