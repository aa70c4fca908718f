namespace Holdfast.Rest.Locks;

/// <summary>The answer to who got or renewed a lock: its token, and the ms for which it is kept.</summary>
internal readonly record struct HeldLockBody(ulong Token, long Ttl);

/// <summary>What is known of a lock that somebody has. Of another key there, only when it goes.</summary>
internal readonly record struct LockBody(ulong? Token, string? Owner, ulong? Ttl);

/// <summary>The answer to a release: whether the lock was held with that token.</summary>
internal readonly record struct ReleasedLockBody(bool Released);
