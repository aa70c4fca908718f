using System.Buffers;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Resp.Commands;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.PubSub;

namespace Holdfast.Resp;

// What the client listens to, and what it is told without asking.
public sealed partial class RespSession : IMessageSink
{
    private static readonly ClientChannels None = new();

    private ClientChannels _channels = None;

    // Messages that came while a reply was written in part, or in RESP2 while one was due.
    private ArrayBufferWriter<byte>? _later;
    private Backlog? _backlog;

    /// <summary>Whether the client listens to channels, so that it gets what it did not ask for.</summary>
    internal bool IsListening => _channels.Count > 0;

    /// <summary>Whether the client is told messages where it expects replies, so that it may give few commands.</summary>
    internal bool IsOnlyListening => !Client.Resp3 && IsListening;

    private long WaitingBytes => _output.UnsentBytes + (_later?.WrittenCount ?? 0);

    private bool MayTellNow => _later is null && _unfinished is null && (Client.Resp3 || _pending.Count == 0);

    /// <inheritdoc/>
    void IMessageSink.OnMessage(in PublishedMessage message)
    {
        if (_disposed || _closing || !_channels.Has(message.Kind, message.Name) || !MayStillListen())
        {
            return;
        }

        ReadClock();
        long written = _output.WrittenBytes;
        IBufferWriter<byte> output = MayTellNow ? _output.Writer : _later ??= new();
        PushText.Write(new RespWriter(output, Client.Resp3), message);
        Server.Statistics.Give(_output.WrittenBytes - written);
        if (_backlog!.IsTooMuch(WaitingBytes, _nowMs))
        {
            CutOff(DisconnectReason.SlowSubscriber);
        }
        else
        {
            _output.Changed();
        }
    }

    /// <summary>Something happened to a key. Only clients that may read the key are notified.</summary>
    /// <param name="key">The key's name.</param>
    /// <param name="channel">The channel for that.</param>
    /// <param name="text">What is said in it.</param>
    /// <param name="toAll">Whether patterns that match other channels too are told.</param>
    internal void OnKeyEvent(ReadOnlySpan<byte> key, ReadOnlySpan<byte> channel, ReadOnlySpan<byte> text, bool toAll)
    {
        if (!MayStillListen() || !MayRead(key))
        {
            return;
        }

        IMessageSink sink = this;
        if (_channels.Has(ChannelKind.Channel, channel))
        {
            sink.OnMessage(new PublishedMessage { Kind = ChannelKind.Channel, Channel = channel, Text = text });
        }

        // Who is told may change what it listens to.
        foreach (byte[] pattern in _channels[ChannelKind.Pattern].ToArray())
        {
            if ((toAll || KeyEvents.IsOurs(pattern)) && GlobPattern.Matches(pattern, channel))
            {
                sink.OnMessage(new PublishedMessage { Kind = ChannelKind.Pattern, Pattern = pattern, Channel = channel, Text = text });
            }
        }
    }

    /// <inheritdoc/>
    void IMessageSink.OnUsersChanged() => MayStillListen();

    /// <summary>The client has taken all that waited for it.</summary>
    public void OnDrained()
    {
        _unread.Clear();
        _pushedBytes = 0;
        _backlog?.Clear();
    }

    /// <summary>The client listens to a name from now on; answers that.</summary>
    internal void Listen(ChannelKind kind, ReadOnlySpan<byte> name)
    {
        if (_channels == None)
        {
            _channels = new ClientChannels();
            _backlog ??= new Backlog(Options, Server.Backlogs);
        }

        if (_channels.Add(kind, name))
        {
            Tell(Operation.Subscribe, kind, name);
        }

        PushText.Confirm(LoudWriter, kind, listens: true, name, _channels.CountWith(kind));
    }

    /// <summary>The client listens to a name no more; answers that.</summary>
    internal void Leave(ChannelKind kind, ReadOnlySpan<byte> name)
    {
        if (_channels.Remove(kind, name))
        {
            Tell(Operation.Unsubscribe, kind, name);
        }

        PushText.Confirm(LoudWriter, kind, listens: false, name, _channels.CountWith(kind));
    }

    /// <summary>The client listens to no name of a kind any more; answers for each.</summary>
    internal void LeaveAll(ChannelKind kind)
    {
        if (_channels[kind].Count == 0)
        {
            PushText.ConfirmNothing(LoudWriter, kind, _channels.CountWith(kind));
        }

        foreach (byte[] name in _channels[kind].ToArray())
        {
            Leave(kind, name);
        }
    }

    /// <summary>The client listens to nothing any more, and is told nothing of it.</summary>
    internal void StopListening()
    {
        _backlog?.Clear();
        if (_channels == None)
        {
            return;
        }

        foreach (ChannelKind kind in Enum.GetValues<ChannelKind>())
        {
            foreach (byte[] name in _channels[kind])
            {
                Tell(Operation.Unsubscribe, kind, name);
            }
        }

        _channels = None;
        NoteChannels();
    }

    /// <summary>Confirmations are written even where the client wants no replies, as in Redis.</summary>
    private RespWriter LoudWriter
    {
        get
        {
            _silent = false;
            return Writer;
        }
    }

    /// <summary>Whether a client that listens where replies are expected may give a command; answers it otherwise.</summary>
    private bool FitsListening(CommandSpec spec)
    {
        if (!IsOnlyListening || spec.IsForListeners)
        {
            return true;
        }

        Writer.Error($"ERR Can't execute '{spec.FullName}': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context");
        return false;
    }

    /// <summary>Gives out the messages that had to wait for a reply.</summary>
    private void TellLater()
    {
        if (_later is { } later)
        {
            _later = null;
            if (MayTellNow)
            {
                _output.Writer.Write(later.WrittenSpan);
            }
            else
            {
                _later = later;
            }
        }
    }

    /// <summary>The node must know of it before it hears what the client says next, so both go the same way.</summary>
    private void Tell(Operation operation, ChannelKind kind, ReadOnlySpan<byte> name)
    {
        new Request { Operation = operation, Argument = (long)kind, Key = name, Id = Pending.RequestId.Unheard }.Write(_requests);
        NoteChannels();
        if (_requests.Written.Length > HandOverBytes)
        {
            HandOver();
        }
    }

    /// <summary>Whether the users as they are now let the client listen to all that it listens to. Who may not is cut off, as by Redis.</summary>
    private bool MayStillListen()
    {
        if (_disposed || _closing || _channels.Count == 0 || Server.Access.IsCurrent(_login))
        {
            return true;
        }

        if (Server.Access.Renew(_login) is { IsNobody: false } login && TryBecome(login)
            && Enum.GetValues<ChannelKind>().All(kind => _channels[kind].All(name => login.User.MayUseChannel(name, kind))))
        {
            return true;
        }

        CutOff(DisconnectReason.AccessRevoked);
        return false;
    }

    private void CutOff(DisconnectReason reason)
    {
        StopTracking();
        StopListening();
        HandOver();
        _later = null;
        Disconnect(reason);
        _output.CutOff();
    }

    private void NoteChannels()
    {
        Client.Listens(_channels);
        Server.KeyEvents.Listens(this, _channels);
    }
}
