using Holdfast.Api;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.PubSub;
using Holdfast.Resp.Replies;

namespace Holdfast.Resp.Commands;

/// <summary>The commands on channels.</summary>
internal static class PubSubCommands
{
    /// <summary>SUBSCRIBE channel [channel ...].</summary>
    public static void Subscribe(RespSession session, in RespCommand command) => Listen(session, command, ChannelKind.Channel);

    /// <summary>PSUBSCRIBE pattern [pattern ...].</summary>
    public static void PatternSubscribe(RespSession session, in RespCommand command) => Listen(session, command, ChannelKind.Pattern);

    /// <summary>SSUBSCRIBE shardchannel [shardchannel ...].</summary>
    public static void ShardSubscribe(RespSession session, in RespCommand command)
    {
        if (session.Replies.IsReplyIncomplete)
        {
            session.Writer.Error("ERR SSUBSCRIBE isn't allowed for a DENY BLOCKING client"u8);
            return;
        }

        Listen(session, command, ChannelKind.Shard);
    }

    /// <summary>UNSUBSCRIBE [channel ...].</summary>
    public static void Unsubscribe(RespSession session, in RespCommand command) => Leave(session, command, ChannelKind.Channel);

    /// <summary>PUNSUBSCRIBE [pattern ...].</summary>
    public static void PatternUnsubscribe(RespSession session, in RespCommand command) => Leave(session, command, ChannelKind.Pattern);

    /// <summary>SUNSUBSCRIBE [shardchannel ...].</summary>
    public static void ShardUnsubscribe(RespSession session, in RespCommand command) => Leave(session, command, ChannelKind.Shard);

    /// <summary>PUBLISH channel message.</summary>
    public static void Publish(RespSession session, in RespCommand command) => Say(session, command, ChannelKind.Channel);

    /// <summary>SPUBLISH shardchannel message.</summary>
    public static void ShardPublish(RespSession session, in RespCommand command) => Say(session, command, ChannelKind.Shard);

    /// <summary>The request of a PUBLISH or SPUBLISH.</summary>
    public static Request RequestFor(in RespCommand command, ChannelKind kind) =>
        new() { Operation = Operation.Publish, Argument = (long)kind, Key = command[1], Value = command[2] };

    /// <summary>In a transaction, a message is published after the commit. So its limits are checked when it is queued.</summary>
    public static void CheckQueued(RespSession session, in RespCommand command) => _ = AreNames(session, command, from: 1, last: 1);

    /// <summary>PUBSUB CHANNELS [pattern].</summary>
    public static void Channels(RespSession session, in RespCommand command) => List(session, command, ChannelKind.Channel);

    /// <summary>PUBSUB SHARDCHANNELS [pattern].</summary>
    public static void ShardChannels(RespSession session, in RespCommand command) => List(session, command, ChannelKind.Shard);

    /// <summary>PUBSUB NUMSUB [channel ...].</summary>
    public static void CountListeners(RespSession session, in RespCommand command) => Count(session, command, ChannelKind.Channel);

    /// <summary>PUBSUB SHARDNUMSUB [shardchannel ...].</summary>
    public static void CountShardListeners(RespSession session, in RespCommand command) => Count(session, command, ChannelKind.Shard);

    /// <summary>PUBSUB NUMPAT.</summary>
    public static void CountPatterns(RespSession session, in RespCommand command) =>
        new ListenersReply(ListenersShape.NumberOfPatterns, []) { Number = session.NextNumber }.Ask(session, ChannelKind.Pattern, "*"u8);

    private static void Listen(RespSession session, in RespCommand command, ChannelKind kind)
    {
        if (!session.Options.TakesMessages)
        {
            session.Writer.Error("ERR subscriptions require a Redis protocol connection"u8);
            return;
        }

        if (!CanDeliver(session, command, kind) || !HasMemory(session, command, kind)
            || !AreNames(session, command, from: 1, command.Count - 1))
        {
            return;
        }

        (Subscriptions subscriptions, KeyEvents events) = (session.Subscriptions, session.Context.Server.KeyEvents);
        var start = new SubscriptionStart(kind) { Number = session.NextNumber };
        bool wantsEvents = false;
        for (int i = 1; i < command.Count; i++)
        {
            subscriptions.Subscribe(kind, command[i]);
            start.Names.Add((command[i].ToArray(), subscriptions.Channels.CountWith(kind)));
            wantsEvents |= events.Reach(kind, command[i]);
        }

        session.Replies.ForceReply();
        if (wantsEvents && !session.Replies.IsReplyIncomplete && events.TryWaitForFeed(subscriptions, start.Number))
        {
            session.Replies.Add(start, exclusive: false);
        }
        else
        {
            start.Write(session.Writer);
        }
    }

    /// <summary>Checks that a subscriber would not silently miss the primary's messages, or writes the error reply.</summary>
    private static bool CanDeliver(RespSession session, in RespCommand command, ChannelKind kind)
    {
        for (int i = 1; i < command.Count && session.Server.IsStandby && !session.Options.Sentinel; i++)
        {
            if (!session.Subscriptions.IsForNodeEvents(kind, command[i]))
            {
                session.Writer.Error("READONLY a standby doesn't get the messages of its primary; subscribe there"u8);
                return false;
            }
        }

        return true;
    }

    /// <summary>Checks that the command's new subscriptions fit within <c>maxmemory</c>, or writes the error reply.</summary>
    private static bool HasMemory(RespSession session, in RespCommand command, ChannelKind kind)
    {
        long bytes = 0;
        for (int i = 1; i < command.Count; i++)
        {
            bytes += session.Subscriptions.Channels.Has(kind, command[i]) ? 0 : SubscriptionMemory.BytesOf(command[i]);
        }

        if (session.Subscriptions.HasRoom(bytes))
        {
            return true;
        }

        session.Writer.Error(FaultCode.MemoryFull.Row().RedisText!);
        return false;
    }

    private static void Leave(RespSession session, in RespCommand command, ChannelKind kind)
    {
        if (command.Count == 1)
        {
            LeaveAll(session, kind);
        }

        for (int i = 1; i < command.Count; i++)
        {
            session.Subscriptions.Unsubscribe(kind, command[i]);
            ConfirmLeave(session, kind, command[i]);
        }
    }

    private static void LeaveAll(RespSession session, ChannelKind kind)
    {
        ClientChannels channels = session.Subscriptions.Channels;
        if (channels[kind].Count == 0)
        {
            session.Replies.ForceReply();
            PushText.ConfirmNothing(session.Writer, kind, channels.CountWith(kind));
        }

        foreach (byte[] name in channels[kind].ToArray())
        {
            session.Subscriptions.Unsubscribe(kind, name);
            ConfirmLeave(session, kind, name);
        }
    }

    // As in Redis, confirmations are written even if the client has turned replies off.
    private static void ConfirmLeave(RespSession session, ChannelKind kind, ReadOnlySpan<byte> name)
    {
        session.Replies.ForceReply();
        PushText.Confirm(session.Writer, kind, listens: false, name, session.Subscriptions.Channels.CountWith(kind));
    }

    private static void Say(RespSession session, in RespCommand command, ChannelKind kind)
    {
        if (AreNames(session, command, from: 1, last: 1))
        {
            session.Ask(ReplyShape.Number, RequestFor(command, kind));
        }
    }

    private static void List(RespSession session, in RespCommand command, ChannelKind kind)
    {
        if (command.Count > 3)
        {
            session.Writer.Error([.. "ERR unknown subcommand or wrong number of arguments for '"u8, .. command[1], .. "'. Try PUBSUB HELP."u8]);
        }
        else if (AreNames(session, command, from: 2, command.Count - 1))
        {
            new ListenersReply(ListenersShape.Names, []) { Number = session.NextNumber }.Ask(session, kind, command.Count == 3 ? command[2] : "*"u8);
        }
    }

    private static void Count(RespSession session, in RespCommand command, ChannelKind kind)
    {
        if (!AreNames(session, command, from: 2, command.Count - 1))
        {
            return;
        }

        byte[][] names = new byte[command.Count - 2][];
        for (int i = 0; i < names.Length; i++)
        {
            names[i] = command[i + 2].ToArray();
        }

        new ListenersReply(ListenersShape.Counts, names) { Number = session.NextNumber }.Ask(session, kind, default);
    }

    /// <summary>Whether arguments can be names of channels; answers with an error otherwise.</summary>
    private static bool AreNames(RespSession session, in RespCommand command, int from, int last)
    {
        for (int i = from; i <= last; i++)
        {
            if (command[i].Length > Limits.MaxChannelBytes)
            {
                session.RefuseOverLimit($"ERR a channel name must have at most {Limits.MaxChannelBytes} bytes");
                return false;
            }
        }

        return true;
    }
}
