using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Client.Calls;

/// <summary>A request before it has an id and a deadline, kept for as long as it may have to be sent again.</summary>
internal sealed record Call
{
    public required Operation Operation { get; init; }

    public RequestFlags Flags { get; init; }

    public ReadOnlyMemory<byte> Key { get; init; }

    public ReadOnlyMemory<byte> Value { get; init; }

    public PartitionId Partition { get; init; }

    /// <summary>For a call on all keys of a partition: see <see cref="Request.SlotVersion"/> and <see cref="Answer.HasMoved"/>.</summary>
    public uint? SlotVersion { get; init; }

    public Revision Revision { get; init; }

    public long Argument { get; init; }

    public Expiry Expiry { get; init; }

    /// <summary>How stale a read may be that any replica answers; null: the leader does, or with <see cref="RequestFlags.Stale"/> any.</summary>
    public uint? MaxStalenessMs { get; init; }

    /// <summary>Of a listing: the moment to show; none: now.</summary>
    public TransactionId Cut { get; init; }

    /// <summary>Of a listing: what it tells of keys that hold no string; null: those are left out of one with values.</summary>
    public CollectionsAsked? Collections { get; init; }

    /// <summary>Tells the write from all others; empty when nobody has to.</summary>
    public ReadOnlyMemory<byte> Token { get; init; }

    /// <summary>How long the call may take; null is the client's own timeout.</summary>
    public TimeSpan? Timeout { get; init; }

    /// <summary>Whether it may be repeated when it is unknown whether it took effect.</summary>
    public bool Repeatable { get; init; }

    /// <summary>A value for <see cref="Token"/>.</summary>
    public static ReadOnlyMemory<byte> NewToken() => Guid.NewGuid().ToByteArray();

    /// <summary>This call for all keys that a partition has in a layout.</summary>
    public Call For(PartitionId partition, SlotLayout? layout) =>
        this with { Partition = partition, SlotVersion = partition.Value < layout?.Partitions ? layout.VersionOf(partition) : 0 };

    /// <summary>The request, as it goes out under <paramref name="id"/>.</summary>
    public Request ToRequest(ulong id, uint timeoutMs) => new()
    {
        Operation = Operation,
        Flags = Flags,
        Id = id,
        TimeoutMs = timeoutMs,
        Partition = Partition,

        // Slots don't move in a snapshot, so any version is accepted.
        SlotVersion = Cut.IsNone ? SlotVersion : 0,
        Revision = Revision,
        Argument = Argument,
        Key = Key.Span,
        Value = Value.Span,
        Expiry = Expiry,
        MaxStalenessMs = MaxStalenessMs,
        Token = Token.Span,
        Cut = Cut,
        Collections = Collections,
    };
}
