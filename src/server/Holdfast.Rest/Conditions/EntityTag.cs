using System.Globalization;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Rest.Calls;

namespace Holdfast.Rest.Conditions;

/// <summary>
/// The tags of a key's forms (RFC 9110 §8.8.3): <c>"5"</c> is the raw value of revision 5, and <c>"5-json"</c> its JSON. That of a key that expires
/// says when, which changes by itself, so its tag does too: <c>"5-json-1234"</c>.
/// </summary>
internal static class EntityTag
{
    private const string Json = "-json";

    /// <summary>The tag of the raw value.</summary>
    public static string Of(Revision revision) => $"\"{revision}\"";

    /// <summary>The tag of the JSON.</summary>
    public static string OfJson(in Reply reply) => reply.TimeToLiveMs == 0
        ? $"\"{reply.Revision}{Json}\""
        : string.Create(CultureInfo.InvariantCulture, $"\"{reply.Revision}{Json}-{reply.TimeToLiveMs}\"");

    /// <summary>The revision that a tag of any form is of; <see cref="Revision.None"/> when it is none of ours.</summary>
    public static Revision RevisionOf(ReadOnlySpan<char> tag)
    {
        ReadOnlySpan<char> text = tag.Trim('"');
        int end = text.IndexOf(Json, StringComparison.Ordinal);
        return ulong.TryParse(end < 0 ? text : text[..end], NumberStyles.None, CultureInfo.InvariantCulture, out ulong revision)
            && revision <= CallOptions.MaxRevision
            ? new Revision(revision)
            : Revision.None;
    }
}
