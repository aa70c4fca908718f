using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Resp.Databases;

namespace Holdfast.Resp.Replies;

/// <summary>
/// The reply to a command that requests all keys of partitions. Its requests are made with one layout, so that no key is missed or
/// seen twice. If slots have moved since, it waits for its other requests, and then repeats with the newer layout (docs/adr/0085).
/// </summary>
/// <param name="layout">The layout at the start of the command.</param>
internal abstract class PartitionedReply(SlotLayout layout) : GatheredReply
{
    private long _sentMs;
    private long? _deadlineMs;
    private bool _awaitsTimer;

    /// <summary>The layout that the requests are made with.</summary>
    protected SlotLayout Layout { get; private set; } = layout;

    /// <summary>Whether <see cref="Repeat"/> is due. Until then, the command must neither send requests nor finish.</summary>
    protected bool HasMoved { get; private set; }

    /// <inheritdoc/>
    public sealed override void OnReply(RespSession session, int part, in Reply reply)
    {
        if (_awaitsTimer)
        {
            (_awaitsTimer, Outstanding) = (false, 0);
        }
        else if (reply.Fault == FaultCode.Moved && MayRepeat(session))
        {
            HasMoved = true;
            Outstanding--;
        }
        else
        {
            base.OnReply(session, part, reply);
        }

        if (!HasMoved || Outstanding > 0 || Failed)
        {
            return;
        }

        if (LayoutOf(session) == Layout && reply.Id != RequestId.Of(Number, RequestId.TimerPart))
        {
            // This node has not learned of the move yet.
            (_awaitsTimer, Outstanding) = (true, 1);
            ReplyLater(session, RequestId.TimerPart, MovedRetryMs);
            return;
        }

        HasMoved = false;
        UpdateLayout(session);
        Repeat(session);
    }

    /// <summary>Sends the requests again whose results depend on the old layout. None is in flight.</summary>
    protected abstract void Repeat(RespSession session);

    /// <summary>The newest layout.</summary>
    protected virtual SlotLayout LayoutOf(RespSession session) => session.Layout;

    /// <summary>Takes the newest layout. No result that was requested with the old one may be in use.</summary>
    protected void UpdateLayout(RespSession session) =>
        (Layout, _deadlineMs) = (LayoutOf(session), LayoutOf(session) == Layout ? _deadlineMs : null);

    /// <summary>Sends a request on all keys of a partition. By default, the part of its id is the partition.</summary>
    protected void SendTo(RespSession session, PartitionId partition, Request request, int? part = null)
    {
        // An index has only the partition's current slots, also for a search of a snapshot.
        request.SlotVersion = !request.Cut.IsNone && request.Operation != Operation.Search ? ReadSnapshot.SlotVersionFor(session)
            : Layout.HasChanged ? Layout.VersionOf(partition)
            : null;
        (request.Partition, request.Id) = (partition, RequestId.Of(Number, part ?? (int)partition.Value));
        _sentMs = session.Context.NowMs;
        Outstanding++;
        session.Send(request);
    }

    // As long as the layout changes, a resize makes progress. Otherwise the command times out, or just fails if it has no timers.
    private bool MayRepeat(RespSession session)
    {
        uint timeoutMs = session.Options.RequestTimeoutMs is > 0 and var own ? own : Limits.DefaultTimeoutMs;
        return LayoutOf(session) != Layout || (!session.Context.IsCall && session.Context.NowMs < (_deadlineMs ??= _sentMs + timeoutMs));
    }
}
