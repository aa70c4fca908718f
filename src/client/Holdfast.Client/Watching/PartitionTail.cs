using System.Threading.Channels;
using Holdfast.Api;
using Holdfast.Client.Calls;
using Holdfast.Primitives;

namespace Holdfast.Client.Watching;

/// <summary>Asks for one partition's changes, page after page, waiting at the node while there are none.</summary>
internal sealed class PartitionTail(Caller caller, HoldfastClientOptions options, PartitionId partition, WatchOptions wanted)
{
    /// <summary>
    /// A copy must reach given revisions. A node reports those without a visible change, such as etcd writes, only when its wait ends.
    /// </summary>
    private const long MaxWaitOfCopyMs = 250;

    /// <summary>What a failed call waits before the next, beside what the call's own attempts waited.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    private static readonly byte[] AskForTransactions = ChangeItem.AndEvictions(ChangeItem.AskForTransactions);
    private static readonly byte[] AskForEdits = ChangeItem.AndEvictions(ChangeItem.AskForEdits);
    private static readonly byte[] AskForEditsInBrief = ChangeItem.AndEvictions(ChangeItem.AskForEditsInBrief);

    /// <summary>The revision of the partition's last change.</summary>
    /// <exception cref="HoldfastException">No node told it.</exception>
    public async Task<Revision> EndAsync(CancellationToken cancellationToken)
    {
        var call = new Call { Operation = Operation.Changes, Flags = RequestFlags.FromNow, Partition = partition };
        Answer answer = await caller.CallAsync(call, cancellationToken).ConfigureAwait(false);
        return new Revision((ulong)answer.Number);
    }

    /// <summary>Writes all that comes after a revision, until it is cancelled.</summary>
    /// <exception cref="HoldfastException">The nodes refuse to tell it.</exception>
    public async Task RunAsync(Revision after, ChannelWriter<PartitionChanges> output, CancellationToken cancellationToken)
    {
        while (true)
        {
            Answer? answer = await AskAsync(after, cancellationToken).ConfigureAwait(false);
            if (answer is null)
            {
                await Task.Delay(Pause, options.Clock, cancellationToken).ConfigureAwait(false);
                continue;
            }

            var through = new Revision((ulong)answer.Number);
            bool hasGap = (answer.Flags & ReplyFlags.Gap) != ReplyFlags.None;
            if (through > after)
            {
                await output.WriteAsync(new PartitionChanges(partition, answer.Payload, through, hasGap), cancellationToken)
                    .ConfigureAwait(false);
                after = through;
            }

            if (answer.RetryAfterMs > 0)
            {
                await Task.Delay(TimeSpan.FromMilliseconds(answer.RetryAfterMs), options.Clock, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    /// <summary>The next page; null when no node could tell it for now.</summary>
    private async Task<Answer?> AskAsync(Revision after, CancellationToken cancellationToken)
    {
        byte[] request = wanted.Whole ? AskForEdits : wanted.Edits ? AskForEditsInBrief : AskForTransactions;
        var call = new Call
        {
            Operation = Operation.Changes,
            Collections = CollectionsAsked.TypesOnly,
            Flags = RequestFlags.Stale,
            Partition = partition,
            Key = wanted.Prefix,
            Value = wanted.FieldExpiry ? ChangeItem.AndFieldExpiry(request) : request,
            Revision = after,

            // Half of what an attempt waits, so that a quiet partition is not taken for a dead node.
            Argument = Math.Min((long)options.AttemptTimeout.TotalMilliseconds / 2, wanted.Whole ? MaxWaitOfCopyMs : long.MaxValue),
        };
        try
        {
            return await caller.CallAsync(call, cancellationToken).ConfigureAwait(false);
        }
        catch (HoldfastException failure) when (failure.Code is not (FaultCode.BadRequest or FaultCode.Unsupported or FaultCode.KeyTooLarge or FaultCode.LoginRequired or FaultCode.Forbidden))
        {
            return null;
        }
    }
}
