using Holdfast.Api;
using Holdfast.EtcdWatch;
using static Holdfast.Simulation.SpaceHistory;

namespace Holdfast.Simulation;

/// <summary>All that one watcher received, and its check.</summary>
/// <param name="spec">The watcher.</param>
/// <param name="floor">The highest revision that any client had seen when it was requested.</param>
internal sealed class WatchRecord(WatchSpec spec, long floor)
{
    public const string EventRule = "a watch has no gaps or repeats";
    public const string ProgressRule = "progress never passes an event";

    public WatchSpec Spec => spec;

    /// <summary>The responses, starting with the created one.</summary>
    public List<WatchResponse> Responses { get; } = [];

    public void Check(World world, SpaceArchive archive, long maxCompacted)
    {
        if (Responses is not [var created, ..])
        {
            return;
        }

        world.Expect(SpaceOrder.RealTimeRule, created.Revision >= floor ? null : $"{created} was requested after revision {floor}");
        long start = spec.StartRevision == 0 ? created.Revision + 1 : spec.StartRevision;
        var expected = new Queue<SpaceEvent>(Enumerable.Range((int)start, (int)Math.Max(0, archive.Revision + 1 - start))
            .SelectMany(revision => archive.EventsOf(revision)).Where(item => spec.Keys.Contains(item.Item.Key.Span))
            .Select(item => spec.WithPrevious ? item : item with { Previous = null }));
        long through = Math.Max(created.Revision, spec.StartRevision);
        foreach (WatchResponse response in Responses.Skip(1).TakeWhile(response => response.Revision <= archive.Revision))
        {
            foreach (WatchEvent item in response.Events)
            {
                string got = Text(new SpaceEvent(item.Item, item.Previous));
                string due = expected.TryDequeue(out SpaceEvent? next) ? Text(next) : "nothing";
                world.Expect(EventRule, got == due ? null : $"the watcher from {start} got {got} instead of {due}");
            }

            bool isProgress = response is { Events.Count: 0, IsCanceled: false };
            bool passes = !response.IsCanceled && !(response.IsFragment && spec.AllowsFragments)
                && expected.TryPeek(out SpaceEvent? missing) && missing.Item.ModRevision <= response.Revision;
            world.Expect(isProgress ? ProgressRule : EventRule, passes ? $"{response} came before {Text(expected.Peek())}" : null);
            world.Expect(ProgressRule, isProgress && response.Revision < through ? $"{response} came after revision {through}" : null);
            bool isInvented = response.CompactRevision is > 0 and var compacted && (compacted > maxCompacted || compacted <= start);
            world.Expect(EventRule, isInvented ? $"the watcher from {start} got {response}" : null);
            through = Math.Max(through, response.Revision);
        }
    }
}
