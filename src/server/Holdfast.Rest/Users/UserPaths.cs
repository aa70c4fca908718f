namespace Holdfast.Rest.Users;

/// <summary>Writes the names of users and secrets as segments of a path.</summary>
/// <remarks>
/// HTTP clients resolve the segments <c>.</c> and <c>..</c>, even if they are percent-encoded. These two names therefore get a trailing
/// space, which no name can contain.
/// </remarks>
public static class UserPaths
{
    /// <summary>The percent-encoded segment for a name.</summary>
    public static string Segment(string name) => Uri.EscapeDataString(name is "." or ".." ? name + " " : name);

    /// <summary>The name in a decoded segment.</summary>
    internal static string Name(string segment) => segment is ". " or ".. " ? segment[..^1] : segment;
}
