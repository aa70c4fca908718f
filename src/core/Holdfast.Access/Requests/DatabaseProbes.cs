using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Access;

/// <summary>
/// The requests that make a read of a whole database atomic (docs/adr/0057). A probe waits for locks like other reads. Its reply has
/// <see cref="ReplyFlags.More"/> if something may have changed after the probe's revision.
/// </summary>
public static class DatabaseProbes
{
    private const long PacedArgument = 1;

    /// <summary>Takes a snapshot that may be delayed, so that frequent ones pause writers for only a small share of the time.</summary>
    public static Request PacedSnapshot => new() { Operation = Operation.Cut, Argument = PacedArgument };

    /// <summary>Whether a request is a <see cref="PacedSnapshot"/>.</summary>
    public static bool IsPacedSnapshot(in Request request) => request is { Operation: Operation.Cut, Argument: PacedArgument };

    /// <summary>Probes for any change of a key with this prefix. The reply's time to live is the partition's time.</summary>
    public static Request ForChanges(ReadOnlySpan<byte> prefix) =>
        new() { Operation = Operation.List, Flags = RequestFlags.IfRevision, Key = prefix, Value = KeyRange.EndOfPrefix(prefix) };

    /// <summary>Counts keys like <see cref="Operation.Count"/> with this argument, and probes for the removal of one of them.</summary>
    public static Request ForRemovals(int database) =>
        new() { Operation = Operation.Count, Flags = RequestFlags.IfRevision, Argument = database };

    /// <summary>Whether a listing or count is a probe.</summary>
    public static bool IsProbe(in Request read) => (read.Flags & RequestFlags.IfRevision) != RequestFlags.None;
}
