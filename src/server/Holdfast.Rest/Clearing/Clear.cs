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

    private readonly byte[] _end = KeyRange.EndOfPrefix(prefix);
    private readonly PartitionProgress<ClearPosition> _positions = new(retry.Layout);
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
                : [.. (await Task.WhenAll(_positions.Layout.Owners.Select(id => ClearPartitionAsync(id, int.MaxValue, cancellation))))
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

            _positions.Follow(retry.Layout, ClearPosition.Earlier);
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
        for (int i = 0; i < maxSteps && (i == 0 || !_failed) && _positions[partition] is not { Next: null }; i++)
        {
            await call.SendAsync(NextStep(partition), cancellation);
            Reply reply = call.Reply;
            if (reply.Fault != FaultCode.None)
            {
                _failed = true;
                return reply.ToFault();
            }

            _steps[partition.Value]++;
            Interlocked.Add(ref _deleted, reply.Number);
            byte[]? next = reply.Flags.HasFlag(ReplyFlags.More) ? reply.Payload.ToArray() : null;
            _positions[partition] = new ClearPosition(next, reply.Revision);
        }

        return null;
    }

    private Request NextStep(PartitionId partition)
    {
        ClearPosition? position = _positions[partition];
        var request = new Request
        {
            Operation = Operation.Clear,
            Partition = partition,
            SlotVersion = _positions.Layout.VersionOf(partition),
            Revision = position?.Bound ?? default,
            Argument = KeysPerStep,
            Key = position?.Next ?? prefix,
            Value = _end,
        };
        options.OfStep(_steps[partition.Value] + 1).Mark(ref request);
        request.Fingerprint += request.Token.IsEmpty ? 0 : _firstVersion;
        return request;
    }
}
