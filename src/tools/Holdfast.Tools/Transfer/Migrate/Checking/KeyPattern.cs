namespace Holdfast.Transfer.Migrate.Checking;

/// <summary>Keys whose names are built alike, such as <c>session:*:cart</c>.</summary>
internal sealed record KeyPattern
{
    /// <summary>The name, with a star for what differs.</summary>
    public required string Pattern { get; init; }

    /// <summary>How many were seen.</summary>
    public required long Keys { get; init; }

    /// <summary>What they hold, as TYPE says.</summary>
    public required IReadOnlyList<string> Types { get; init; }

    /// <summary>The bytes of all their values.</summary>
    public required long Bytes { get; init; }

    /// <summary>Those of the largest.</summary>
    public required long LargestBytes { get; init; }

    /// <summary>The most elements that one has; zero of strings.</summary>
    public required long MostElements { get; init; }

    /// <summary>How many have a deadline.</summary>
    public required long Expiring { get; init; }

    /// <summary>After how many ms the last of them expires.</summary>
    public required long LongestMs { get; init; }

    /// <summary>The pattern of one key.</summary>
    public static KeyPattern Of(string pattern, SampledKey key) => new()
    {
        Pattern = pattern,
        Keys = 1,
        Types = [key.Type],
        Bytes = key.Bytes,
        LargestBytes = key.Bytes,
        MostElements = key.Type == "string" ? 0 : key.Length,
        Expiring = key.LeftMs >= 0 ? 1 : 0,
        LongestMs = Math.Max(0, key.LeftMs),
    };

    /// <summary>Both in one.</summary>
    public KeyPattern With(KeyPattern other) => this with
    {
        Keys = Keys + other.Keys,
        Types = other.Types.All(Types.Contains) ? Types : [.. Types.Union(other.Types).Order(StringComparer.Ordinal)],
        Bytes = Bytes + other.Bytes,
        LargestBytes = Math.Max(LargestBytes, other.LargestBytes),
        MostElements = Math.Max(MostElements, other.MostElements),
        Expiring = Expiring + other.Expiring,
        LongestMs = Math.Max(LongestMs, other.LongestMs),
    };
}
