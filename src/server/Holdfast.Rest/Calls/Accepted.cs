using Microsoft.Extensions.Primitives;
using Microsoft.Net.Http.Headers;

namespace Holdfast.Rest.Calls;

/// <summary>What a client would rather have, from <c>Accept</c> (RFC 9110 §12.5.1).</summary>
internal static class Accepted
{
    private const int Exact = 3;

    /// <summary>
    /// Whether the client asks for <paramref name="offered"/> in place of the <paramref name="over"/>, the usual form: it likes it better, or as much and names it. One
    /// that accepts neither gets the usual form.
    /// </summary>
    public static bool Prefers(StringValues accept, string offered, string over)
    {
        if (accept.Count == 0 || accept == "*/*" || !MediaTypeHeaderValue.TryParseList([.. accept.OfType<string>()], out IList<MediaTypeHeaderValue>? ranges))
        {
            return false;
        }

        (int precision, double quality) = Find(ranges, offered);
        double usualQuality = Find(ranges, over).Quality;
        return quality > usualQuality || (quality == usualQuality && quality > 0 && precision == Exact);
    }

    /// <summary>The most specific range that a type is in, and how much the client likes that; zero when it is in none.</summary>
    private static (int Precision, double Quality) Find(IList<MediaTypeHeaderValue> ranges, string type)
    {
        var best = (Precision: 0, Quality: 0.0);
        foreach (MediaTypeHeaderValue range in ranges)
        {
            int precision = range.MediaType.Equals(type, StringComparison.OrdinalIgnoreCase) ? Exact
                : range.MatchesAllTypes ? 1
                : range.MatchesAllSubTypes && type.StartsWith($"{range.Type}/", StringComparison.OrdinalIgnoreCase) ? 2
                : 0;
            best = precision > best.Precision ? (precision, range.Quality ?? 1) : best;
        }

        return best;
    }
}
