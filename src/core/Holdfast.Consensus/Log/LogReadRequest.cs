using Holdfast.Primitives;

namespace Holdfast.Consensus;

/// <summary>
/// A leader needs entries that are only on its disk. Reply with <see cref="RaftNode.LogRead"/> or <see cref="RaftNode.LogUnreadable"/>,
/// now or later.
/// </summary>
/// <param name="To">The follower that they are for.</param>
/// <param name="First">The first entry.</param>
/// <param name="Last">The last entry that may be read. All up to it are committed, and durable here.</param>
/// <param name="MaxBytes">About how many bytes can be sent.</param>
public readonly record struct LogReadRequest(ReplicaId To, LogIndex First, LogIndex Last, int MaxBytes);
