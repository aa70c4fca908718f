using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Rest.Calls;
using Holdfast.Rest.Gate;
using Holdfast.Rest.Problems;

namespace Holdfast.Rest.Clearing;

/// <summary>
/// One deletion of a prefix over all partitions, step by step in each. With an idempotency key each step has a token of its own: sent
/// again, the steps that were done answer as they did then, the bound and where to go on included, and the others follow.
/// </summary>
internal sealed class Clear(Login login, byte[] prefix, WriteCallOptions options, GateCallPool calls, LayoutRetry retry)
{
    /// <summary>How many keys a step deletes: few enough that a step is short beside other work of its partition.</summary>
    private const int KeysPerStep = 1000;

    /// <summary>In a resized cluster, each partition numbers the tokens of its steps in a range of this size.</summary>
    private const int StepsPerPartition = 2_000_000;

    private readonly byte[] _end = KeyRange.EndOfPrefix(prefix);
    private readonly ClearProgress _progress = new(retry.Layout, prefix);
    private readonly uint _firstVersion = retry.Layout.Version;
    private readonly int[] _steps = new int[SlotLayout.MaxPartitions];
    private long _deleted;
    private volatile bool _failed;

    /// <summary>How many keys were deleted so far.</summary>
    public long Deleted => Interlocked.Read(ref _deleted);

    /// <summary>
    /// Deletes in all partitions at once, so that "at its start" is nearly one moment. When one fails the others stop after their
    /// step.
    /// </summary>
    public async Task<Problem?> RunAsync(CancellationToken cancellation)
    {
        // Unless it ends otherwise, its client went away before it was through.
        string outcome = Outcome.Unknown.Name();
        try
        {
            Problem? problem = await ClearAllAsync(cancellation);
            outcome = problem?.Code ?? AccessEvent.IsDone;
            return problem;
        }
        finally
        {
            calls.Access.Note(RequestAudit.DescribeClear(prefix), login, outcome, Deleted);
        }
    }

    private async Task<Problem?> ClearAllAsync(CancellationToken cancellation)
    {
        // Only the partitions of the first attempt have its tokens. Partition 0 is always among them, and refuses a retry after a resize.
        bool checksLayout = _firstVersion > 0 && !options.Idempotency.Bytes.IsEmpty;
        while (true)
        {
            _failed = false;
            Fault? first = checksLayout && _steps[0] == 0 ? await ClearPartitionAsync(default, maxSteps: 1, cancellation) : null;
            Fault[] faults = first is { } refusal
                ? [refusal]
                : [.. (await Task.WhenAll(_progress.Unfinished.Select(id => ClearPartitionAsync(id, int.MaxValue, cancellation))))
                    .OfType<Fault>().OrderBy(static fault => fault.Code == FaultCode.Moved)];
            if (faults.Length == 0)
            {
                return null;
            }

            if (!await retry.ShouldRetryAsync(faults[0].Code, cancellation))
            {
                bool isUnknown = Deleted > 0 || faults.Any(static fault => fault.Outcome == Outcome.Unknown);
                return isUnknown ? Partial(Problem.Of(faults[0])) : Problem.Of(faults[0]);
            }

            _progress.Follow(retry.Layout);
        }
    }

    /// <summary>What was deleted stays deleted. A 503 says that nothing was done, so it can't be the answer to a part that was.</summary>
    private Problem Partial(Problem problem)
    {
        string detail = $"{problem.Detail} {Plural.Of(Deleted, "key was", "keys were")} deleted before this error; "
            + "repeat the request to delete the rest.";
        Problem basis = problem.RetryAfterMs is null ? problem : Problem.Of(FaultCode.Timeout, detail);
        return basis with { Outcome = Outcome.Unknown, Detail = detail };
    }

    private async Task<Fault?> ClearPartitionAsync(PartitionId partition, int maxSteps, CancellationToken cancellation)
    {
        using GateCall call = calls.Rent(login, isPart: true);

        // Each partition takes its first step, which sets its bound, even if another has failed.
        for (int i = 0; i < maxSteps && (i == 0 || !_failed) && _progress.NextStep(partition) is { } step; i++)
        {
            await call.SendAsync(RequestOf(partition, step), cancellation);
            Reply reply = call.Reply;
            if (reply.Fault != FaultCode.None)
            {
                _failed = true;
                return reply.ToFault();
            }

            _steps[partition.Value]++;
            Interlocked.Add(ref _deleted, reply.Number);
            _progress.Complete(partition, reply.Revision, reply.Flags.HasFlag(ReplyFlags.More) ? reply.Payload.ToArray() : null);
        }

        return null;
    }

    private Request RequestOf(PartitionId partition, ClearStep step)
    {
        var request = new Request
        {
            Operation = Operation.Clear,
            Partition = partition,
            SlotVersion = _progress.Layout.VersionOf(partition),
            Revision = step.Bound,
            Argument = KeysPerStep | step.Options,
            Key = step.Start,
            Value = _end,
        };

        // A move copies the source's tokens to the target, which must not take them for its own.
        int firstNumber = _firstVersion > 0 ? ((int)partition.Value * StepsPerPartition) + 1 : 1;
        options.OfStep(firstNumber + _steps[partition.Value]).Mark(ref request);

        // After a move, a retry is refused, and one token suffices for that.
        if (_progress.Layout.Version != _firstVersion && (partition.Value > 0 || _steps[0] > 0))
        {
            request.Token = default;
            request.Fingerprint = 0;
        }

        // A stored result is valid only for the slots that its step had.
        request.Fingerprint += request.Token.IsEmpty ? 0 : _firstVersion + ((ulong)_progress.Layout.Version << 32);
        return request;
    }
}
