using Holdfast.Runtime.Data.Drafts.Copies;

namespace Holdfast.Runtime.Data.Drafts;

/// <summary>
/// Merges the rounds of an engine that contend for the same key (docs/adr/0073). They could only commit one after the other, so the queue
/// for that key would grow with the number of lines and clients. Merged, it has about one round per engine.
/// </summary>
/// <param name="services">The runner's services.</param>
/// <param name="rounds">The engine's rounds, oldest first.</param>
internal sealed class RoundMerger(ScriptServices services, List<ScriptRound> rounds)
{
    private readonly List<ScriptRound> _contending = [];

    // The rounds that contended at the last call, and need not be compared with each other again.
    private readonly HashSet<ScriptRound> _compared = [];

    /// <summary>
    /// Whether a round's run has changed a key for which an older round waits. Its commit would queue behind that round only to fail, and
    /// can't be merged once it is sent.
    /// </summary>
    public bool IsBehindOlder(ScriptRound round, List<ScriptKey> keys)
    {
        for (int i = 0; rounds[i] != round; i++)
        {
            if (rounds[i].WaitsForChangedKey(keys))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>The rounds that are merged into older ones are done afterwards.</summary>
    public void Merge()
    {
        foreach (ScriptRound round in rounds)
        {
            if (round.IsContending && !TryMerge(round))
            {
                _contending.Add(round);
            }
        }

        _compared.Clear();
        foreach (ScriptRound round in _contending)
        {
            _compared.Add(round);
        }

        _contending.Clear();
    }

    // A commit has the earliest deadline, and each call must keep half of its time. It would fail with two receipts for one call.
    private bool FitInOneRound(ScriptCall[] calls) => calls.Length <= ScriptRunner.MaxCallsPerRound
        && calls.Max(TimeLeft) <= 2 * calls.Min(TimeLeft)
        && calls.Where(static call => !call.Origin.IsNone)
            .CountBy(static call => (call.Origin.Session, call.Origin.Sequence)).All(static origin => origin.Value == 1);

    private long TimeLeft(ScriptCall call) => call.DeadlineMicros - services.NowMicros;

    private bool TryMerge(ScriptRound younger)
    {
        bool isNew = !_compared.Contains(younger);
        foreach (ScriptRound older in _contending)
        {
            if ((isNew || !_compared.Contains(older)) && older.SharesKeyWith(younger) && FitInOneRound([.. older.Calls, .. younger.Calls]))
            {
                older.Absorb(younger);
                return true;
            }
        }

        return false;
    }
}
