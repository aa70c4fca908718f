namespace Holdfast.Api;

/// <summary>What an event is about.</summary>
public enum EventKind
{
    /// <summary>Nodes, partitions and the cluster as a whole.</summary>
    Cluster,

    /// <summary>Many keys at once.</summary>
    Data,

    /// <summary>Who may do what, and who was refused.</summary>
    Access,
}

/// <summary>How much an event matters.</summary>
public enum EventLevel
{
    /// <summary>Good to know.</summary>
    Info,

    /// <summary>Somebody should look at it soon.</summary>
    Warn,

    /// <summary>Something fails, or is about to.</summary>
    Bad,
}

/// <summary>Something that happened in a cluster. It holds no secret and no value.</summary>
/// <param name="Id">Its number: later events have higher ones.</param>
/// <param name="Kind">What it is about.</param>
/// <param name="Level">How much it matters.</param>
/// <param name="What">What happened: a sentence for a person, as plain text.</param>
public sealed record ClusterEvent(ulong Id, EventKind Kind, EventLevel Level, string What)
{
    /// <summary>How many bits of the id tell events of one ms apart.</summary>
    public const int IdBits = 20;

    /// <summary>When it happened.</summary>
    public DateTimeOffset Time => DateTimeOffset.FromUnixTimeMilliseconds((long)(Id >> IdBits));

    /// <summary>The user who did it; null where nobody did.</summary>
    public string? User { get; init; }

    /// <summary>The address that the user's connection came from; null where nobody did it.</summary>
    public string? From { get; init; }
}
