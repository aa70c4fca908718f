using Holdfast.Api;

namespace Holdfast.Runtime.Control.Events;

/// <summary>What an event says of its matter. The numbers are in the log: never change or reuse one.</summary>
internal enum Turn : uint
{
    /// <summary>It happened, once.</summary>
    Happened = 0,

    /// <summary>It began.</summary>
    Began = 1,

    /// <summary>It ended.</summary>
    Ended = 2,
}

/// <summary>Something that a node noticed, before it has a number.</summary>
/// <param name="Matter">What it is about: of all who tell of it one is recorded.</param>
/// <param name="What">What happened; empty where only the matter is to end.</param>
/// <param name="Level">How much it matters.</param>
/// <param name="Turn">What it says of the matter.</param>
/// <param name="AgoMicros">How long ago it was.</param>
internal readonly record struct Occurrence(
    string Matter, string What, EventLevel Level = EventLevel.Info, Turn Turn = Turn.Happened, long AgoMicros = 0)
{
    /// <summary>The event's code, if it is not the first part of <see cref="Matter"/>.</summary>
    public string Code { get; init; } = "";
}
