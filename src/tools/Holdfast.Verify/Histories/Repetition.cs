namespace Holdfast.Verify;

/// <summary>By what a write that is sent again is known for the same.</summary>
public enum Repetition
{
    /// <summary>By nothing: the client sends it once.</summary>
    None,

    /// <summary>By an idempotency token.</summary>
    Token,

    /// <summary>By its number in a session of the client's with the partition.</summary>
    Session,
}
