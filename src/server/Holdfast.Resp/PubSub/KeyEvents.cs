using System.Buffers;
using System.Globalization;
using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Redis;
using Holdfast.Resp.Changes;
using Holdfast.Resp.Clients;

namespace Holdfast.Resp.PubSub;

/// <summary>
/// Tells those who listen at this node what happens to keys. It reads the feed while somebody listens to channels for that. Used on the first engine's thread.
/// </summary>
internal sealed class KeyEvents(ChangeFeed feed, Func<SharedSettings> shared) : IChangeReader
{
    private static readonly KeyEvent[] HashEvents =
        [KeyEvent.HSet, KeyEvent.HIncrBy, KeyEvent.HIncrByFloat, KeyEvent.HDel, KeyEvent.HExpire, KeyEvent.HPersist, KeyEvent.HExpired];

    private readonly HashSet<Subscriptions> _listeners = [];
    private readonly HashSet<Subscriptions> _fieldListeners = [];
    private readonly Queue<(Subscriptions Subscriber, ulong Command)> _starting = new();
    private readonly FieldEvents _fieldEvents = new();
    private readonly ArrayBufferWriter<byte> _channel = new();
    private SharedClasses _shared = new(SharedSettings.None, null);
    private long _postedBytes;
    private bool _readsFeed;

    // Other threads reach the first engine through any of the listeners.
    private volatile Subscriptions? _anyListener;

    /// <summary>What is told to those who listen to more than these channels. Who names them is told all, if nothing else is set.</summary>
    public KeyEventClasses Classes { get => FindSharedClasses() ?? field; set; }

    /// <summary>Whether events are named after the effect of a change, as in earlier versions, and not as in Redis.</summary>
    public bool UsesLegacyNames
    {
        get => shared().Values.TryGetValue(SharedSettings.EventNames, out string? names) ? names == "legacy" : field;
        set;
    }

    /// <summary>Whether <c>keymiss</c> events are on. Thread-safe.</summary>
    public bool WantsMisses => (Classes & KeyEventClasses.Miss) != KeyEventClasses.None;

    private static ReadOnlySpan<byte> KeyPrefix => "__key"u8;

    private static ReadOnlySpan<byte> FieldPrefix => "__subkey"u8;

    /// <summary>Whether a name that somebody listens to is that of such channels alone.</summary>
    public static bool IsOurs(ReadOnlySpan<byte> name) => name.StartsWith(KeyPrefix) || name.StartsWith(FieldPrefix);

    /// <summary>Whether a subscription may match a keyspace or keyevent channel.</summary>
    public static bool MayMatchKeys(ChannelKind kind, ReadOnlySpan<byte> name) => MayMatch(kind, name, KeyPrefix);

    /// <summary>Whether a subscription may match a subkey channel.</summary>
    public static bool MayMatchFields(ChannelKind kind, ReadOnlySpan<byte> name) => MayMatch(kind, name, FieldPrefix);

    /// <summary>Whether a subscription may get events with the current classes.</summary>
    public bool Reach(ChannelKind kind, ReadOnlySpan<byte> name) =>
        (MayMatchKeys(kind, name) || MayMatchFields(kind, name)) && (IsOurs(name) || Classes != KeyEventClasses.None);

    /// <summary>Completes a subscriber's command once the feed has started; false if it already has.</summary>
    public bool TryWaitForFeed(Subscriptions subscriber, ulong command)
    {
        bool waits = feed.IsStarting && _listeners.Contains(subscriber);
        if (waits)
        {
            _starting.Enqueue((subscriber, command));
        }

        return waits;
    }

    /// <summary>Adds or removes a subscriber after its channels have changed.</summary>
    public void Update(Subscriptions subscriber)
    {
        bool wantsFields = subscriber.FieldEventNames > 0;
        _ = wantsFields ? _fieldListeners.Add(subscriber) : _fieldListeners.Remove(subscriber);
        if (!wantsFields && subscriber.KeyEventNames == 0)
        {
            _listeners.Remove(subscriber);
        }
        else
        {
            _listeners.Add(subscriber);
        }

        UpdateFeed();
        _anyListener = _listeners.FirstOrDefault();
    }

    /// <summary>Publishes the keys of a <see cref="KeyMissBatch"/> to this node's subscribers. Thread-safe.</summary>
    public void PostMisses(ReadOnlySpan<byte> misses)
    {
        if (_anyListener is not { } listener || !WantsMisses)
        {
            return;
        }

        if (Interlocked.Read(ref _postedBytes) >= BroadcastQueue.MaxQueuedBytes)
        {
            PostMissesLost();
            return;
        }

        byte[] keys = misses.ToArray();
        Interlocked.Add(ref _postedBytes, keys.Length);
        listener.Client.Post(() =>
        {
            Interlocked.Add(ref _postedBytes, -keys.Length);
            var reader = new ByteReader(keys);
            for (ReadOnlySpan<byte> key = reader.Bytes32(); !reader.Failed; key = reader.Bytes32())
            {
                Publish("keymiss"u8, KeyDatabase.Of(key).ToString(CultureInfo.InvariantCulture), KeyDatabase.NameOf(key));
            }
        });
    }

    /// <summary>Disconnects this node's subscribers that may get <c>keymiss</c> events. Thread-safe.</summary>
    public void PostMissesLost()
    {
        if (_anyListener is not { } listener || !WantsMisses)
        {
            return;
        }

        byte[][] channels = [.. Enumerable.Range(0, KeyDatabase.Count).Select(
            static database => Encoding.ASCII.GetBytes(string.Create(CultureInfo.InvariantCulture, $"__keyevent@{database}__:keymiss")))];
        listener.Client.Post(() => Disconnect(_listeners, (kind, name) =>
            (IsOn(KeyEventClasses.Keyspace) && MayMatch(kind, name, "__keyspace@"u8))
            || (IsOn(KeyEventClasses.Keyevent) && Array.Exists(channels, channel => Matches(kind, name, channel)))));
    }

    /// <inheritdoc/>
    public void OnChange(in ChangeItem change)
    {
        if (RecordedEvents.AreOmitted(change))
        {
            OnGap();
            return;
        }

        ReadOnlySpan<byte> key = KeyDatabase.NameOf(change.Key);
        string database = KeyDatabase.Of(change.Key).ToString(CultureInfo.InvariantCulture);
        KeyEventClasses wanted = Classes == KeyEventClasses.None ? KeyEventClasses.All : Classes;
        List<KeyEvent> events = UsesLegacyNames ? InferredEvents.Of(change) : RecordedEvents.Of(change);
        bool wantsFields = _fieldListeners.Count > 0 && IsOn(KeyEventClasses.Hash) && IsOn(KeyEventClasses.Subkeys);
        List<FieldEvent>? fieldEvents = wantsFields ? _fieldEvents.Take(change) : null;
        foreach (KeyEvent keyEvent in events)
        {
            if ((wanted & KeyEventLetters.ClassOf(keyEvent)) != KeyEventClasses.None)
            {
                Publish(Encoding.ASCII.GetBytes(keyEvent.Describe().Name!), database, key);
            }

            // As in Redis, the fields follow their event. Those of events in earlier entries come first.
            int count = (fieldEvents?.FindIndex(fieldEvent => fieldEvent.Event == keyEvent) ?? -1) + 1;
            PublishFields(fieldEvents, count, database, key);
        }

        PublishFields(fieldEvents, fieldEvents?.Count ?? 0, database, key);
        if (wantsFields && fieldEvents is null)
        {
            OnFieldsLost(database, key.ToArray());
        }
    }

    /// <inheritdoc/>
    public void OnGap() => Disconnect(_listeners, static (_, _) => true);

    /// <inheritdoc/>
    public void OnPause()
    {
        while (!feed.IsStarting && _starting.TryDequeue(out (Subscriptions Subscriber, ulong Command) waiting))
        {
            waiting.Subscriber.OnFeedStarted(waiting.Command);
        }

        UpdateFeed();
    }

    private static bool MayMatch(ChannelKind kind, ReadOnlySpan<byte> name, ReadOnlySpan<byte> prefix) =>
        (kind != ChannelKind.Shard && name.StartsWith(prefix))
        || (kind == ChannelKind.Pattern && prefix.StartsWith(GlobPattern.LiteralPrefix(name)));

    private static bool Matches(ChannelKind kind, ReadOnlySpan<byte> name, ReadOnlySpan<byte> channel) =>
        kind == ChannelKind.Pattern ? GlobPattern.Matches(name, channel) : name.SequenceEqual(channel);

    private static byte[] WithLength(ReadOnlySpan<byte> name) =>
        [.. Encoding.ASCII.GetBytes(name.Length.ToString(CultureInfo.InvariantCulture)), (byte)':', .. name];

    // A client that has unsubscribed again may still wait for its confirmation.
    private void UpdateFeed()
    {
        bool needsFeed = _listeners.Count > 0 || _starting.Count > 0;
        (bool wasReading, _readsFeed) = (_readsFeed, needsFeed);
        if (needsFeed && !wasReading)
        {
            feed.Add(this);
        }
        else if (wasReading && !needsFeed)
        {
            feed.Remove(this);
        }
    }

    private bool IsOn(KeyEventClasses kind) => Classes == KeyEventClasses.None || (Classes & kind) != KeyEventClasses.None;

    private void Disconnect(IEnumerable<Subscriptions> subscribers, Func<ChannelKind, byte[], bool> isAffected)
    {
        foreach (Subscriptions subscriber in subscribers.ToArray())
        {
            subscriber.OnKeyEventsLost((kind, name) => Reach(kind, name) && isAffected(kind, name));
        }
    }

    /// <summary>Disconnects the subscribers that may get subkey messages for a key.</summary>
    private void OnFieldsLost(string database, byte[] key)
    {
        byte[] Channel(string prefix, ReadOnlySpan<byte> rest) => [.. Encoding.ASCII.GetBytes($"__subkey{prefix}@{database}__:"), .. rest];

        List<(KeyEventClasses Class, byte[] Name)> channels = [(KeyEventClasses.SubkeySpace, Channel("space", key))];
        foreach (KeyEvent keyEvent in HashEvents)
        {
            byte[] name = Encoding.ASCII.GetBytes(keyEvent.Describe().Name!);
            channels.Add((KeyEventClasses.SubkeyEvent, Channel("event", name)));
            channels.Add((KeyEventClasses.SubkeySpaceEvent, Channel("spaceevent", [.. name, (byte)'|', .. key])));
        }

        byte[] itemPrefix = Channel("spaceitem", [.. key, (byte)'\n']);
        Disconnect(_fieldListeners.Where(subscriber => subscriber.MayRead(key)), (kind, name) =>
            channels.Exists(channel => IsOn(channel.Class) && Matches(kind, name, channel.Name))
            || (IsOn(KeyEventClasses.SubkeyItem) && MayMatch(kind, name, itemPrefix)));
    }

    private void Publish(ReadOnlySpan<byte> eventName, string database, ReadOnlySpan<byte> key)
    {
        Tell(KeyEventClasses.Keyspace, $"__keyspace@{database}__:", key, eventName, key);
        Tell(KeyEventClasses.Keyevent, $"__keyevent@{database}__:", eventName, key, key);
    }

    /// <summary>Publishes and removes the first events of a list.</summary>
    private void PublishFields(List<FieldEvent>? fieldEvents, int count, string database, ReadOnlySpan<byte> key)
    {
        for (int i = 0; i < count; i++)
        {
            (KeyEvent keyEvent, List<byte[]> fields) = fieldEvents![i];
            byte[] name = Encoding.ASCII.GetBytes(keyEvent.Describe().Name!);
            var joined = new ArrayBufferWriter<byte>();
            foreach (byte[] field in fields)
            {
                joined.Write(","u8);
                joined.Write(WithLength(field));
            }

            ReadOnlySpan<byte> list = joined.WrittenSpan[1..];
            Tell(KeyEventClasses.SubkeySpace, $"__subkeyspace@{database}__:", key, [.. name, (byte)'|', .. list], key);
            Tell(KeyEventClasses.SubkeyEvent, $"__subkeyevent@{database}__:", name, [.. WithLength(key), (byte)'|', .. list], key);

            // A line feed separates key and field in this channel, so Redis skips keys that contain one.
            foreach (byte[] field in key.Contains((byte)'\n') ? [] : fields)
            {
                Tell(KeyEventClasses.SubkeyItem, $"__subkeyspaceitem@{database}__:", [.. key, (byte)'\n', .. field], name, key);
            }

            Tell(KeyEventClasses.SubkeySpaceEvent, $"__subkeyspaceevent@{database}__:", [.. name, (byte)'|', .. key], list, key);
        }

        fieldEvents?.RemoveRange(0, count);
    }

    private void Tell(KeyEventClasses kind, string prefix, ReadOnlySpan<byte> of, ReadOnlySpan<byte> text, ReadOnlySpan<byte> key)
    {
        if (!IsOn(kind))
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
