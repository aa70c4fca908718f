using Holdfast.Runtime.Data.Drafts.Copies;

namespace Holdfast.Runtime.Data.Drafts;

/// <summary>Tracks how far the discarded runs of a long script get in finding its keys (docs/adr/0073).</summary>
internal sealed class KeySearch
{
    private const int WaitGrowth = 4;
    private const int MaxRunsWithoutGain = 3;

    private int _reach;
    private int _runsWithoutGain;

    /// <summary>How often the next run may wait for data. It grows geometrically, which keeps the sum of all runs linear.</summary>
    public int MaxWaits { get; private set; }

    /// <summary>Whether the script keeps naming new keys without getting further. Its runs then don't postpone timeouts.</summary>
    public bool IsStuck => _runsWithoutGain >= MaxRunsWithoutGain;

    /// <summary>Records a run that is discarded.</summary>
    public void AddDiscardedRun(Workspace workspace)
    {
        if (workspace.FetchMisses > 0)
        {
            MaxWaits = (int)Math.Min(((long)WaitGrowth * MaxWaits) + 1, int.MaxValue);
        }

        bool hasLackedData = workspace is { FetchMisses: > 0 } or { Waits.HasWaited: true };
        int reach = workspace.Keys.Sum(static key => key.Fetched is { } fetched ? ReachOf(fetched) : 0);
        (_reach, _runsWithoutGain) = (reach, reach > _reach ? 0 : _runsWithoutGain + (hasLackedData ? 1 : 0));
    }

    private static int ReachOf(FetchedKey key) => 1 + (int)key.Detail + (key.Remote?.KnownReplies ?? 0);
}
