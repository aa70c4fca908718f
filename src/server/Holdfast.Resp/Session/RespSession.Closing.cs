using Holdfast.Api;
using Holdfast.Resp.Clients;
using Holdfast.Resp.Commands;
using Holdfast.Resp.Protocol;

namespace Holdfast.Resp;

// How a connection ends.
public sealed partial class RespSession
{
    private Search.QueryWatch? _queryWatch;
    private const int MaxUnsentRejectionBytes = 1 << 20;

    private bool _hasEffect;
    private long _skippedCommands;

    /// <summary>Whether the client has sent WATCH or MULTI, and has yet to end that transaction.</summary>
    public bool HasOpenTransaction => Transaction is { IsOpen: true } or { IsWatching: true };

    /// <summary>Whether resending the current pipeline could repeat an effect. A blocked command has had none.</summary>
    public bool PipelineHasEffect => FollowsEffect || (_hasEffect && Replies.Blocked is null);

    /// <summary>Whether the latest command follows one in its pipeline that may have had an effect.</summary>
    public bool FollowsEffect { get; private set; }

    /// <summary>Whether the client is blocked in a command for which a null is not a possible reply.</summary>
    public bool IsBlockedWithoutTimeout => Replies.Blocked is { HasTimeout: false };

    /// <summary>How the client retries, by its name in CLIENT SETINFO. Frameworks append their own name in parentheses.</summary>
    public RetryUnit RetryUnit => Client.LibraryName.Split('(')[0] switch
    {
        "ioredis" or "SE.Redis" => RetryUnit.Command,
        "redis-py" or "go-redis" => RetryUnit.Pipeline,
        _ => RetryUnit.Unknown,
    };

    internal Search.QueryWatch QueryWatch => _queryWatch ??= new(Context, _requests);

    private static ReadOnlySpan<byte> NotStarted => "ERR the node stopped before the command started"u8;

    /// <summary>Ends the current pipeline if all its replies have been sent. The host calls this only if no input was waiting.</summary>
    public void EndPipelineIfReplied()
    {
        if (_hasEffect && Replies.Count == 0 && _output.UnsentBytes == 0)
        {
            (_hasEffect, FollowsEffect) = (false, false);
        }
    }

    /// <summary>
    /// Closes the session because the node stops. A command in flight gets an error, since a client would repeat it after a silent close.
    /// A blocked command gets no reply: it has had no effect, and clients send it again.
    /// </summary>
    public void Stop()
    {
        if (!NeedsReader && !Context.IsDisposed)
        {
            Replies.FailPending("the node stopped before the command completed"u8);
            _transactions?.FinishReply(NotStarted);
        }

        Context.Disconnect(DisconnectReason.Shutdown);
        Dispose();
    }

    /// <summary>Replaces <see cref="Consume"/> after <see cref="Stop"/>: counts commands without running them.</summary>
    public int Skip(ReadOnlySpan<byte> input)
    {
        int consumed = 0;
        while (consumed < input.Length)
        {
            ParseStatus status = _parser.Read(input[consumed..], out int used);
            if (status == ParseStatus.NeedMoreData)
            {
                return consumed + used;
            }

            consumed = status == ParseStatus.ProtocolError ? input.Length : consumed + used;
            _skippedCommands += status == ParseStatus.Nothing ? 0 : 1;
            _parser.Next();
        }

        return consumed;
    }

    /// <summary>Writes an error for each skipped command. False if the client has to read some of them first.</summary>
    public bool TryRejectSkipped()
    {
        RespWriter writer = new(_output.Writer, Client.Resp3, new ErrorCount(Server.Errors));
        for (; _skippedCommands > 0 && _output.UnsentBytes < MaxUnsentRejectionBytes; _skippedCommands--)
        {
            writer.Error(NotStarted);
        }

        return _skippedCommands == 0;
    }

    /// <summary>Closes the session. Pending replies are dropped; requests that were already sent may still take effect.</summary>
    public void Dispose()
    {
        if (Context.IsDisposed)
        {
            return;
        }

        Context.MarkDisposed();
        _unread.Clear();
        _requests.Clear();
        Server.Clients.Remove(Client);
        Server.Monitors.Remove(Client);
        Server.Pause.Remove(Client);
        Access.ReleaseConnection();
        using (_requests.Gate)
        {
            Replies.Blocked?.Leave(this);
            Client.Transfer?.Stop(this);
            _queryWatch?.Running?.Stop();
            StopTracking();
            UnsubscribeAll();

            // The writes before these messages still take effect, so subscribers must not miss them.
            _requests.ReleaseDeferred(ulong.MaxValue);
            _requests.Flush();
        }

        Replies.Clear();
        UpdatePipelineLoad();
        _unread.TryHold(0);
        _requests.Clear();
    }

    /// <inheritdoc/>
    void IClientSink.OnFailed(Exception failure)
    {
        Context.CloseAfterReplies();
        _output.Fail(failure);
    }

    private void RecordEffect(CommandSpec spec)
    {
        FollowsEffect = _hasEffect;
        _hasEffect = _hasEffect || ((spec.Traits & CommandTraits.ReadOnly) == CommandTraits.None
            && (ClientPause.MayWrite(spec) || spec.RunsScript || spec.Name == "exec"));
    }

    private void Abort(DisconnectReason reason)
    {
        Server.Monitors.Remove(Client);
        StopTracking();
        UnsubscribeAll();
        _requests.Flush();
        _pushes?.DropDelayed();
        Context.Disconnect(reason);
        _output.CutOff();
    }
}
