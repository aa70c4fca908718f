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

    private IChangeReader[] _readers = [];
    private ChangeTail? _tail;
    private Progress?[] _partitions = [];
    private int _starting;
    private long _warnedMs;
    private long _gapMs;

    /// <summary>Whether some partition has not answered yet. Afterwards readers get every later change, or a gap.</summary>
    public bool IsStarting => _starting > 0;

    /// <summary>For each partition, the revision up to which readers have got everything; zero where the feed could not begin yet.</summary>
    public Revision[] Positions => Array.ConvertAll(_partitions, progress => progress?.Position ?? Revision.None);

    /// <summary>Adds a reader that it doesn't have.</summary>
    public void Add(IChangeReader reader)
    {
        _readers = [.. _readers, reader];
        _tail ??= new ChangeTail(gate, Polls, Receive);
        Array.Resize(ref _partitions, gate.PartitionCount);
        for (int partition = 0; partition < _partitions.Length; partition++)
        {
            if (_partitions[partition] is null)
            {
                _starting++;
                Poll(_partitions[partition] = new Progress(partition, clock.MonotonicMs));
            }
        }

        _tail.Submit();
    }

    /// <summary>Removes a reader.</summary>
    public void Remove(IChangeReader reader) => _readers = Array.FindAll(_readers, other => other != reader);

    private void Receive(ChangeTail source, ReadOnlySpan<byte> replies)
    {
        long nowMs = clock.MonotonicMs;
        while (!replies.IsEmpty)
        {
            Reply reply = ChangeTail.TakeReply(ref replies, out int partition, out bool isCheck);
            Progress progress = _partitions[partition] ?? throw Invariant.Unreachable("a partition is followed while it has requests");
            if (isCheck)
            {
                progress.TakeCheck(reply);
            }
            else
            {
                TakePage(progress, reply, nowMs);
            }

            long currentMs = progress.FindCurrentMs();
            if (nowMs - Math.Max(Math.Max(currentMs, progress.AdvancedMs), _gapMs) > MaxStalledMs)
            {
                ReportGap(nowMs);
            }
            else if (nowMs - Math.Max(currentMs, _warnedMs) > MostLateMs)
            {
                _warnedMs = nowMs;
                Notify(static reader => reader.OnLate());
            }

            // A poll that fails may do so at once, so the next one follows a check, which waits for a leader.
            GoOn(progress, mayPoll: isCheck || reply.Fault == FaultCode.None, nowMs);
        }

        source.Submit();
        Notify(static reader => reader.OnPause());
    }

    private void TakePage(Progress progress, in Reply reply, long nowMs)
    {
        if (reply.Fault == FaultCode.None)
        {
            bool beginsLate = progress is { Position: null, IsNew: false };
            if (beginsLate || (reply.Flags & ReplyFlags.Gap) != ReplyFlags.None)
            {
                ReportGap(nowMs);
            }

            ReadOnlySpan<byte> page = reply.Payload;
            while (ChangeItem.TryRead(ref page, out ChangeItem change))
            {
                Notify(change, nowMs);
            }

            var position = new Revision((ulong)reply.Number);
            progress.AdvancedMs = position == progress.Position ? progress.AdvancedMs : nowMs;
            progress.Position = position;
        }

        _starting -= progress.IsNew ? 1 : 0;
        (progress.IsNew, progress.IsPolling) = (false, false);
    }

    private void GoOn(Progress progress, bool mayPoll, long nowMs)
    {
        if (_readers.Length == 0)
        {
            _partitions[progress.Partition] = progress.IsPolling || progress.IsChecking ? progress : null;
            return;
        }

        if (mayPoll && !progress.IsPolling)
        {
            Poll(progress);
        }

        if (!progress.IsChecking && (!progress.IsPolling || nowMs - progress.CheckedMs >= CheckEveryMs))
        {
            (progress.IsChecking, progress.CheckedMs) = (true, nowMs);
            _tail!.ReadEnd(progress.Partition, CheckTimeoutMs);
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

    private void Poll(Progress progress)
    {
        progress.IsPolling = true;
        _tail!.Poll(progress.Partition, progress.Position);
    }

    /// <summary>How far the feed is in one partition.</summary>
    private sealed class Progress(int partition, long beganMs)
    {
        private long _currentMs = beganMs;

        // The oldest answer of a leader that the feed has not reached yet.
        private (Revision End, long AskedMs)? _goal;

        public int Partition => partition;

        public Revision? Position { get; set; }

        public long AdvancedMs { get; set; } = beganMs;

        public bool IsNew { get; set; } = true;

        public bool IsPolling { get; set; }

        public bool IsChecking { get; set; }

        public long CheckedMs { get; set; } = beganMs;

        public void TakeCheck(in Reply reply)
        {
            IsChecking = false;
            if (reply.Fault == FaultCode.None)
            {
                _goal ??= (new Revision((ulong)reply.Number), CheckedMs);
            }
        }

        /// <summary>The last moment of which all earlier changes are known to have been passed on.</summary>
        public long FindCurrentMs()
        {
            if (_goal is { } goal && Position >= goal.End)
            {
                (_currentMs, _goal) = (goal.AskedMs, null);
            }

            return _currentMs;
        }
    }
}
