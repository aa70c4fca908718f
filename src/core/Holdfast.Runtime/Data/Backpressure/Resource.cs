namespace Holdfast.Runtime.Data.Backpressure;

/// <summary>The reasons for which a request waits in <see cref="PartitionQueues"/>.</summary>
[Flags]
internal enum Resource
{
    None = 0,

    /// <summary>An earlier request of its client.</summary>
    Turn = 1 << 0,

    /// <summary>A leader that can take requests: one is known, and the requests that need a retry have been sent to it.</summary>
    Leader = 1 << 1,

    /// <summary>Room among the requests that this node has in flight to the partition.</summary>
    Window = 1 << 2,

    /// <summary>Room in the connection to the leader. Only large requests need it.</summary>
    Connection = 1 << 3,

    /// <summary>The replies to its client's requests that were forwarded before this node became the leader.</summary>
    Retries = 1 << 4,

    /// <summary>A state that the leader reaches by itself, such as a feature level or a settled clock.</summary>
    Readiness = 1 << 5,

    /// <summary>Memory or quota that evictions or a compaction are about to free.</summary>
    Space = 1 << 6,

    /// <summary>The part of the uncommitted log that is for this node's own writes.</summary>
    LocalLog = 1 << 7,

    /// <summary>The part that is for the writes of other nodes.</summary>
    ForwardedLog = 1 << 8,

    /// <summary>The engine's memory for log entries.</summary>
    LogMemory = 1 << 9,

    /// <summary>The engine's memory for the replies of writes.</summary>
    ReplyMemory = 1 << 10,

    /// <summary>The replies to its forwarded client's earlier reads. Applying the write would force them out, without room.</summary>
    EarlierReads = 1 << 11,

    /// <summary>The engine's memory for forwarded writes that are proposed in pieces. See <see cref="Placeholders"/>.</summary>
    PieceMemory = 1 << 12,

    /// <summary>The same for forwarded scripts, and transactions across partitions.</summary>
    CoordinationMemory = 1 << 13,
}
