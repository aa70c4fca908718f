using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Resp.Changes;

/// <summary>
/// Passes the changes of a <see cref="ChangeTail"/> to its readers, while it has some. A replica may be behind or cut off without knowing
/// it, so the feed also requests each leader's last revision every second. Used on the thread of the sessions.
/// </summary>
internal sealed class ChangeFeed(IRequestGate gate, IRespClock clock, Incidents incidents)
{
    /// <summary>Readers are warned when a partition's changes may be so late, and again after each such time.</summary>
    public const long MostLateMs = 3_000;

    /// <summary>A partition that makes no progress for so long causes a gap. A failover takes less.</summary>
    private const long MaxStalledMs = 10_000;

    // Front ends have no timers: the replies to polls and checks, which come at least so often, are the feed's.
    private const int WaitMs = 1_000;
    private const int CheckTimeoutMs = 1_000;
    private const int CheckEveryMs = WaitMs - 100;
    private const string Subject = "keyspace notifications or client-side caching";

    private static readonly ChangeTailOptions Polls = new(
        ChangeItem.AndCauses(ChangeItem.AndFieldExpiry(StringFilter.NoValues.AddTo(ChangeItem.AndEvictions(ChangeItem.AskForEdits)))),
        WaitMs,
        TimeoutMs: WaitMs + 2_000);

    // The partitions that can't be polled yet: they wait at a marker, or the node doesn't know them.
    private readonly List<Progress> _parked = [];
    private readonly List<Progress> _partitions = [];
    private IChangeReader[] _readers = [];
    private HistoryCursor _cursor = new([]);
    private ChangeTail? _tail;
    private FeedStart? _start;
    private long _warnedMs;
    private long _gapMs;

    /// <summary>Whether some partition has not replied yet. Afterwards readers get every later change, or a gap.</summary>
    public bool IsStarting => _start is not null;

    /// <summary>For each partition, the revision up to which readers have got everything; zero where the feed could not start.</summary>
    public ReadOnlySpan<Revision> Positions => _cursor.Positions;

    private ChangeTail Tail => _tail ??= new ChangeTail(gate, Polls, Receive);

    /// <summary>Adds a reader that it doesn't have.</summary>
    public void Add(IChangeReader reader)
    {
        _readers = [.. _readers, reader];
        if (_start is null && _partitions.Count == 0 && gate.Layout is { } layout)
        {
            _cursor = new HistoryCursor(new Revision[layout.Partitions]);
            _start = new FeedStart(Tail, layout);
            Tail.Submit();
        }
    }

    /// <summary>Removes a reader.</summary>
    public void Remove(IChangeReader reader) => _readers = Array.FindAll(_readers, other => other != reader);

    private void Receive(ChangeTail tail, ReadOnlySpan<byte> replies)
    {
        long nowMs = clock.MonotonicMs;
        while (tail.TryTakeReply(ref replies, out Reply reply, out int partition, out TailRequest kind))
        {
            if (_readers.Length == 0)
            {
                Stop();
            }
            else if (_start is null)
            {
                Take(_partitions[partition], kind, reply, nowMs);
            }
            else if (_start.Take(partition, reply, gate.Layout!))
            {
                EndStart(_start, nowMs);
            }
        }

        ResumeParked(nowMs);
        tail.Submit();
        Notify(static reader => reader.OnPause());
    }

    private void Stop()
    {
        Tail.Reset();
        _partitions.Clear();
        _parked.Clear();
        _start = null;
    }

    /// <summary>Continues from the ends of all partitions, since a lost marker leaves the order of the others unknown.</summary>
    private void Restart(long nowMs)
    {
        Stop();
        _start = new FeedStart(Tail, gate.Layout!) { FollowsGap = true };
        ReportGap(nowMs);
    }

    private void EndStart(FeedStart start, long nowMs)
    {
        Revision?[] ends = start.Ends;
        (_start, _cursor) = (null, new HistoryCursor(Array.ConvertAll(ends, static end => end ?? Revision.None)));
        for (int partition = 0; partition < ends.Length; partition++)
        {
            _partitions.Add(new Progress(partition, nowMs) { HasStarted = ends[partition] is not null });
            Continue(_partitions[partition], mayPoll: ends[partition] is not null, nowMs);
        }

        // Clients may have cached keys again since the gap was first reported.
        if (start.FollowsGap)
        {
            ReportGap(nowMs);
        }
    }

    private void Take(Progress progress, TailRequest kind, in Reply reply, long nowMs)
    {
        bool succeeded = reply.Fault == FaultCode.None;
        progress.Take(kind, reply);
        if (succeeded && (kind == TailRequest.Start ? gate.Layout!.Version > 0 : HistoryCursor.HasLostMarkers(reply.Flags)))
        {
            Restart(nowMs);
            return;
        }

        if (succeeded && kind is TailRequest.Poll or TailRequest.Start)
        {
            TakePage(progress, reply, nowMs);
        }

        WarnIfLate(progress, nowMs);

        // A poll may fail immediately, so the next one follows a check, which waits for a leader.
        Continue(progress, mayPoll: kind == TailRequest.End || succeeded, nowMs);
    }

    private void TakePage(Progress progress, in Reply reply, long nowMs)
    {
        if (!progress.HasStarted || (reply.Flags & ReplyFlags.Gap) != ReplyFlags.None)
        {
            progress.HasStarted = true;
            ReportGap(nowMs);
        }

        Revision before = _cursor[progress.Partition];
        ReadOnlySpan<byte> page = reply.Payload;
        while (_cursor.TryRead(progress.Partition, ref page, new Revision((ulong)reply.Number), out ChangeItem change))
        {
            Notify(change, nowMs);
        }

        progress.AdvancedMs = _cursor[progress.Partition] == before ? progress.AdvancedMs : nowMs;
        if (_cursor.IsWaiting(progress.Partition))
        {
            _parked.Add(progress);
        }
    }

    private void ResumeParked(long nowMs)
    {
        while (_partitions.Count > 0 && _partitions.Count < Math.Max(gate.PartitionCount, _cursor.Partitions))
        {
            _partitions.Add(new Progress(_partitions.Count, nowMs) { HasStarted = true });
            _parked.Add(_partitions[^1]);
        }

        for (int i = _parked.Count - 1; i >= 0; i--)
        {
            Progress progress = _parked[i];
            if (progress.Partition < gate.PartitionCount && !_cursor.IsWaiting(progress.Partition))
            {
                _parked.RemoveAt(i);
                Continue(progress, mayPoll: true, nowMs);
            }
            else
            {
                WarnIfLate(progress, nowMs);
            }
        }
    }

    private void WarnIfLate(Progress progress, long nowMs)
    {
        long currentMs = progress.FindCurrentMs(_cursor[progress.Partition]);
        if (nowMs - Math.Max(Math.Max(currentMs, progress.AdvancedMs), _gapMs) > MaxStalledMs)
        {
            ReportGap(nowMs);
        }
        else if (nowMs - Math.Max(currentMs, _warnedMs) > MostLateMs)
        {
            _warnedMs = nowMs;
            Notify(static reader => reader.OnLate());
        }
    }

    private void Continue(Progress progress, bool mayPoll, long nowMs)
    {
        if (mayPoll && !progress.IsPolling)
        {
            Poll(progress);
        }

        if (!progress.IsChecking && (!(progress.IsPolling || progress.IsPausing) || nowMs - progress.CheckedMs >= CheckEveryMs))
        {
            (progress.IsChecking, progress.CheckedMs) = (true, nowMs);
            Tail.ReadEnd(progress.Partition, CheckTimeoutMs);
        }
    }

    private void Poll(Progress progress)
    {
        progress.IsPolling = !progress.HasMoved && !_cursor.IsWaiting(progress.Partition);
        if (progress is { IsPolling: true, HasStarted: true })
        {
            Tail.Poll(progress.Partition, _cursor[progress.Partition]);
        }
        else if (progress.IsPolling)
        {
            Tail.Start(progress.Partition, gate.Layout!);
        }
        else if (!progress.IsPausing)
        {
            progress.IsPausing = true;
            Tail.Pause(progress.Partition);
        }
    }

    private void ReportGap(long nowMs)
    {
        _warnedMs = _gapMs = nowMs;
        Notify(static reader => reader.OnGap());
    }

    private void Notify(in ChangeItem change, long nowMs)
    {
        foreach (IChangeReader reader in _readers)
        {
            try
            {
                reader.OnChange(change);
            }
            catch (Exception failure) when (failure is not EngineFailedException)
            {
                // Some clients may have missed the change.
                incidents.InternalError(Subject, failure);
                ReportGap(nowMs);
            }
        }
    }

    private void Notify(Action<IChangeReader> notify)
    {
        foreach (IChangeReader reader in _readers)
        {
            try
            {
                notify(reader);
            }
            catch (Exception failure) when (failure is not EngineFailedException)
            {
                incidents.InternalError(Subject, failure);
            }
        }
    }

    /// <summary>How far the feed is in one partition.</summary>
    private sealed class Progress(int partition, long beganMs)
    {
        private long _currentMs = beganMs;

        // The oldest answer of a leader that the feed has not reached yet.
        private (Revision End, long AskedMs)? _goal;

        public int Partition => partition;

        public bool HasStarted { get; set; }

        public long AdvancedMs { get; set; } = beganMs;

        public bool IsPolling { get; set; }

        public bool IsPausing { get; set; }

        public bool IsChecking { get; set; }

        /// <summary>Whether it has refused the node's layout. A check would succeed immediately, so the retry follows a pause.</summary>
        public bool HasMoved { get; private set; }

        public long CheckedMs { get; set; } = beganMs;

        public void Take(TailRequest kind, in Reply reply)
        {
            if (kind == TailRequest.End)
            {
                IsChecking = false;
                _goal ??= reply.Fault == FaultCode.None ? (reply.Revision, CheckedMs) : null;
            }
            else if (kind == TailRequest.Pause)
            {
                (IsPausing, HasMoved) = (false, false);
            }
            else
            {
                (IsPolling, HasMoved) = (false, reply.Fault == FaultCode.Moved);
            }
        }

        /// <summary>The last moment of which all earlier changes are known to have been passed on.</summary>
        public long FindCurrentMs(Revision position)
        {
            if (_goal is { } goal && HasStarted && position >= goal.End)
            {
                (_currentMs, _goal) = (goal.AskedMs, null);
            }

            return _currentMs;
        }
    }
}
