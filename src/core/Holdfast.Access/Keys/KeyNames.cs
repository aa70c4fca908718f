using System.Text;
using Holdfast.Api;

namespace Holdfast.Access;

/// <summary>Hides the names of keys that a user may not read, where diagnostics would show them.</summary>
public static class KeyNames
{
    /// <summary>The text that replaces a hidden name.</summary>
    public const string Hidden = "(hidden)";

    /// <summary>Whether a user may read every key that begins with a prefix.</summary>
    public static bool MaySeePrefix(User user, ReadOnlySpan<byte> prefix) =>
        user.Permissions.VisibleKeys.AllowsRange(prefix, KeyRange.EndOfPrefix(prefix), KeyAccess.Read);

    /// <summary>Whether a user may see the name of a channel. That of a key's notifications contains the key.</summary>
    public static bool MaySeeChannel(User user, ReadOnlySpan<byte> channel)
    {
        // These names mix the key with a field or an event.
        if (channel.StartsWith("__subkeyspace"u8))
        {
            return MaySeePrefix(user, []);
        }

        int end = channel.StartsWith("__keyspace@"u8) ? channel.IndexOf("__:"u8) : -1;
        return end < 0 || user.Permissions.VisibleKeys.Allows(channel[(end + "__:".Length)..], KeyAccess.Read);
    }

    /// <summary>The command, key or channel of a refusal, as a user may see it.</summary>
    public static string Show(Refusal refusal, User user) => refusal.Reason switch
    {
        "key" when !user.Permissions.VisibleKeys.Allows(Encoding.UTF8.GetBytes(refusal.What), KeyAccess.Read) => Hidden,
        "channel" when !MaySeeChannel(user, Encoding.UTF8.GetBytes(refusal.What)) => Hidden,
        _ => refusal.What,
    };

    /// <summary>The sentence of an event, as a user may see it.</summary>
    public static string Show(ClusterEvent happened, User user)
    {
        string text = happened.What;
        if (happened.Kind == EventKind.Cluster)
        {
            return text;
        }

        // An event of an older version may name a key anywhere.
        KeyMention key = happened.Key ?? new KeyMention(0, text.Length);
        return key.Length == 0 || MaySeePrefix(user, Encoding.UTF8.GetBytes(key.Prefix ?? ""))
            ? text : text[..Math.Min(key.Start, text.Length)] + Hidden + text[Math.Min(key.Start + key.Length, text.Length)..];
    }

    /// <summary>Whether a channel or pattern of keyspace notifications may contain a key.</summary>
    internal static bool IsChannelOfKey(string channel) =>
        channel.Contains("__keyspace@", StringComparison.Ordinal) || channel.Contains("__subkeyspace", StringComparison.Ordinal);
}
