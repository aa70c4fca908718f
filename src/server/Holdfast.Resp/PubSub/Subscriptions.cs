using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Resp.Clients;
using Holdfast.Resp.Replies;
using Holdfast.Resp.Sentinel;
using Holdfast.Resp.Tracking;

namespace Holdfast.Resp.PubSub;

/// <summary>One connection's pub/sub subscriptions. Registers them with the node, and delivers messages and keyspace events.</summary>
internal sealed class Subscriptions(SessionContext context, SessionAccess access, RequestSender requests, PushWriter pushes, IPushHost host)
{
    // The Sentinel port needs no login, so its clients get a small budget of their own.
    private const long MaxSentinelBytes = 32 * 1024;

    private static readonly ChannelKind[] Kinds = Enum.GetValues<ChannelKind>();

    private readonly SubscriptionMemory _memory = context.Options.Sentinel ? new() : context.Server.SubscriptionMemory;

    /// <summary>The channels and patterns that the client is subscribed to.</summary>
    public ClientChannels Channels { get; private set; } = new();

    /// <summary>The subscriber.</summary>
    public RespClient Client => context.Client;

    /// <summary>Whether the client is on the Sentinel port, where it gets neither published messages nor keyspace events.</summary>
    public bool IsOnSentinelPort => context.Options.Sentinel;

    /// <summary>How many subscriptions may match keyspace events. Counting them saves a scan of all names at each change.</summary>
    public int KeyEventNames { get; private set; }

    /// <summary>How many subscriptions may match subkey events.</summary>
    public int FieldEventNames { get; private set; }

    /// <summary>How many subscriptions receive Sentinel events.</summary>
    public int SentinelNames { get; private set; }

    /// <summary>Whether further subscriptions of this size fit within the memory limit.</summary>
    public bool HasRoom(long bytes) => IsOnSentinelPort
        ? _memory.HasRoom(bytes, MaxSentinelBytes)
        : _memory.HasRoom(bytes, context.Server.Identity.MemorySettings.MaxBytes)
            && _memory.HasRoom(bytes, context.Server.Budget.Bytes / 2);

    /// <summary>Subscribes to a channel or pattern, unless the client already is.</summary>
    public void Subscribe(ChannelKind kind, ReadOnlySpan<byte> name)
    {
        if (Channels.Add(kind, name))
        {
            Register(Operation.Subscribe, kind, name);
        }
    }

    /// <summary>Unsubscribes from a channel or pattern, if the client is subscribed.</summary>
    public void Unsubscribe(ChannelKind kind, ReadOnlySpan<byte> name)
    {
        if (Channels.Remove(kind, name))
        {
            Register(Operation.Unsubscribe, kind, name);
        }
    }

    /// <summary>Ends all subscriptions.</summary>
    public void Clear()
    {
        if (Channels.Count == 0)
        {
            return;
        }

        foreach (ChannelKind kind in Kinds)
        {
            foreach (byte[] name in Channels[kind])
            {
                Register(Operation.Unsubscribe, kind, name);
            }
        }

        Channels = new ClientChannels();
        KeyEventNames = FieldEventNames = SentinelNames = 0;
        OnChannelsChanged();
    }

    /// <summary>Delivers a message, if the client is still subscribed and authorized.</summary>
    public void OnMessage(in PublishedMessage message)
    {
        if (context.IsOpen && Channels.Has(message.Kind, message.Name) && CheckAccess())
        {
            pushes.WriteMessage(message);
        }
    }

    /// <summary>Disconnects the client if it is still a subscriber. In Redis, a connected subscriber never misses a message.</summary>
    /// <param name="isChannelKnown">If not, subscriptions to the events that this node creates itself don't count.</param>
    public void OnMessageLost(bool isChannelKnown)
    {
        if (context.IsOpen && Kinds.Any(kind => Channels[kind].Any(name => isChannelKnown || !IsForNodeEvents(kind, name))))
        {
            host.Abort(DisconnectReason.MessagesLost);
        }
    }

    /// <summary>Disconnects the client if one of its subscriptions may have missed a keyspace event.</summary>
    public void OnKeyEventsLost(Func<ChannelKind, byte[], bool> isAffected)
    {
        if (context.IsOpen && Kinds.Any(kind => Channels[kind].Any(name => isAffected(kind, name))))
        {
            host.Abort(DisconnectReason.MessagesLost);
        }
    }

    /// <summary>Whether the client may get the events of a key; true while its permissions are outdated.</summary>
    public bool MayRead(ReadOnlySpan<byte> key) => !access.IsCurrent || access.MayRead(key);

    /// <summary>Completes a command that waited for the change feed to start.</summary>
    public void OnFeedStarted(ulong number)
    {
        if (context.IsOpen)
        {
            context.ReadClock();
            long written = context.Output.WrittenBytes;
            host.Complete(number);
            if (!context.IsDisposed)
            {
                context.Server.Statistics.Give(context.Output.WrittenBytes - written);
                context.Output.Changed();
            }
        }
    }

    /// <summary>Delivers a keyspace event, if the client may read the key.</summary>
    /// <param name="key">The key's name.</param>
    /// <param name="channel">The event's channel.</param>
    /// <param name="text">The message.</param>
    /// <param name="toAllPatterns">Whether to deliver it also to patterns that match more than keyspace channels.</param>
    public void OnKeyEvent(ReadOnlySpan<byte> key, ReadOnlySpan<byte> channel, ReadOnlySpan<byte> text, bool toAllPatterns)
    {
        if (!CheckAccess() || !access.MayRead(key))
        {
            return;
        }

        Deliver(channel, text, toAllPatterns);
    }

    /// <summary>Delivers a Sentinel event. On other ports, a pattern such as <c>*</c> is meant for the application's messages.</summary>
    public void OnSentinelEvent(ReadOnlySpan<byte> channel, ReadOnlySpan<byte> text) => Deliver(channel, text, IsOnSentinelPort);

    /// <summary>Disconnects the client and returns false if its user has lost access to a subscribed channel, as Redis does.</summary>
    public bool CheckAccess()
    {
        if (!context.IsOpen || Channels.Count == 0 || access.IsCurrent || (access.TryRefresh() && MayUseAllChannels()))
        {
            return true;
        }

        host.Abort(DisconnectReason.AccessRevoked);
        return false;
    }

    /// <summary>Whether this node creates the events itself. A standby merges changes, so it has no keyspace events.</summary>
    public bool IsForNodeEvents(ChannelKind kind, ReadOnlySpan<byte> name) => kind != ChannelKind.Shard
        && ((KeyEvents.IsOurs(name) && !context.Server.IsStandby) || name.SequenceEqual(InvalidationText.Channel)
            || SentinelEvents.Matches(kind, name, isOnSentinelPort: false));

    private void Deliver(ReadOnlySpan<byte> channel, ReadOnlySpan<byte> text, bool toAllPatterns)
    {
        OnMessage(new PublishedMessage { Kind = ChannelKind.Channel, Channel = channel, Text = text });

        // A delivery can run the client's next commands, which may change its patterns.
        foreach (byte[] pattern in Channels[ChannelKind.Pattern].ToArray())
        {
            if ((toAllPatterns || KeyEvents.IsOurs(pattern)) && GlobPattern.Matches(pattern, channel))
            {
                OnMessage(new PublishedMessage { Kind = ChannelKind.Pattern, Pattern = pattern, Channel = channel, Text = text });
            }
        }
    }

    private bool MayUseAllChannels() =>
        Kinds.All(kind => Channels[kind].All(name => access.Login.User.Permissions.All.Any(rules => rules.AllowsChannel(name, kind))));

    // The change travels with the session's other requests, so the node applies it before the client's next command.
    private void Register(Operation operation, ChannelKind kind, ReadOnlySpan<byte> name)
    {
        if (!IsOnSentinelPort)
        {
            requests.Append(new Request { Operation = operation, Argument = (long)kind, Key = name, Id = RequestId.Unheard });
        }

        int change = operation == Operation.Subscribe ? 1 : -1;
        _memory.Add(change * SubscriptionMemory.BytesOf(name));
        KeyEventNames += KeyEvents.MayMatchKeys(kind, name) ? change : 0;
        FieldEventNames += KeyEvents.MayMatchFields(kind, name) ? change : 0;
        SentinelNames += SentinelEvents.Matches(kind, name, IsOnSentinelPort) ? change : 0;
        OnChannelsChanged();
        requests.FlushIfFull();
    }

    private void OnChannelsChanged()
    {
        context.Client.Listens(Channels);
        context.Server.Sentinel.Update(this);
        if (!IsOnSentinelPort)
        {
            context.Server.KeyEvents.Update(this);
        }
    }
}
