using Holdfast.Primitives;
using Holdfast.Verify;

namespace Holdfast.Workbench.Verify.Faults;

/// <summary>
/// Schedules faults, the same for a given seed. Each kind occurs once before any repeats, a third of them together with a second one, and
/// a pause without faults follows each.
/// </summary>
internal sealed class FaultPlan(IReadOnlyList<string> names, IFaults faults, SeededRandom random)
{
    private const int ShortestMs = 500;
    private const int Doublings = 4;

    private readonly Queue<string> _deck = new();

    /// <summary>What comes next, after how long, and how long it lasts.</summary>
    public (TimeSpan Wait, IReadOnlyList<Fault> Faults, TimeSpan Lasts) Next()
    {
        TimeSpan wait = TimeSpan.FromMilliseconds(random.Next(500, 3_000));
        int count = names.Count > 1 && random.Chance(0.35) ? 2 : 1;
        Fault[] drawn = [.. Enumerable.Range(0, count).Select(_ => Draw(Deal()))];
        return (wait, drawn, TimeSpan.FromMilliseconds(random.Spread(ShortestMs, Doublings)));
    }

    private Fault Draw(string name) => faults.Draw(name, random.Fork()) with { Name = name };

    private string Deal()
    {
        if (_deck.Count == 0)
        {
            string[] all = [.. names];
            random.Shuffle(all);
            Array.ForEach(all, _deck.Enqueue);
        }

        return _deck.Dequeue();
    }
}
