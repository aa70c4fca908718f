using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Access;

/// <summary>Which channels a user may use. Immutable.</summary>
internal sealed class ChannelRights(IEnumerable<string> patterns)
{
    private readonly byte[][] _patterns = [.. patterns.Select(Encoding.UTF8.GetBytes)];

    /// <summary>No channel.</summary>
    public static ChannelRights None { get; } = new([]);

    /// <summary>Whether every channel is allowed.</summary>
    public bool AllowsAll { get; } = patterns.Contains("*");

    /// <summary>Whether a channel may be used, or a pattern of channels: that must be one of these patterns itself, since two can't be compared.</summary>
    public bool Allows(ReadOnlySpan<byte> name, ChannelKind kind)
    {
        if (AllowsAll)
        {
            return true;
        }

        foreach (byte[] pattern in _patterns)
        {
            if (kind == ChannelKind.Pattern ? name.SequenceEqual(pattern) : GlobPattern.Matches(pattern, name))
            {
                return true;
            }
        }

        return false;
    }
}
