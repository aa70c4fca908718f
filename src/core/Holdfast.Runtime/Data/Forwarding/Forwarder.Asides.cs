using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Requests;

namespace Holdfast.Runtime.Data.Forwarding;

/// <content>Polls for changes, and what transactions ask for, which go beside the order of what else is forwarded.</content>
internal sealed partial class Forwarder
{
    /// <summary>About as long as a node takes until it looks for a leader again.</summary>
    private const uint PollAgainMs = 50;

    /// <summary>Sends one to a node; one that can't be sent, or whose answer will not come, is refused.</summary>
    public void ForwardAside(NodeId? to, PartitionId partition, in PendingRequest request, bool isLargeStep)
    {
        Forwarded forwarded = Track(request, ForwardKind.Aside, partition);
        forwarded.IsLargeStep = isLargeStep;
        if (to is { } node)
        {
            RefuseAsidesElsewhere(forwarded.Lane, node);
        }

        if (to is not { } known || !TrySend(forwarded, known))
        {
            RefuseAside(forwarded);
        }
    }

    // The other node may stand still, and hold a poll until its deadline: who polls again is told of changes by the one that leads.
    private void RefuseAsidesElsewhere(ForwardLane lane, NodeId leader)
    {
        if (lane.Asides > 0 && lane.AsideTarget != leader)
        {
            TakeInFlight(forwarded => forwarded.Lane == lane && forwarded.Kind == ForwardKind.Aside);
            foreach (Forwarded aside in _taken)
            {
                GiveUpAside(aside);
            }
        }
    }

    // A read changes nothing, and a step of a transaction that did something can be taken back or repeated: but for the one that decides.
    // A batch decides too.
    private void GiveUpAside(Forwarded sent)
    {
        if (sent.Request.Operation is Operation.Decide or Operation.Batch)
        {
            AnswerUnknown(sent, "the transaction's coordinator did not reply; the transaction may have been committed");
        }
        else
        {
            RefuseAside(sent);
        }
    }

    private void RefuseAside(Forwarded forwarded)
    {
        forwarded.Request.Session.Refuse(
            options.Self,
            forwarded.Request.Id,
            FaultCode.NoLeader,
            Outcome.NotApplied,
            "this replica can't stream changes; retry on another replica",
            PollAgainMs);
        Complete(forwarded, WriteEffect.None);
    }
}
