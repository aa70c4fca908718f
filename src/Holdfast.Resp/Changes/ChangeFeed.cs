using System.Buffers;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Resp.Changes;

/// <summary>
/// Follows the changes of all partitions, from any replica, while it has readers. A replica may be behind or cut off without knowing it, so the feed also asks
/// each leader for its last revision every second. Used on the thread of the sessions.
/// </summary>
internal sealed class ChangeFeed(IRequestGate gate, IRespClock clock, Incidents incidents) : IReplySink
{
    /// <summary>Readers are warned when a partition's changes may be so late, and again after each such time.</summary>
    public const long MostLateMs = 3_000;

    // Front ends have no timers: the replies to polls and checks, which come at least so often, are the feed's.
    private const int WaitMs = 1_000;
    private const int PollTimeoutMs = WaitMs + 2_000;
    private const int CheckTimeoutMs = 1_000;
    private const int CheckEveryMs = WaitMs - 100;
    private const string Subject = "keyspace notifications or client-side caching";

    private static readonly byte[] Asked =
        ChangeItem.AndCauses(ChangeItem.AndFieldExpiry(StringFilter.NoValues.AddTo(ChangeItem.AndEvictions(ChangeItem.AskForEdits))));

    private readonly ArrayBufferWriter<byte> _requests = new();
    private IChangeReader[] _readers = [];
    private IRequestSession? _session;
    private Tail?[] _tails = [];
    private int _starting;
    private long _doubtedMs;

    /// <summary>Whether some partition has not answered yet. Afterwards readers get every later change, or <see cref="IChangeReader.OnDoubt"/>.</summary>
    public bool IsStarting => _starting > 0;

    /// <summary>For each partition, the revision up to which readers have got everything; zero where the feed could not begin yet.</summary>
    public Revision[] Positions => Array.ConvertAll(_tails, tail => tail?.Position ?? Revision.None);

    /// <summary>Adds a reader that it doesn't have.</summary>
    public void Add(IChangeReader reader)
    {
        _readers = [.. _readers, reader];
        _session ??= gate.Open(this);
        Array.Resize(ref _tails, gate.PartitionCount);
        for (int partition = 0; partition < _tails.Length; partition++)
        {
            if (_tails[partition] is null)
            {
                _starting++;
                Poll(_tails[partition] = new Tail(partition, clock.MonotonicMs));
            }
        }

        Submit();
    }

    /// <summary>Removes a reader.</summary>
    public void Remove(IChangeReader reader) => _readers = Array.FindAll(_readers, other => other != reader);

    /// <inheritdoc/>
    public void OnReplies(ReadOnlySpan<byte> replies)
    {
        long nowMs = clock.MonotonicMs;
        while (Reply.TryRead(replies, out Reply reply, out int consumed) == OperationStatus.Done)
        {
            replies = replies[consumed..];
            Tail tail = _tails[reply.Id / 2] ?? throw Invariant.Unreachable("a partition is followed while it has requests");
            bool isCheck = reply.Id % 2 == 1;
            if (isCheck)
            {
                tail.TakeCheck(reply);
            }
            else
            {
                TakePage(tail, reply, nowMs);
            }

            if (nowMs - Math.Max(tail.FindCurrentMs(), _doubtedMs) > MostLateMs)
            {
                Doubt(nowMs);
            }

            // A poll that fails may do so at once, so the next one follows a check, which waits for a leader.
            GoOn(tail, mayPoll: isCheck || reply.Fault == FaultCode.None, nowMs);
        }

        Submit();
        Notify(static reader => reader.OnPause());
    }

    private void TakePage(Tail tail, in Reply reply, long nowMs)
    {
        if (reply.Fault == FaultCode.None)
        {
            bool beginsLate = tail is { Position: null, IsNew: false };
            if (beginsLate || (reply.Flags & ReplyFlags.Gap) != ReplyFlags.None)
            {
                Doubt(nowMs);
            }

            ReadOnlySpan<byte> page = reply.Payload;
            while (ChangeItem.TryRead(ref page, out ChangeItem change))
            {
                Notify(change, nowMs);
            }

            tail.Position = new Revision((ulong)reply.Number);
        }

        _starting -= tail.IsNew ? 1 : 0;
        (tail.IsNew, tail.IsPolling) = (false, false);
    }

    private void GoOn(Tail tail, bool mayPoll, long nowMs)
    {
        if (_readers.Length == 0)
        {
            _tails[tail.Partition] = tail.IsPolling || tail.IsChecking ? tail : null;
            return;
        }

        if (mayPoll && !tail.IsPolling)
        {
            Poll(tail);
        }

        if (!tail.IsChecking && (!tail.IsPolling || nowMs - tail.CheckedMs >= CheckEveryMs))
        {
            Check(tail, nowMs);
        }
    }

    private void Doubt(long nowMs)
    {
        _doubtedMs = nowMs;
        Notify(static reader => reader.OnDoubt());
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
                Doubt(nowMs);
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

    private void Poll(Tail tail)
    {
        tail.IsPolling = true;
        new Request
        {
            Operation = Operation.Changes,
            Flags = tail.Position is null ? RequestFlags.Stale | RequestFlags.FromNow : RequestFlags.Stale,
            Id = (ulong)tail.Partition * 2,
            TimeoutMs = PollTimeoutMs,
            Partition = new PartitionId((uint)tail.Partition),
            Revision = tail.Position ?? Revision.None,
            Argument = WaitMs,
            Value = Asked,
        }.Write(_requests);
    }

    private void Check(Tail tail, long nowMs)
    {
        (tail.IsChecking, tail.CheckedMs) = (true, nowMs);
        new Request
        {
            Operation = Operation.Changes,
            Flags = RequestFlags.FromNow,
            Id = ((ulong)tail.Partition * 2) + 1,
            TimeoutMs = CheckTimeoutMs,
            Partition = new PartitionId((uint)tail.Partition),
        }.Write(_requests);
    }

    private void Submit()
    {
        if (_requests.WrittenCount > 0)
        {
            _session!.Submit(_requests.WrittenSpan);
            _requests.ResetWrittenCount();
        }
    }

    /// <summary>How far the feed is in one partition.</summary>
    private sealed class Tail(int partition, long beganMs)
    {
        private long _currentMs = beganMs;

        // The oldest answer of a leader that the feed has not reached yet.
        private (Revision End, long AskedMs)? _goal;

        public int Partition => partition;

        public Revision? Position { get; set; }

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
