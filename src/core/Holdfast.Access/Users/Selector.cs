using Holdfast.Api;

namespace Holdfast.Access;

/// <summary>A set of rules. As in Redis, one set must allow a command together with all its keys and channels. Immutable.</summary>
public sealed record Selector
{
    private readonly ChannelRights _channels = ChannelRights.None;

    /// <summary>Allows nothing.</summary>
    public static Selector None { get; } = new();

    /// <summary>The commands.</summary>
    public CommandRules Commands { get; init; } = CommandRules.None;

    /// <summary>The keys.</summary>
    public KeyRights Keys { get; init; } = KeyRights.None;

    /// <summary>The patterns of the channels.</summary>
    public IReadOnlyList<string> Channels { get; init => (field, _channels) = (value, new ChannelRights(value)); } = [];

    /// <summary>Whether it allows everything.</summary>
    public bool AllowsAll => Commands.AllowsAll && Keys.AllowsAll && _channels.AllowsAll;

    /// <summary>The words that make it.</summary>
    public IReadOnlyList<string> Words =>
        [.. Split(Keys.ToString()), .. Channels.Select(channel => "&" + channel), .. Split(Commands.ToString())];

    /// <summary>Whether it allows a channel; or, as in Redis, a pattern that is word for word one of its own.</summary>
    public bool AllowsChannel(ReadOnlySpan<byte> name, ChannelKind kind) => _channels.Allows(name, kind);

    private static string[] Split(string words) => words.Split(' ', StringSplitOptions.RemoveEmptyEntries);
}
