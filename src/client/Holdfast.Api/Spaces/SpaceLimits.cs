namespace Holdfast.Api;

/// <summary>The limits of etcd keyspaces. The state machine checks them, so a released limit never changes.</summary>
public static class SpaceLimits
{
    /// <summary>The longest key, in bytes.</summary>
    public const int MaxKeyBytes = 4096;

    /// <summary>The longest value, in bytes. An event with its previous value always fits a reply.</summary>
    public const int MaxValueBytes = MaxRequestBytes - (2 * MaxKeyBytes);

    /// <summary>The longest request, in bytes.</summary>
    public const int MaxRequestBytes = 16 * 1024 * 1024;

    /// <summary>The most compares and operations of a transaction, including those of nested ones.</summary>
    public const int MaxOperations = 10_000;

    /// <summary>The most keys that a transaction may visit, not counting its largest compare or operation.</summary>
    public const int MaxVisitedKeys = 500_000;

    /// <summary>The deepest nesting of transactions.</summary>
    public const int MaxDepth = 32;

    /// <summary>The shortest TTL of a lease, in seconds. A shorter one is raised to this.</summary>
    public const long MinLeaseSeconds = 2;

    /// <summary>The longest TTL of a lease, in seconds.</summary>
    public const long MaxLeaseSeconds = 9_000_000_000;
}
