namespace Holdfast.Api;

/// <summary>The state of a space after a call. Every reply has it.</summary>
/// <param name="Revision">The current revision. A space that was never written is at 1.</param>
/// <param name="Compacted">The lowest revision that can be read; zero if the space was never compacted.</param>
/// <param name="Restores">How often the space was restored or imported.</param>
public readonly record struct SpaceHeader(long Revision, long Compacted, long Restores);

/// <summary>A successful reply.</summary>
/// <typeparam name="TResult">The result of the call.</typeparam>
public readonly record struct SpaceReply<TResult>(SpaceHeader Header, TResult Result);

/// <summary>One version of a key. A deletion has only the key and <paramref name="ModRevision"/>.</summary>
/// <param name="Key">The key.</param>
/// <param name="Value">The value.</param>
/// <param name="CreateRevision">The revision that created the key.</param>
/// <param name="ModRevision">The revision of this version.</param>
/// <param name="Version">The number of puts since the key was created.</param>
/// <param name="Lease">The lease; zero for none.</param>
public sealed record SpaceKeyValue(
    ReadOnlyMemory<byte> Key, ReadOnlyMemory<byte> Value, long CreateRevision, long ModRevision, long Version, long Lease);

/// <summary>The result of a <see cref="SpaceOperation"/>.</summary>
/// <param name="Revision">The space's revision after the operation. It is the new one once the transaction has changed a key.</param>
public abstract record SpaceResult(long Revision);

/// <summary>The keys of a range.</summary>
/// <param name="Revision">The space's revision, even if the range was read at an earlier one.</param>
/// <param name="Items">The keys.</param>
/// <param name="More">Whether the limit or the page size left keys out.</param>
/// <param name="Count">The number of keys in the range, regardless of filters and limits.</param>
public sealed record SpaceRangeResult(long Revision, IReadOnlyList<SpaceKeyValue> Items, bool More, long Count) : SpaceResult(Revision);

/// <summary>The result of a put, with the replaced version if there was one and it was requested.</summary>
public sealed record SpacePutResult(long Revision, SpaceKeyValue? Previous) : SpaceResult(Revision);

/// <summary>The number of deleted keys, and their last versions if they were requested.</summary>
public sealed record SpaceDeleteResult(long Revision, long Deleted, IReadOnlyList<SpaceKeyValue> Previous) : SpaceResult(Revision);

/// <summary>Which branch of a transaction ran, and the results of its operations.</summary>
public sealed record SpaceTxnResult(long Revision, bool Succeeded, IReadOnlyList<SpaceResult> Results) : SpaceResult(Revision);

/// <summary>A lease and the TTL in seconds that it was granted with. The TTL is zero if there is no such lease.</summary>
public readonly record struct SpaceLease(long Id, long Seconds);

/// <summary>A lease with its remaining whole seconds, and its keys if they were requested.</summary>
public sealed record SpaceLeaseState(SpaceLease Lease, long RemainingSeconds, IReadOnlyList<ReadOnlyMemory<byte>> Keys);

/// <summary>The size of a space.</summary>
/// <param name="Exists">Whether it was created or written to.</param>
/// <param name="Keys">The number of current keys.</param>
/// <param name="Versions">The number of stored versions, including deletions.</param>
/// <param name="Leases">The number of leases.</param>
/// <param name="Bytes">The bytes that it takes in a snapshot.</param>
public readonly record struct SpaceSize(bool Exists, long Keys, long Versions, long Leases, long Bytes)
{
    /// <summary>Whether it has keys or leases, which clients would miss if it were replaced.</summary>
    public bool IsInUse => Keys + Leases > 0;
}

/// <summary>A put or a deletion, with the replaced version if there was one and it was requested.</summary>
public sealed record SpaceEvent(SpaceKeyValue Item, SpaceKeyValue? Previous)
{
    /// <summary>Whether the key was deleted.</summary>
    public bool IsDeletion => Item.Version == 0;
}

/// <summary>A place in the events of a space: before the event with an index, counted over all events of a revision.</summary>
public readonly record struct SpacePosition(long Revision, long Index = 0);

/// <summary>A page of events, in order.</summary>
/// <param name="Events">The events.</param>
/// <param name="Next">
/// Where to continue. All earlier revisions are complete. The index is zero unless one revision did not fit the page.
/// </param>
public sealed record SpaceChanges(IReadOnlyList<SpaceEvent> Events, SpacePosition Next);
