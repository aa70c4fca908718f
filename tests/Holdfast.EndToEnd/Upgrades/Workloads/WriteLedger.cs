using System.Collections.Concurrent;
using System.Globalization;

namespace Holdfast.EndToEnd.Upgrades.Workloads;

/// <summary>Gives each write a unique ID, and records its outcome.</summary>
internal sealed class WriteLedger(string name)
{
    private readonly ConcurrentDictionary<string, WriteOutcome> _outcomes = new(StringComparer.Ordinal);
    private int _lastId;

    public IEnumerable<string> Ids => _outcomes.Keys;

    public string NextId() => Interlocked.Increment(ref _lastId).ToString(CultureInfo.InvariantCulture);

    /// <summary>Returns whether the write was acknowledged.</summary>
    public bool Record(string id, WriteOutcome outcome) => (_outcomes[id] = outcome) == WriteOutcome.Acknowledged;

    /// <summary>Checks that acknowledged writes took effect once, refused ones never, and the others at most once.</summary>
    /// <param name="applied">The ID of each effect that was found.</param>
    /// <param name="mayBeMissing">How many effects may have been consumed by requests whose replies were lost.</param>
    public void Check(IReadOnlyCollection<string> applied, int mayBeMissing = 0)
    {
        Expect("took effect more than once", [.. applied.CountBy(id => id).Where(count => count.Value > 1).Select(count => count.Key)]);
        Expect(
            "took effect, but were refused or never sent",
            [.. applied.Except(IdsWith(WriteOutcome.Acknowledged)).Except(IdsWith(WriteOutcome.Unknown))]);
        Expect("were acknowledged, but are lost", [.. IdsWith(WriteOutcome.Acknowledged).Except(applied)], mayBeMissing);
    }

    public override string ToString() =>
        $"{name}: {string.Join(", ", Enum.GetValues<WriteOutcome>().Select(outcome => $"{IdsWith(outcome).Count()} {outcome}"))}";

    private IEnumerable<string> IdsWith(WriteOutcome outcome) =>
        _outcomes.Where(write => write.Value == outcome).Select(write => write.Key);

    private void Expect(string problem, string[] ids, int allowed = 0) =>
        Assert.True(ids.Length <= allowed, $"{name}: these writes {problem}: {string.Join(", ", ids)}");
}
