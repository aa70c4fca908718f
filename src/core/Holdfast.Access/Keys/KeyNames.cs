using System.Text;
using Holdfast.Api;

namespace Holdfast.Access;

/// <summary>Hides the names of keys that a user may not read, where diagnostics would show them.</summary>
public static class KeyNames
{
    /// <summary>The text that replaces a hidden name.</summary>
    public const string Hidden = "(hidden)";

    private const string KeyspaceChannel = "__keyspace@";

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

    /// <summary>
    /// The sentence of an event, as a user may see it. Events are stored as sentences, also by older versions, with names in quotes. A name
    /// may itself contain quotes, so everything from the first quote to the last is hidden unless it is one readable name.
    /// </summary>
    public static string Show(ClusterEvent happened, User user)
    {
        string text = happened.What;
        int first = MaySeePrefix(user, []) ? -1 : FindFirstQuote(happened);
        if (first < 0)
        {
            return text;
        }

        // A long sentence is cut, and may have lost its last quote.
        int last = text.LastIndexOf('\'');
        if (last == first || text.EndsWith('…'))
        {
            return text[..first] + Hidden;
        }

        string name = text[(first + 1)..last];
        bool isReadable = happened.Kind == EventKind.Data && !name.Contains('\'') && MaySeePrefix(user, Encoding.UTF8.GetBytes(name));
        return isReadable ? text : text[..first] + Hidden + text[(last + 1)..];
    }

    private static int FindFirstQuote(ClusterEvent happened)
    {
        string text = happened.What;
        if (happened.Kind == EventKind.Data)
        {
            return text.IndexOf('\'');
        }

        bool namesKey = text.EndsWith("no right to the key", StringComparison.Ordinal)
            || text.Contains(KeyspaceChannel, StringComparison.Ordinal);
        int refused = namesKey && happened.Kind == EventKind.Access ? text.IndexOf(" was refused ", StringComparison.Ordinal) : -1;
        return refused < 0 ? -1 : text.IndexOf('\'', refused);
    }
}
