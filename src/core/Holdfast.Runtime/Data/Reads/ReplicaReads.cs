using Holdfast.Api;
using Holdfast.Consensus;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Requests;

namespace Holdfast.Runtime.Data.Reads;

/// <summary>
/// Reads that this replica answers whoever leads (docs/adr/0026). It asks the leader how far the log is applied there, one question for all that wait. Once it has applied
/// as much, what it has was the newest when it asked. Reads that may be stale need no question of their own as long as the last one is recent enough.
/// </summary>
internal sealed class ReplicaReads
{
    /// <summary>How long reads wait for an answer, and for this replica to catch up with it, before they are done in another way.</summary>
    public const long PatienceMicros = 100_000;

    private readonly List<PendingRequest> _new = [];
    private List<PendingRequest> _waiting = [];
    private List<PendingRequest> _asked = [];
    private long? _freshMicros;
    private long _askedMicros;
    private long _patientUntilMicros;
    private long _nowMicros;
    private LogIndex? _goal;
    private bool _isSilent;
    private bool _wantsAnswer;

    /// <summary>How many reads wait.</summary>
    public int Count => _new.Count + _waiting.Count + _asked.Count;

    /// <summary>The number of the question whose answer, or what it says to apply, is awaited; zero when there is none.</summary>
    public ulong Question { get; private set; }

    /// <summary>Whether a question is to be asked: reads wait for one, or would soon.</summary>
    public bool WantsQuestion => Question == 0 && _wantsAnswer;

    /// <summary>Whether there is nothing to look after.</summary>
    public bool IsIdle => Count == 0 && Question == 0;

    /// <summary>Adds a read, which names how stale it may be.</summary>
    public void Add(in PendingRequest read) => _new.Add(read);

    /// <summary>Looks what can be done by now.</summary>
    /// <param name="applied">What this replica has applied.</param>
    /// <param name="nowMicros">A time that was read after all reads had come, so that none is taken to be older than it is.</param>
    /// <param name="ready">Takes the reads that may be answered from the state as it is.</param>
    /// <param name="late">Takes those that have waited too long.</param>
    public void Look(LogIndex applied, long nowMicros, List<PendingRequest> ready, List<PendingRequest> late)
    {
        _nowMicros = nowMicros;
        if (_goal <= applied)
        {
            _freshMicros = _askedMicros;
            _goal = null;
            _isSilent = false;
            Question = 0;
            ready.AddRange(_asked);
            _asked.Clear();
            _new.AddRange(_waiting);
            _waiting.Clear();
        }

        foreach (PendingRequest read in _new)
        {
            (IsFreshFor(read) ? ready : _waiting).Add(read);
        }

        _new.Clear();
        if ((Question != 0 || _isSilent) && nowMicros >= _patientUntilMicros)
        {
            TakeAll(late);
        }
    }

    /// <summary>A question is asked now, under this number, for all that wait.</summary>
    public void Ask(ulong question, Timing timing)
    {
        (_asked, _waiting) = (_waiting, _asked);
        _wantsAnswer = false;
        _askedMicros = _nowMicros;
        _patientUntilMicros = _isSilent ? _patientUntilMicros : _nowMicros + timing.Extend(PatienceMicros, roundTrips: 3);
        Question = question;
    }

    /// <summary>The leader had applied so much when it answered, after it was asked; null: there was no answer.</summary>
    public void Answered(LogIndex? index)
    {
        _goal = index;
        if (index is null)
        {
            // From here on nobody waits for a leader that doesn't answer, until it does.
            _isSilent = true;
            _patientUntilMicros = _nowMicros;
            Question = 0;
        }
    }

    /// <summary>How stale the state is for a read, at most, in ms; null when it isn't known.</summary>
    public uint? StalenessOf(in Request read)
    {
        uint? age = _freshMicros is { } fresh ? (uint)Math.Min((_nowMicros - fresh + 999) / 1000, uint.MaxValue) : null;
        bool isBounded = (read.Flags & RequestFlags.Stale) == RequestFlags.None;
        return isBounded ? Math.Min(age ?? uint.MaxValue, read.MaxStalenessMs!.Value) : age;
    }

    /// <summary>The state goes, or will be another: nothing is known of it, and all that wait are taken.</summary>
    public void Reset(List<PendingRequest> taken)
    {
        TakeAll(taken);
        _freshMicros = null;
        _goal = null;
        Question = 0;
    }

    /// <summary>Where half of the time is over, the next answer is asked for ahead: then reads that follow each other never wait.</summary>
    private bool IsFreshFor(in PendingRequest read)
    {
        long allowed = read.Decode().MaxStalenessMs!.Value * 1000L;
        long age = _freshMicros is { } fresh ? _nowMicros - fresh : long.MaxValue;
        _wantsAnswer |= age >= allowed / 2;
        return age < allowed;
    }

    private void TakeAll(List<PendingRequest> taken)
    {
        foreach (List<PendingRequest> reads in (ReadOnlySpan<List<PendingRequest>>)[_asked, _waiting, _new])
        {
            taken.AddRange(reads);
            reads.Clear();
        }
    }
}
