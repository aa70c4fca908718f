namespace Holdfast.Client;

/// <summary>The last requests of a node that took long.</summary>
/// <param name="ThresholdUs">From how many µs on a request counts as such; negative: none does.</param>
/// <param name="Requests">The requests, the newest first.</param>
public sealed record SlowRequestsInfo(long ThresholdUs, IReadOnlyList<SlowRequestInfo> Requests);

/// <summary>A request that took long.</summary>
/// <param name="Id">Its number, unique since the node started.</param>
/// <param name="Time">When it was answered.</param>
/// <param name="Operation">What it asked, such as <c>put</c>.</param>
/// <param name="Partition">The partition that answered.</param>
/// <param name="Node">The node that answered.</param>
/// <param name="AskedBy"><c>client</c>, or <c>node</c> where another node asked.</param>
/// <param name="DurationUs">From when the node had it until it answered, in µs.</param>
/// <param name="Stages">Where that time went, in order.</param>
public sealed record SlowRequestInfo(
    long Id, DateTimeOffset Time, string Operation, uint Partition, uint Node, string AskedBy, long DurationUs,
    IReadOnlyList<StageInfo> Stages)
{
    /// <summary>The operation in plain words, for display. It is null if the node runs an older version.</summary>
    public string? Description { get; init; }
}

/// <summary>A part of the time that a request took.</summary>
/// <param name="Stage"><c>queued</c>, <c>log</c>, <c>disk</c>, <c>majority</c>, <c>other-node</c> or <c>steps</c>.</param>
/// <param name="Us">How long it was, in µs.</param>
public sealed record StageInfo(string Stage, long Us);
