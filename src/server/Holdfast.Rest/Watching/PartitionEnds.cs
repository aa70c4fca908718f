using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Rest.Gate;
using Holdfast.Rest.Problems;

namespace Holdfast.Rest.Watching;

/// <summary>The last revision of each partition, or why it is not known.</summary>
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
        var ends = new Revision[gate.PartitionCount];
        int[] all = [.. Enumerable.Range(0, ends.Length)];
        (int[] unknown, _) = await ReadAsync(all, RequestFlags.FromNow, ends);
        (_, Problem? problem) = await ReadAsync(unknown, RequestFlags.FromNow | RequestFlags.Stale, ends);
        return new EndsAnswer(ends, unknown.Length == 0, problem);
    }

    /// <summary>Reads the ends of some partitions; gives those whose end was not told, and why.</summary>
    private async Task<(int[] Unknown, Problem? Problem)> ReadAsync(int[] partitions, RequestFlags flags, Revision[] ends)
    {
        GateCall[] asked = Array.ConvertAll(partitions, _ => calls.RentForFrontEnd());
        try
        {
            ValueTask[] replies = [.. asked.Zip(partitions, (call, partition) => call.SendAsync(RequestOf(partition, flags), CancellationToken.None))];
            var unknown = new List<int>();
            Problem? problem = null;
            for (int i = 0; i < asked.Length; i++)
            {
                await replies[i];
                Reply reply = asked[i].Reply;
                if (reply.Fault == FaultCode.None)
                {
                    ends[partitions[i]] = new Revision((ulong)reply.Number);
                }
                else
                {
                    unknown.Add(partitions[i]);
                    problem ??= Problem.Of(reply.ToFault());
                }
            }

            return ([.. unknown], problem);
        }
        finally
        {
            Array.ForEach(asked, call => call.Dispose());
        }
    }

    private static Request RequestOf(int partition, RequestFlags flags) => new()
    {
        Operation = Operation.Changes,
        Flags = flags,
        TimeoutMs = PatienceMs,
        Partition = new PartitionId((uint)partition),
    };
}
