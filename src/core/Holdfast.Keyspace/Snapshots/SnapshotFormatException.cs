using System.Diagnostics.CodeAnalysis;

namespace Holdfast.Keyspace;

/// <summary>The bytes are not an intact snapshot, or not of this keyspace. The message says what is wrong.</summary>
public sealed class SnapshotFormatException(string message) : Exception(message)
{
    /// <summary>
    /// Whether the bytes are as they were written, and the keys are not what they were counted as: memory changed before they were written.
    /// </summary>
    public bool IsOfSpoiledState { get; private init; }

    internal static void Require([DoesNotReturnIf(false)] bool condition, string fault)
    {
        if (!condition)
        {
            throw Because(fault);
        }
    }

    internal static void RequireState([DoesNotReturnIf(false)] bool condition, string fault)
    {
        if (!condition)
        {
            throw new SnapshotFormatException($"not a usable snapshot: {fault}") { IsOfSpoiledState = true };
        }
    }

    internal static SnapshotFormatException Because(string fault) => new($"not a usable snapshot: {fault}");
}
