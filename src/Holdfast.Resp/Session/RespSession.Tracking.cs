using System.Buffers;
using Holdfast.Api;
using Holdfast.Resp.Pending;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.PubSub;
using Holdfast.Resp.Tracking;

namespace Holdfast.Resp;

// Client-side caching: what the client tracks, and how invalidations get between its replies.
public sealed partial class RespSession
{
    private ulong? _startsTracking;

    // The bytes of invalidations since the client last took all its output: a long reply makes no slow reader.
    private long _pushedBytes;

    /// <summary>Whether the client gets what it did not ask for.</summary>
    public bool GetsPushes => IsListening || Tracking is not null;

    /// <summary>What it tracks; null while it doesn't.</summary>
    internal TrackingClient? Tracking { get; private set; }

    /// <summary>Answers CLIENT TRACKING ON.</summary>
    internal void Track(TrackingOptions options, long redirect, IEnumerable<byte[]> prefixes)
    {
        Tracking ??= new TrackingClient(this, Server.Tracker);
        Tracking.Configure(options, redirect, prefixes);
        if (!Server.Changes.IsStarting)
        {
            Writer.Ok();
            return;
        }

        _startsTracking = NextNumber;
        Gather(new TrackingStart { Number = NextNumber }, exclusive: true);
        Server.Tracker.WakeLater(Tracking);
    }

    /// <summary>The client tracks nothing any more.</summary>
    internal void StopTracking()
    {
        Tracking?.End();
        Tracking = null;
    }

    /// <summary>The feed has news for the client.</summary>
    internal void WakeTracking()
    {
        if (Tracking is not { } tracking)
        {
            return;
        }

        ReadClock();
        long written = _output.WrittenBytes;
        if (_startsTracking is not null && Server.Changes.IsStarting)
        {
            Server.Tracker.WakeLater(tracking);
        }
        else if (_startsTracking is { } number)
        {
            _startsTracking = null;
            Complete(number, _errors.Value);
        }

        SendInvalidations();
        if (!_disposed)
        {
            Server.Statistics.Give(_output.WrittenBytes - written);
            _output.Changed();
        }
    }

    /// <summary>Sends the invalidations that are due, unless a reply is written in part.</summary>
    internal void SendInvalidations()
    {
        if (Tracking is not null && _unfinished is null)
        {
            Tracking.SendDue(_pending.First, IsBlocked);
        }
    }

    /// <summary>The connection of an id, if it can take this one's invalidations: nobody writes into the connection of another user.</summary>
    internal RespSession? FindReceiver(long id) =>
        Server.Clients.Find(id) is { Session: { _isCall: false, _closing: false, _disposed: false } session } client && client.UserName == Client.UserName ? session : null;

    /// <summary>Whether the client's login still holds. If not it is cut off, which makes it drop its cache.</summary>
    internal bool MayStillTrack()
    {
        if (Server.Access.IsCurrent(_login) || (Server.Access.Renew(_login) is { IsNobody: false } login && TryBecome(login)))
        {
            return true;
        }

        CutOff(DisconnectReason.AccessRevoked);
        return false;
    }

    /// <summary>Has another session, which may be on another engine, send its client keys to drop.</summary>
    internal void RedirectInvalidation(RespSession receiver, byte[][]? names)
    {
        if (receiver._servedBy == Server)
        {
            receiver.PushInvalidation(names, isRedirected: true);
            return;
        }

        receiver._output.Post(() =>
        {
            if (!receiver._disposed)
            {
                receiver.PushInvalidation(names, isRedirected: true);
            }
        });
    }

    /// <summary>Sends the client keys to drop, or null for all, if its protocol has a way.</summary>
    internal void PushInvalidation(byte[][]? names, bool isRedirected)
    {
        if (Client.Resp3 || (isRedirected && IsListening))
        {
            IBufferWriter<byte> output = MayTellNow ? _output.Writer : _later ??= new();
            long waiting = WaitingBytes;
            InvalidationText.Write(new RespWriter(output, Client.Resp3), Client.Resp3, names);
            EndPush(waiting, wakes: isRedirected);
        }
    }

    /// <summary>Tells the client that the connection which got its invalidations is gone.</summary>
    internal void PushBrokenRedirect(long id)
    {
        if (Client.Resp3)
        {
            long waiting = WaitingBytes;
            InvalidationText.WriteBrokenRedirect(new RespWriter(_output.Writer, resp3: true), id);
            EndPush(waiting, wakes: false);
        }
    }

    private void EndPush(long waitingBefore, bool wakes)
    {
        ReadClock();
        _pushedBytes += WaitingBytes - waitingBefore;
        _backlog ??= new Backlog(Options, Server.Backlogs);
        if (_backlog.IsTooMuch(Math.Min(_pushedBytes, WaitingBytes), _nowMs))
        {
            CutOff(DisconnectReason.SlowSubscriber);
        }
        else if (wakes)
        {
            _output.Changed();
        }
    }

    /// <summary>The last step of a call that may have read keys or answered commands.</summary>
    private void SettleTracking()
    {
        if (Tracking is not null)
        {
            SendInvalidations();
            Server.Tracker.Trim();
        }
    }

    /// <summary>With NOLOOP a call goes as a batch, whose reply says whether it changed its key.</summary>
    private bool NeedsBatchToTrack(ReplyShape shape, in Request request) =>
        request.Operation == Operation.Call && shape == ReplyShape.Result && Tracking!.Has(TrackingOptions.NoLoop);
}
