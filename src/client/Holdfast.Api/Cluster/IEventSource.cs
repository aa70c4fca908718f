namespace Holdfast.Api;

/// <summary>Something that a process saw and its engine can't, such as who was refused. Belongs to the engine's thread from when it is given to it.</summary>
/// <param name="kind">What it is about.</param>
/// <param name="level">How much it matters.</param>
public sealed class SeenEvent(EventKind kind, EventLevel level)
{
    /// <summary>What it is about.</summary>
    public EventKind Kind => kind;

    /// <summary>How much it matters.</summary>
    public EventLevel Level => level;

    /// <summary>What happened, in a sentence.</summary>
    public required string What { get; set; }

    /// <summary>A fixed name for what happened. It goes into debug bundles, so it must never come from a client.</summary>
    public string Code { get; init; } = "";

    /// <summary>The key that the sentence names.</summary>
    public KeyMention Key { get; set; }

    /// <summary>The user who did it; null where nobody did.</summary>
    public string? User { get; init; }

    /// <summary>Where that user asked from.</summary>
    public string? From { get; init; }

    /// <summary>How long ago it was, in ms, when it was given to the engine first.</summary>
    public long AgoMs { get; init; }

    /// <summary>How often it happened. Given again with a higher count it is the same event, and takes the place of what was told before.</summary>
    public long Count { get; set; } = 1;

    /// <summary>The event's id, which the engine gives it.</summary>
    public ulong Id { get; set; }
}

/// <summary>Where an engine gets what its process saw.</summary>
public interface IEventSource
{
    /// <summary>What is new since the last call. The engine's thread calls, some ten times a second.</summary>
    IReadOnlyList<SeenEvent> Take();
}
