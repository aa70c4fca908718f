using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.LongWork;
using Holdfast.Runtime.Data.Requests;

namespace Holdfast.Runtime.Data.Routing;

/// <summary>
/// A request on its way to the leader of its partition. The router decodes into it and fills it in, because a <see cref="Api.Request"/>
/// is too large to copy. Once it reaches a stage of the leader, it is valid, and this engine leads <see cref="Replica"/>.
/// </summary>
internal ref struct LeaderRequest(EngineSession session)
{
    // A field, because a property would copy the request on every use.
    public Request Request;

    public EngineSession Session { get; } = session;

    public ReadOnlySpan<byte> Encoded { get; set; }

    public long DeadlineMicros { get; set; }

    public PartitionReplica Replica { get; set; } = null!;

    public Slot Slot { get; set; }

    /// <summary>Whether it has just passed <see cref="RequestCheck"/>, which has set <see cref="IsSpread"/>.</summary>
    public bool IsChecked { get; set; }

    /// <summary>Whether its keys are in several partitions. <see cref="Replica"/> is then its home partition.</summary>
    public bool IsSpread { get; set; }

    public readonly PartitionId Partition => Replica.Group.Partition;

    /// <summary>Identifies it among the replica's <see cref="LargeWrites"/>.</summary>
    public readonly WriteKey Key => new(Session, Request.Id, DeadlineMicros);

    public RunKey RunKey => RunKey.Of(Session, Request);

    /// <summary>Whether it is a forwarded write without a number. Its client's later writes could overtake a retry.</summary>
    public readonly bool CannotBeSentBack => Request is { IsInOrder: false, Follows: not null };

    /// <summary>Copies the request, so that it can wait.</summary>
    public readonly PendingRequest Keep() => PendingRequest.Keep(Session, Encoded, Request, DeadlineMicros);
}
