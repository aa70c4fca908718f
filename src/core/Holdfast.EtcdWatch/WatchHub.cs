using System.Diagnostics.CodeAnalysis;
using Holdfast.Api;

namespace Holdfast.EtcdWatch;

/// <summary>
/// Serves all of a node's watch streams on one space. It does no I/O and is not thread-safe. After any input, and at
/// <see cref="NextDeadlineMs"/>, the host calls <see cref="Advance"/> and sends the calls that <see cref="TryTakeCall"/> returns.
/// </summary>
public sealed class WatchHub
{
    private const int StallCheckMs = 1000;

    private static readonly Fault NoLeader = new(FaultCode.NoLeader, Outcome.NotApplied, "no leader");
    private static readonly Fault TooSlow = new(
        FaultCode.Overloaded, Outcome.NotApplied, "the client reads the watch too slowly, and other watches need the memory");

    private readonly WatchOptions _options;
    private readonly WatchMemory _memory;
    private readonly HeaderReader _header;
    private readonly WatcherSet _watchers;
    private readonly Feed _feed;
    private readonly CatchUp _catchUp;
    private readonly SharedCatchUp _shared;
    private readonly CompactionCheck _compaction;
    private readonly ProgressReporter _progress;
    private readonly RequestHandler _requests;
    private readonly Queue<WatchCall> _calls = new();
    private readonly HashSet<WatchStream> _streams = [];
    private readonly HashSet<WatchStream> _withRequests = [];
    private long _nextStallCheckMs;
    private long _eventsSent;

    /// <summary>Creates a hub without streams. It makes no calls until a stream makes a request.</summary>
    public WatchHub(SpaceName space, WatchOptions options)
    {
        _options = options;
        _memory = new WatchMemory(options.TotalBytes);
        _header = new HeaderReader(space);
        _watchers = new WatcherSet(options, _header, _memory, stream => _catchUp!.Enqueue(stream));
        _feed = new Feed(space, _watchers);
        _catchUp = new CatchUp(space, options, _watchers, _memory);
        _shared = new SharedCatchUp(space, options, _watchers, _memory);
        _compaction = new CompactionCheck(space, _watchers, _header);
        _progress = new ProgressReporter(options, _watchers, _feed);
        _requests = new RequestHandler(options, _header, _watchers, _feed, _progress);
    }

    /// <summary>The current counts.</summary>
    public WatchCounts Counts =>
        new(_streams.Count, _watchers.All.Count, _watchers.All.Count - _watchers.Live.Members.Count, _memory.Bytes, _eventsSent);

    /// <summary>The newest header that the hub has seen.</summary>
    public SpaceHeader Header => _header.Known;

    /// <summary>When to call <see cref="Advance"/> without input. It may be past, or <see cref="long.MaxValue"/>.</summary>
    public long NextDeadlineMs => Math.Min(
        Math.Min(Math.Min(_header.NextDeadlineMs, _feed.NextDeadlineMs), Math.Min(_catchUp.NextDeadlineMs, _progress.NextDeadlineMs)),
        Math.Min(Math.Min(_shared.NextDeadlineMs, _compaction.NextDeadlineMs), _memory.Bytes > 0 ? _nextStallCheckMs : long.MaxValue));

    /// <summary>Opens a stream.</summary>
    /// <param name="requiresLeader">Whether the stream fails when the node has had no leader for a while.</param>
    /// <param name="notify">Called when the stream has new responses, handled requests, or ended. It must not call the hub.</param>
    public WatchStream Open(bool requiresLeader, Action notify)
    {
        var stream = new WatchStream(this, _memory, requiresLeader, notify);
        _streams.Add(stream);
        return stream;
    }

    /// <summary>Does all work that is due. The time is in milliseconds, is not negative, and never goes back.</summary>
    public void Advance(long nowMs)
    {
        if (_memory.Bytes > 0 && nowMs >= _nextStallCheckMs)
        {
            _nextStallCheckMs = nowMs + StallCheckMs;
            EndStalledStreams(nowMs);
        }

        _header.Advance(nowMs, _calls);
        _compaction.Advance(nowMs, _calls);
        _shared.Advance(nowMs, _calls);
        _catchUp.Advance(nowMs, _calls);
        _feed.Advance(nowMs, _calls);
        _progress.Advance(nowMs);
    }

    /// <summary>Returns the next call to send.</summary>
    public bool TryTakeCall([NotNullWhen(true)] out WatchCall? call) => _calls.TryDequeue(out call);

    /// <summary>Takes the payload of a successful reply, and its <see cref="Reply.RetryAfterMs"/>. The hub copies what it keeps.</summary>
    public void Complete(WatchCall call, ReadOnlyMemory<byte> payload, uint retryAfterMs, long nowMs)
    {
        if (call.Header is not null)
        {
            CompleteHeader(call.Header.Read(payload).Header, nowMs);
        }
        else if (call.Changes is not null)
        {
            CompleteChanges(call, call.Changes.Read(payload), retryAfterMs, nowMs);
        }
        else
        {
            CompleteCheck(call.Unchanged!.Read(payload));
        }
    }

    /// <summary>Takes the fault of a call. The hub retries after a temporary one; any other ends the streams that need the call.</summary>
    public void Fail(WatchCall call, Fault fault, long nowMs)
    {
        bool isTemporary = fault.Code.Row().IsPassing;
        if (_catchUp.WatcherOf(call) is { } watcher)
        {
            _catchUp.Retry(call, nowMs, fault.RetryAfterMs);
            if (!isTemporary)
            {
                Close(watcher.Stream, fault);
            }
        }
        else if (call == _shared.Call)
        {
            _shared.Complete(reply: null, nowMs, fault.RetryAfterMs);
            if (!isTemporary)
            {
                _shared.Disband();
            }
        }
        else if (call == _compaction.Call && isTemporary)
        {
            _compaction.Retry(nowMs, fault.RetryAfterMs);
        }
        else if (call == _compaction.Call)
        {
            _compaction.CancelAll();
        }
        else if (call == _feed.Call || call == _header.Call)
        {
            long failingMs = call == _feed.Call
                ? _feed.Fail(nowMs, fault.RetryAfterMs)
                : _header.Fail(nowMs, fault.RetryAfterMs, isStillNeeded: _withRequests.Count + _watchers.All.Count > 0);
            if (!isTemporary || failingMs >= _options.NoLeaderMs)
            {
                foreach (WatchStream stream in _streams.Where(stream => !isTemporary || stream.RequiresLeader).ToList())
                {
                    Close(stream, isTemporary ? NoLeader : fault);
                }
            }
        }
    }

    internal void CompleteHeader(SpaceHeader header, long nowMs)
    {
        if (!_header.Complete(header))
        {
            Restart(header);
        }

        foreach (WatchStream stream in _withRequests)
        {
            _requests.Handle(stream, nowMs);
            stream.Notify();
        }

        _withRequests.RemoveWhere(static stream => stream.Requests.Count == 0);
    }

    internal void CompleteChanges(WatchCall call, SpaceReply<SpaceChanges> reply, uint retryAfterMs, long nowMs)
    {
        if (call == _feed.Call)
        {
            _feed.Complete(_header.Accept(reply.Header, call.From) ? reply : null, nowMs, retryAfterMs);
        }
        else if (call == _shared.Call)
        {
            _shared.Complete(_header.Accept(reply.Header, call.From) ? reply : null, nowMs, retryAfterMs);
        }
        else if (_catchUp.WatcherOf(call) is { } watcher)
        {
            // The read of a watcher that has ended may be from before the space was replaced, so its header must not count.
            if (!watcher.IsLagging || _header.Accept(reply.Header, call.From))
            {
                _catchUp.Complete(call, reply, nowMs, retryAfterMs);
            }
            else
            {
                _catchUp.Retry(call, nowMs, retryAfterMs);
            }
        }
    }

    internal void CompleteCheck(SpaceReply<IReadOnlyList<long>> reply) => _compaction.Complete(reply);

    internal void Submit(WatchStream stream, StreamRequest request)
    {
        if (stream.IsClosed)
        {
            return;
        }

        if (request is StreamRequest.Cancel cancel && stream.Requests.Count == 0)
        {
            _requests.Cancel(stream, cancel.Id);
            return;
        }

        stream.Requests.Enqueue(request is StreamRequest.Cancel ? request : request with { Round = _header.Request() });
        _withRequests.Add(stream);
    }

    internal IReadOnlyList<WatchResponse> Take(WatchStream stream)
    {
        IReadOnlyList<WatchResponse> responses = stream.Outbox.Take(_options.ResponseBytes);
        for (int i = 0; i < responses.Count; i++)
        {
            _eventsSent += responses[i].Events.Count;
        }

        _catchUp.Enqueue(stream);
        return responses;
    }

    internal void Close(WatchStream stream, Fault? failure)
    {
        if (_streams.Remove(stream))
        {
            _withRequests.Remove(stream);
            stream.Watchers.Values.ToList().ForEach(_watchers.Remove);
            stream.End(failure);
        }
    }

    /// <summary>After a restore or removal the events don't lead to the new keys. A compaction makes clients list again.</summary>
    private void Restart(SpaceHeader header)
    {
        foreach (Watcher watcher in _watchers.All.ToList())
        {
            _watchers.Cancel(watcher, Math.Max(header.Compacted, 1), "the keyspace was restored or removed");
        }

        foreach (WatchStream stream in _streams)
        {
            stream.Outbox.HighestRevision = 0;
        }

        _progress.Clear();
        _feed.Stop();
    }

    private void EndStalledStreams(long nowMs)
    {
        foreach (WatchStream stream in _streams.Where(stream => stream.Outbox.MeasureStall(nowMs) >= _options.StallMs).ToList())
        {
            if (stream == _memory.Exempt ? _catchUp.IsExemptionWanted : _memory.IsShort)
            {
                Close(stream, TooSlow);
            }
        }
    }
}
