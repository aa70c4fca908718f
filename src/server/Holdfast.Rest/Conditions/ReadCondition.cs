using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Rest.Calls;
using Holdfast.Rest.Problems;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Rest.Conditions;

/// <summary>
/// On what condition a read answers with the value, from <c>If-Match</c> and <c>If-None-Match</c>, in this order (RFC 9110 §13.2.2). The first speaks of the
/// key's revision, the second of the form that the client has.
/// </summary>
internal readonly record struct ReadCondition(TagList Match, TagList NoneMatch)
{
    /// <summary>Reads the condition of a call. An If-None-Match that can't be read asks nothing: the whole answer is never wrong.</summary>
    public static Problem? Read(RestCall call, out ReadCondition condition)
    {
        IHeaderDictionary headers = call.Http.Request.Headers;
        bool valid = TagList.TryRead(headers.IfMatch, out TagList match);
        TagList.TryRead(headers.IfNoneMatch, out TagList noneMatch);
        condition = new ReadCondition(match, noneMatch);
        return valid ? null : Problem.Of(FaultCode.BadRequest, "If-Match must be * or quoted revisions, such as \"5\" or \"5\", \"6\".");
    }

    /// <summary>Refuses a read of a key that has another revision.</summary>
    public Problem? Check(Revision revision) => !Match.IsGiven || Match.IsAny || Match.Revisions(strongly: true).Contains(revision)
        ? null
        : Problem.Of(FaultCode.ConditionFailed, "The key's revision does not match If-Match.") with { Revision = revision };

    /// <summary>Whether the client has the form with this tag.</summary>
    public bool HasAlready(string tag) => NoneMatch.Names(tag);
}
