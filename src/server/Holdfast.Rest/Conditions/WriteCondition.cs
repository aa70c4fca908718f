using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Rest.Calls;
using Holdfast.Rest.Problems;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Rest.Conditions;

/// <summary>
/// On what condition a write takes effect, from <c>If-Match</c> and <c>If-None-Match</c> (RFC 9110 §13.1), as the store has it: nothing, present, absent, or
/// one revision. The default is none.
/// </summary>
internal readonly record struct WriteCondition(RequestFlags Flags, Revision Revision)
{
    /// <summary>A revision that no key has.</summary>
    private static readonly Revision Never = new(CallOptions.MaxRevision);

    /// <summary>
    /// Of a condition that the store has no word for, such as one of two revisions: whether it holds for a revision, <see cref="Revision.None"/> being
    /// that of an absent key. Then the store is told <see cref="Of"/> the revision that the key has.
    /// </summary>
    public Func<Revision, bool>? Holds { get; private init; }

    /// <summary>The condition that a key has this revision, or is absent when it is none.</summary>
    public static WriteCondition Of(Revision revision) =>
        revision == Revision.None ? new(RequestFlags.IfAbsent, default) : new(RequestFlags.IfRevision, revision);

    /// <summary>Reads the condition of a call.</summary>
    public static Problem? Read(RestCall call, out WriteCondition condition)
    {
        condition = default;
        IHeaderDictionary headers = call.Http.Request.Headers;
        if (!TagList.TryRead(headers.IfMatch, out TagList match))
        {
            return Problem.Of(FaultCode.BadRequest, "If-Match must be * or quoted revisions, such as \"5\" or \"5\", \"6\".");
        }

        if (!TagList.TryRead(headers.IfNoneMatch, out TagList noneMatch))
        {
            return Problem.Of(FaultCode.BadRequest, "If-None-Match must be * or quoted revisions, such as \"5\", \"6\".");
        }

        if (match.IsGiven || noneMatch.IsGiven)
        {
            condition = match.IsGiven && !match.IsAny ? OfRevisions(match, noneMatch) : OfOthers(match, noneMatch);
        }

        return null;
    }

    private static WriteCondition OfRevisions(in TagList match, in TagList noneMatch)
    {
        Revision[] left = noneMatch.IsAny ? [] : [.. match.Revisions(strongly: true).Except(noneMatch.Revisions(strongly: false))];
        return left.Length > 1 ? Of(Never) with { Holds = left.Contains } : Of(left.Length == 1 ? left[0] : Never);
    }

    private static WriteCondition OfOthers(in TagList match, in TagList noneMatch)
    {
        if (noneMatch.IsAny)
        {
            return match.IsAny ? Of(Never) : Of(Revision.None);
        }

        bool isPresent = match.IsAny;
        Revision[] excluded = noneMatch.Revisions(strongly: false);
        return excluded.Length > 0
            ? Of(Never) with { Holds = revision => !(isPresent && revision == Revision.None) && !excluded.Contains(revision) }
            : new(isPresent ? RequestFlags.IfPresent : RequestFlags.None, default);
    }
}
