namespace Holdfast.EtcdWatch;

/// <summary>A message to the client. One that has no events and is neither created nor canceled reports progress.</summary>
/// <param name="WatchId">The watcher, or <see cref="NoWatcher"/>.</param>
/// <param name="Revision">The header's revision. Events (unless a fragment) and progress are complete up to it.</param>
public sealed record WatchResponse(long WatchId, long Revision)
{
    /// <summary>The ID in the refusal of a watcher, and in the progress of a whole stream.</summary>
    public const long NoWatcher = -1;

    /// <summary>The events, in order.</summary>
    public IReadOnlyList<WatchEvent> Events { get; init; } = [];

    /// <summary>Whether the revision continues in the next response of the stream.</summary>
    public bool IsFragment { get; init; }

    /// <summary>Whether it answers a request to create a watcher.</summary>
    public bool IsCreated { get; init; }

    /// <summary>Whether the watcher has ended or was refused.</summary>
    public bool IsCanceled { get; init; }

    /// <summary>If positive, the watcher ended because it can't get the events before this revision.</summary>
    public long CompactRevision { get; init; }

    /// <summary>Why the watcher was refused or canceled; may be empty.</summary>
    public string CancelReason { get; init; } = "";

    /// <summary>What its events add to the stream's backlog.</summary>
    internal long Charge { get; init; }
}
