using Holdfast.Primitives;

namespace Holdfast.Api;

/// <summary>
/// An absent key has no revision that WATCH could compare, so its partition gives it a mark: a number that the key keeps until it is
/// created, and never gets again (docs/adr/0071). These are the requests that use marks, besides <see cref="Operation.MarkAbsent"/>.
/// </summary>
public static class AbsenceMark
{
    /// <summary>
    /// The <see cref="Request.Argument"/> of such requests. If a <see cref="Operation.Measure"/> or <see cref="Operation.Deadline"/> has it
    /// and finds no key, the reply's revision is the key's mark, if any.
    /// </summary>
    public const long Argument = 0x746E65736261;

    /// <summary>The number in the reply to such a measure if the key has no mark, or one that expires too soon.</summary>
    public const long IsNeeded = 1;

    /// <summary>The check that a key is absent and still has a mark. Without a mark, it only checks that the key is absent.</summary>
    public static Request Check(ReadOnlySpan<byte> key, Revision mark) => new()
    {
        Operation = Operation.Check,
        Flags = RequestFlags.IfAbsent,
        Key = key,
        Revision = mark,
        Argument = mark == Revision.None ? 0 : Argument,
    };

    /// <summary>Whether an operation is a <see cref="Check"/> with a mark.</summary>
    public static bool IsCheck(in Request operation) =>
        operation is { Operation: Operation.Check, Argument: Argument, Flags: RequestFlags.IfAbsent };

    /// <summary>
    /// Whether a put or delete is of a key that was created in a private copy, such as a script's. It ends the key's mark, even if it
    /// leaves the key absent.
    /// </summary>
    public static bool IsTransient(in Request operation) =>
        operation is { Operation: Operation.Put or Operation.Delete, Argument: Argument };
}
