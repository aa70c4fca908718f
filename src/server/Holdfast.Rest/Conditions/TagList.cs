using Holdfast.Primitives;
using Microsoft.Extensions.Primitives;
using Microsoft.Net.Http.Headers;

namespace Holdfast.Rest.Conditions;

/// <summary>What <c>If-Match</c> or <c>If-None-Match</c> lists: <c>*</c>, or tags. The default is a header that was not sent.</summary>
internal readonly struct TagList
{
    private readonly IList<EntityTagHeaderValue>? _tags;

    private TagList(IList<EntityTagHeaderValue> tags) => _tags = tags;

    /// <summary>Whether the header was sent.</summary>
    public bool IsGiven => _tags is not null;

    /// <summary>Whether it is <c>*</c>: anything that exists.</summary>
    public bool IsAny => _tags is [var tag] && tag.Equals(EntityTagHeaderValue.Any);

    /// <summary>Reads a header; false when it is neither a star nor tags in quotes.</summary>
    public static bool TryRead(StringValues header, out TagList list)
    {
        list = default;
        if (header.Count == 0)
        {
            return true;
        }

        if (!EntityTagHeaderValue.TryParseStrictList([.. header.OfType<string>()], out IList<EntityTagHeaderValue>? tags)
            || (tags.Count > 1 && tags.Contains(EntityTagHeaderValue.Any)))
        {
            return false;
        }

        list = new TagList(tags);
        return true;
    }

    /// <summary>The revisions that it names, each once. <paramref name="strongly"/>: weak tags name none.</summary>
    public Revision[] Revisions(bool strongly) =>
    [
        .. (_tags ?? []).Where(tag => !strongly || !tag.IsWeak)
            .Select(tag => EntityTag.RevisionOf(tag.Tag))
            .Where(revision => revision != Revision.None)
            .Distinct(),
    ];

    /// <summary>Whether it names the form with this tag, compared weakly.</summary>
    public bool Names(string tag) => IsAny || (_tags ?? []).Any(listed => listed.Tag == tag);
}
