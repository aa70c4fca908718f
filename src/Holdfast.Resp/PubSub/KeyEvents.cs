using System.Buffers;
using System.Globalization;
using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Resp.Changes;

namespace Holdfast.Resp.PubSub;

/// <summary>
/// Tells those who listen at this node what happens to keys. It reads the feed while somebody listens to channels for that. Used on the first engine's thread.
/// </summary>
internal sealed class KeyEvents(ChangeFeed feed, Func<SharedSettings> shared) : IChangeReader
{
    private static readonly byte[] Ours = "__key"u8.ToArray();

    private readonly HashSet<Subscriptions> _listeners = [];
    private readonly ArrayBufferWriter<byte> _channel = new();
    private SharedClasses _shared = new(SharedSettings.None, null);

    /// <summary>What is told to those who listen to more than these channels. Who names them is told all, if nothing else is set.</summary>
    public KeyEventClasses Classes { get => FindSharedClasses() ?? field; set; }

    /// <summary>Whether events are named after the effect of a change, as in earlier versions, and not as in Redis.</summary>
    public bool UsesLegacyNames { get; set; }

    /// <summary>Whether a name that somebody listens to is that of such channels alone.</summary>
    public static bool IsOurs(ReadOnlySpan<byte> name) => name.StartsWith(Ours);

    /// <summary>Adds or removes a subscriber after its channels have changed.</summary>
    public void Update(Subscriptions subscriber)
    {
        ClientChannels channels = subscriber.Channels;
        if (!channels[ChannelKind.Channel].Any(name => IsOurs(name)) && !channels[ChannelKind.Pattern].Any(pattern => IsOurs(pattern) || Ours.AsSpan().StartsWith(GlobPattern.LiteralPrefix(pattern))))
        {
            if (_listeners.Remove(subscriber) && _listeners.Count == 0)
            {
                feed.Remove(this);
            }
        }
        else if (_listeners.Add(subscriber) && _listeners.Count == 1)
        {
            feed.Add(this);
        }
    }

    /// <inheritdoc/>
    public void OnChange(in ChangeItem change)
    {
        ReadOnlySpan<byte> key = KeyDatabase.NameOf(change.Key);
        string database = KeyDatabase.Of(change.Key).ToString(CultureInfo.InvariantCulture);
        KeyEventClasses wanted = Classes == KeyEventClasses.None ? KeyEventClasses.All : Classes;
        foreach (KeyEvent keyEvent in UsesLegacyNames ? InferredEvents.Of(change) : RecordedEvents.Of(change))
        {
            if ((wanted & KeyEventLetters.ClassOf(keyEvent)) != KeyEventClasses.None)
            {
                byte[] name = Encoding.ASCII.GetBytes(keyEvent.Name());
                Tell(KeyEventClasses.Keyspace, $"__keyspace@{database}__:", key, name, key);
                Tell(KeyEventClasses.Keyevent, $"__keyevent@{database}__:", name, key, key);
            }
        }
    }

    private void Tell(KeyEventClasses kind, string prefix, ReadOnlySpan<byte> of, ReadOnlySpan<byte> text, ReadOnlySpan<byte> key)
    {
        if (Classes != KeyEventClasses.None && (Classes & kind) == KeyEventClasses.None)
        {
            return;
        }

        _channel.ResetWrittenCount();
        Encoding.ASCII.GetBytes(prefix, _channel);
        _channel.Write(of);
        foreach (Subscriptions subscriber in _listeners.ToArray())
        {
            subscriber.OnKeyEvent(key, _channel.WrittenSpan, text, toAllPatterns: Classes != KeyEventClasses.None);
        }
    }

    /// <summary>The value that the cluster stores, which overrides this node's own. CONFIG GET calls this from any engine.</summary>
    private KeyEventClasses? FindSharedClasses()
    {
        (SharedSettings settings, SharedClasses known) = (shared(), _shared);
        if (!ReferenceEquals(settings, known.Settings))
        {
            string? letters = settings.Values.GetValueOrDefault(SharedSettings.KeyspaceEvents);
            _shared = known = new(settings, letters is null ? null : KeyEventLetters.Read(Encoding.ASCII.GetBytes(letters)));
        }

        return known.Classes;
    }

    private sealed record SharedClasses(SharedSettings Settings, KeyEventClasses? Classes);
}
