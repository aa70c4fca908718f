using Holdfast.Api;

namespace Holdfast.Access;

/// <summary>Something that an operator may have to account for later. It never holds a secret or a value.</summary>
/// <param name="Event">What happened: <c>login</c>, <c>refusal</c>, <c>user</c>, <c>cluster</c>, <c>clear</c>, <c>flush</c> or
/// <c>restore</c>.</param>
/// <param name="User">For whom.</param>
/// <param name="Caller">From where; null where the program itself did it.</param>
/// <param name="By">How the user showed who it is.</param>
/// <param name="What">What was asked, such as a command's name with its key or prefix.</param>
/// <param name="Outcome">How it ended: <c>done</c>, or why not.</param>
public sealed record AccessEvent(string Event, string User, Caller? Caller, LoginKind By, string What, string Outcome)
{
    /// <summary>The outcome of what was done.</summary>
    public const string IsDone = "done";

    /// <summary>What was done, in a sentence; null when it wasn't, or changed nothing.</summary>
    public string? Done { get; init; }

    /// <summary>The key that <see cref="Done"/> names.</summary>
    public KeyMention Key { get; init; }

    /// <summary>Whether this is a refusal whose <see cref="What"/> contains a key.</summary>
    public bool IsAboutKey { get; init; }
}

/// <summary>Takes what operators may have to account for. Thread-safe, quick, and never waits.</summary>
public interface IAccessLog
{
    /// <summary>Takes an event.</summary>
    void Note(AccessEvent happened);

    /// <summary>A refusal came again that was noted within the last minute. Whoever counts them counts this.</summary>
    void NoteAgain(AccessEvent happened)
    {
        // A log has a line of it.
    }
}
