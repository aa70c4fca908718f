using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Runtime.Data.Drafts.Copies;

/// <summary>Rewrites conditions for the copies of keys in a scratch keyspace, which has its own revisions and no marks.</summary>
internal static class CopyConditions
{
    /// <summary>No key ever has this revision. <see cref="Revision.None"/> would not do, since a deleted key meets it.</summary>
    public static Revision Unmet { get; } = new(ulong.MaxValue);

    /// <summary>The revision to require of a copy, so that the copy meets the condition exactly if the key does.</summary>
    /// <param name="required">The revision that is required of the key.</param>
    /// <param name="actual">The key's revision; none if it is absent.</param>
    /// <param name="copy">The copy's revision; none if there is no copy.</param>
    public static Revision Renumber(Revision required, Revision actual, Revision copy) =>
        required == Revision.None ? required : required == actual && copy != Revision.None ? copy : Unmet;

    /// <summary>Replaces the check of a mark. The commit must repeat the original check if the key seems to have its mark.</summary>
    public static Request WithoutMark(ReadOnlySpan<byte> key, bool hasMark) => hasMark
        ? AbsenceMark.Check(key, Revision.None)
        : new Request { Operation = Operation.Check, Flags = RequestFlags.IfRevision, Revision = Unmet, Key = key };
}
