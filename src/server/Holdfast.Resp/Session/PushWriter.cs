using System.Buffers;
using Holdfast.Api;
using Holdfast.Resp.Clients;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.PubSub;
using Holdfast.Resp.Scripts;
using Holdfast.Resp.Tracking;
using Holdfast.Resp.Transactions;

namespace Holdfast.Resp;

/// <summary>
/// Writes what a client gets without a command: pub/sub messages and invalidations. Keeps them out of the middle of replies, and
/// disconnects a client that reads them too slowly.
/// </summary>
internal sealed class PushWriter(SessionContext context, ReplyQueue replies, IPushHost host)
{
    private readonly IRespOutput _output = context.Output;
    private readonly Backlog _backlog = new(context.Options);

    // Pushes that arrived while a reply was incomplete or, in RESP2, pending.
    private ArrayBufferWriter<byte>? _delayed;

    // Messages that arrived while the oldest pending command was one that may publish, and that command's number.
    private ArrayBufferWriter<byte>? _afterPublish;
    private ulong _publishNumber;

    // Counted since the output was last empty, so that a long reply doesn't make the client look slow at reading invalidations.
    private long _invalidationBytes;

    private bool IsResp3 => context.Client.Resp3;

    private long UnsentBytes => _output.UnsentBytes + (_delayed?.WrittenCount ?? 0) + (_afterPublish?.WrittenCount ?? 0);

    private bool IsBetweenReplies =>
        !replies.IsReplyIncomplete && (replies.Count == 0 || (IsResp3 && context.Client.Monitor == MonitorScope.None));

    /// <summary>Writes a pub/sub message.</summary>
    public void WriteMessage(in PublishedMessage message)
    {
        long written = _output.WrittenBytes;

        // As in Redis since 7.2, a client gets the reply to its PUBLISH, script or EXEC before the message.
        if (_afterPublish is null && IsResp3 && replies.Count > 0 && replies[replies.First]
            is { Spec.Channels.IsFirstAlone: true } or { Gathered: ScriptReply or TransactionReply or SubscriptionStart })
        {
            (_afterPublish, _publishNumber) = (new(), replies.First);
        }

        PushText.Write(_afterPublish ?? NextOutput(), IsResp3, message);
        written = _output.WrittenBytes - written;
        _output.CountMessage(written);
        context.Server.Statistics.Give(written);
        CheckBacklog(UnsentBytes, notifyOutput: true);
    }

    /// <summary>Writes lines of MONITOR. They look like replies in RESP3 too, so they wait for all pending ones.</summary>
    public void WriteMonitorLines(ReadOnlySpan<byte> lines)
    {
        NextWriter().Encoded(lines);
        context.Server.Statistics.Give(lines.Length);
        CheckBacklog(UnsentBytes, notifyOutput: true);
    }

    /// <summary>Writes an invalidation.</summary>
    /// <param name="names">The keys; null for all keys.</param>
    /// <param name="notifyOutput">Whether to notify the output, because the call comes from another session.</param>
    public void WriteInvalidation(byte[][]? names, bool notifyOutput)
    {
        long unsent = UnsentBytes;
        InvalidationText.Write(NextWriter(), IsResp3, names);
        CountInvalidation(unsent, notifyOutput);
    }

    /// <summary>Notifies a RESP3 client that the connection which received its invalidations is gone.</summary>
    public void WriteBrokenRedirect(long id)
    {
        long unsent = UnsentBytes;
        InvalidationText.WriteBrokenRedirect(new RespWriter(_output.Writer, resp3: true), id);
        CountInvalidation(unsent, notifyOutput: false);
    }

    /// <summary>Writes the delayed pushes, if the replies that they waited for are written.</summary>
    public void WriteDelayed()
    {
        if (_afterPublish is { } messages && replies.First > _publishNumber)
        {
            _afterPublish = null;
            NextWriter().Encoded(messages.WrittenSpan);
        }

        if (_delayed is { } delayed && IsBetweenReplies)
        {
            _delayed = null;
            _output.Writer.Write(delayed.WrittenSpan);
        }
    }

    /// <summary>Drops the delayed pushes.</summary>
    public void DropDelayed() => (_delayed, _afterPublish) = (null, null);

    /// <summary>Stops counting the client as a slow reader.</summary>
    public void ClearBacklog() => _backlog.Clear();

    /// <summary>Records that the client has read all of its output.</summary>
    public void OnDrained()
    {
        _invalidationBytes = 0;
        _backlog.Clear();
    }

    private IBufferWriter<byte> NextOutput() => _delayed is null && IsBetweenReplies ? _output.Writer : _delayed ??= new();

    private RespWriter NextWriter() => new(NextOutput(), IsResp3);

    private void CountInvalidation(long unsentBefore, bool notifyOutput)
    {
        _invalidationBytes += UnsentBytes - unsentBefore;
        CheckBacklog(Math.Min(_invalidationBytes, UnsentBytes), notifyOutput);
    }

    private void CheckBacklog(long bytes, bool notifyOutput)
    {
        if (_backlog.IsTooMuch(bytes, context.Server.Clock))
        {
            host.Abort(DisconnectReason.SlowSubscriber);
        }
        else if (notifyOutput)
        {
            _output.Changed();
        }
    }
}
