using System.Text;

namespace Holdfast.Search;

/// <summary>Fails a search command. Clients match some of the messages, which are therefore sent without an error code.</summary>
public sealed class SearchException(string message) : FormatException(message)
{
    private const int MaxQuotedBytes = 80;

    public static SearchException Unsupported(string feature) => new($"ERR Holdfast does not support {feature}");

    public static SearchException NeedsUpgrade(string feature) => new($"ERR {feature} is available only when all nodes have been upgraded");

    public static SearchException OverLimit(string subject, long limit, string unit) =>
        new($"ERR {subject} exceeds the limit of {limit} {unit}");

    /// <summary>The start of a client's text, for a message.</summary>
    public static string Quote(ReadOnlySpan<byte> text, int maxBytes = MaxQuotedBytes) =>
        Encoding.UTF8.GetString(text[..Math.Min(text.Length, maxBytes)]);

    public static SearchException TooManyChanges() => new("ERR too many keys changed during the query; retry");
}
