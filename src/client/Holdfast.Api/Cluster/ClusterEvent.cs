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

    /// <summary>A fixed name for what happened, such as <c>node-down</c>; null for a user's action that 0.4.0 recorded.</summary>
    public string? Code { get; init; }

    /// <summary>The node that it is about; null if no single node was recorded.</summary>
    public uint? Node { get; init; }

    /// <summary>The user who did it; null where nobody did.</summary>
    public string? User { get; init; }

    /// <summary>The address that the user's connection came from; null where nobody did it.</summary>
    public string? From { get; init; }

    /// <summary>The key that <see cref="What"/> names; null if that was not recorded, as before 0.5.0.</summary>
    public KeyMention? Key { get; init; }
}

/// <summary>Where the sentence of an event names a key. The default stands for a sentence without a key.</summary>
/// <param name="Start">The index of the name's first character.</param>
/// <param name="Length">The length of the name.</param>
/// <param name="Prefix">Only users who may read every key with this prefix may see the name.</param>
public readonly record struct KeyMention(int Start, int Length, string? Prefix = null);
