namespace Holdfast.Runtime.Data.Drafts;

/// <summary>
/// Calls that wait for a round, in the order of their arrival (docs/adr/0073). The first one starts a round as soon as it is unlikely to
/// conflict with the line's earlier rounds. No call overtakes another, so one with many keys can't starve.
/// </summary>
/// <param name="waiting">The engine's lines that have calls. It adds itself to them.</param>
internal sealed class ScriptLine(List<ScriptLine> waiting)
{
    /// <summary>One round commits while the next one runs. More would only be smaller, and each takes a log entry.</summary>
    private const int MaxRounds = 2;

    private const long MaxDeadlineSpreadMicros = 500_000;

    private readonly HashSet<(ulong Session, ulong Sequence)> _origins = [];

    // The round that started last, and those that held the line then.
    private readonly List<ScriptRound> _rounds = [];
    private bool _isListed;

    public List<ScriptCall> Calls { get; } = [];

    /// <summary>Whether <see cref="TakeRound"/> has a call to take.</summary>
    public bool CanStartRound => Calls.Count > 0 && MayStart(Calls[0]);

    public void Add(ScriptCall call)
    {
        Calls.Add(call);
        Enlist();
    }

    public void PutBack(List<ScriptCall> calls)
    {
        Calls.InsertRange(0, calls);
        Enlist();
    }

    public bool TryLeave()
    {
        _isListed = Calls.Count > 0;
        return !_isListed;
    }

    /// <summary>Takes the calls of the next round.</summary>
    public List<ScriptCall> TakeRound()
    {
        _rounds.RemoveAll(static round => !round.HoldsLine);
        int count = 1;
        _origins.Clear();
        _origins.Add((Calls[0].Origin.Session, Calls[0].Origin.Sequence));
        while (count < Math.Min(Calls.Count, ScriptRunner.MaxCallsPerRound) && MayStart(Calls[count]) && MayJoin(Calls[count]))
        {
            count++;
        }

        List<ScriptCall> taken = Calls[..count];
        Calls.RemoveRange(0, count);
        return taken;
    }

    /// <summary>A round has started with the calls of <see cref="TakeRound"/>.</summary>
    public void OnStarted(ScriptRound round) => _rounds.Add(round);

    private bool MayStart(ScriptCall call)
    {
        int holding = 0;
        foreach (ScriptRound round in _rounds)
        {
            if (round.HoldsLine && (++holding == MaxRounds || !round.MayOverlap(call)))
            {
                return false;
            }
        }

        return true;
    }

    // A round's commit has the earliest of its deadlines, and would fail with two receipts for one call.
    private bool MayJoin(ScriptCall call) => !Calls[0].RunsAlone && !call.RunsAlone
        && Math.Abs(call.DeadlineMicros - Calls[0].DeadlineMicros) <= MaxDeadlineSpreadMicros
        && (call.Origin.IsNone || _origins.Add((call.Origin.Session, call.Origin.Sequence)));

    private void Enlist()
    {
        if (!_isListed)
        {
            _isListed = true;
            waiting.Add(this);
        }
    }
}
