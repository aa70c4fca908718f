namespace Holdfast.Client;

/// <summary>How a lock is taken.</summary>
public sealed record LockOptions
{
    /// <summary>How long the lock outlives a holder who is gone: it is renewed each third of that, and what it guards is told to stop an eighth of it before the end.</summary>
    public TimeSpan TimeToLive { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>How long to wait while somebody else has it. Null: not at all, or without end where <c>LockAsync</c> is called.</summary>
    public TimeSpan? Wait { get; init; }

    /// <summary>Who has it, for people to read: at most 256 bytes of UTF-8.</summary>
    public string Owner { get; init; } = $"{Environment.MachineName}:{Environment.ProcessId}";
}
