using System.Collections.Immutable;
using Holdfast.Api;
using static Holdfast.Simulation.SpaceHistory;

namespace Holdfast.Simulation;

/// <summary>
/// Reads all events of the space before clients compact them, and keeps the keys of every revision. <see cref="SpaceOrder"/> checks
/// that the clients' calls explain these events.
/// </summary>
internal sealed class SpaceArchive(World world, SpaceHistory history)
{
    private static readonly ImmutableSortedDictionary<string, SpaceKeyValue> Empty =
        ImmutableSortedDictionary.Create<string, SpaceKeyValue>(StringComparer.Ordinal);

    private readonly List<(SpaceEvent[] Events, ImmutableSortedDictionary<string, SpaceKeyValue> Keys, long ReadAt)> _revisions =
        [([], Empty, 0), ([], Empty, 0)];

    public long Revision => _revisions.Count - 1;

    public SpaceEvent[] EventsOf(long revision) => _revisions[(int)revision].Events;

    public ImmutableSortedDictionary<string, SpaceKeyValue> KeysAt(long revision) => _revisions[(int)revision].Keys;

    /// <summary>A time by which a revision existed, in µs.</summary>
    public long TimeOf(long revision) => _revisions[(int)revision].ReadAt;

    public void Poll() => history.Call(
        SpaceCalls.Changes(SpaceName.Default, new SpacePosition(Revision + 1), SpaceKeys.All, withPrevious: true),
        (_, page) =>
        {
            foreach (IGrouping<long, SpaceEvent> events in page?.Events.GroupBy(static item => item.Item.ModRevision) ?? [])
            {
                world.Expect(SpaceOrder.UniqueRule, events.Key == Revision + 1 ? null : $"revision {events.Key} follows {Revision}");
                _revisions.Add(([.. events], events.Aggregate(KeysAt(Revision), Apply), world.Now));
            }

            world.After(30 * VirtualTime.Millisecond, Poll);
        },
        isStale: true);

    private static ImmutableSortedDictionary<string, SpaceKeyValue> Apply(
        ImmutableSortedDictionary<string, SpaceKeyValue> keys, SpaceEvent item) =>
        item.IsDeletion ? keys.Remove(Text(item.Item.Key)) : keys.SetItem(Text(item.Item.Key), item.Item);
}
