using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.Events;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Tests.Control.Events;

public sealed class EventRecordsTests
{
    private readonly EventState _state = new();

    [Fact]
    public void Events_stand_by_their_time_whenever_they_are_told()
    {
        Apply(Record(20), Record(40));
        Apply(Record(30), Record(10));
        Assert.Equal([10UL, 20UL, 30UL, 40UL], _state.Events.Select(record => record.Id));
        Assert.Equal([40UL, 30UL, 20UL, 10UL], EventRecords.Read(_state.Events).Select(happened => happened.Id));
    }

    [Fact]
    public void What_is_told_again_changes_nothing_unless_it_happened_again()
    {
        Apply(Record(20, count: 5));
        EventState before = _state.Clone();
        Apply(Record(20, count: 5));
        Apply(Record(20, count: 4));
        Assert.Equal(before, _state);

        EventRecord more = Record(20, count: 6);
        Apply(more);
        Assert.Equal(more, Assert.Single(_state.Events));
    }

    [Fact]
    public void The_order_of_entries_does_not_matter()
    {
        var random = new SeededRandom(7);
        EventRecord[] records = [.. Enumerable.Range(1, 3_000).Select(i => Record((ulong)i, kind: (uint)random.Next(3)))];
        Apply(records);
        EventRecord[] expected = [.. _state.Events.Select(record => record.Clone())];

        EventState other = new();
        foreach (EventRecord record in records.OrderBy(_ => random.NextUInt64()))
        {
            EventRecords.Apply(other, [record.Clone()]);
        }

        // Which kind had most at a time may differ by a few.
        Assert.Equal(expected.Length, other.Events.Count);
        Assert.InRange(expected.Select(record => record.Id).Intersect(other.Events.Select(record => record.Id)).Count(), 900, 1_000);
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public void No_kind_drives_out_the_others()
    {
        Apply([.. Enumerable.Range(1, 50).Select(i => Record((ulong)i, kind: 0))]);
        Apply([.. Enumerable.Range(100, 5_000).Select(i => Record((ulong)i, kind: 2))]);
        Assert.Equal((50, 950), (_state.Events.Count(record => record.Kind == 0), _state.Events.Count(record => record.Kind == 2)));

        // What was dropped does not come back.
        EventState before = _state.Clone();
        Apply(Record(101, kind: 2));
        Assert.Equal(before, _state);
    }

    [Fact]
    public void Of_all_who_tell_that_a_matter_began_or_ended_the_first_is_recorded()
    {
        Apply(Record(1, matter: "a", turn: Turn.Ended), Record(2, matter: "a", turn: Turn.Began), Record(3, matter: "a", turn: Turn.Began));
        Apply(Record(4, matter: "a", turn: Turn.Ended), Record(5, matter: "a", turn: Turn.Ended), Record(6, matter: "a", turn: Turn.Began));
        Assert.Equal([2UL, 4UL, 6UL], _state.Events.Select(record => record.Id));
        Assert.Equal(["a"], _state.Open);
    }

    [Fact]
    public void What_happens_once_is_recorded_once()
    {
        Apply(Record(1, matter: "level/3"), Record(2, matter: "level/3"), Record(3, matter: "level/4"));
        Assert.Equal([1UL, 3UL], _state.Events.Select(record => record.Id));
    }

    [Fact]
    public void A_copy_follows_by_what_changed_since()
    {
        EventState copy = new();
        for (ulong i = 1; i <= 1_500; i++)
        {
            Apply(Record(i, count: 1), Record(Math.Max(1, i - 20), count: i));
            if (i % 100 == 0)
            {
                Follow(copy);
                Assert.Equal(_state.Events, copy.Events);
            }
        }
    }

    [Fact]
    public void Texts_are_short_and_no_character_is_cut_in_half()
    {
        EventRecord record = EventRecords.Of(new SeenEvent(EventKind.Data, EventLevel.Info) { What = string.Concat(Enumerable.Repeat("\U0001F600", 500)), User = new string('u', 500) });
        Assert.InRange(record.CalculateSize(), 600, 1_000);
        Assert.DoesNotContain('\uFFFD', System.Text.Encoding.UTF8.GetString(System.Text.Encoding.UTF8.GetBytes(record.What)));
    }

    [Theory]
    [InlineData("node-down/3", 1, "node-down", 3U)]
    [InlineData("node-down/3", 2, "node-down-resolved", 3U)]
    [InlineData("no-leader", 1, "no-leader", null)]
    [InlineData("started/2/1858706621986766853", 0, "started", 2U)]
    [InlineData("level/19", 0, "level", null)]
    [InlineData("", 0, null, null)]
    public void A_record_without_a_code_gets_its_code_and_node_from_its_matter(string matter, int turn, string? code, uint? node)
    {
        ClusterEvent read = Assert.Single(EventRecords.Read([Record(1, matter: matter, turn: (Turn)turn)]));
        Assert.Equal((code, node), (read.Code, read.Node));
    }

    private void Follow(EventState copy)
    {
        for (int i = 0; copy.Version < _state.Version; i++)
        {
            Assert.InRange(i, 0, 100);
            EventRecords.Merge(copy, EventRecords.After(_state, copy.Version, most: 50).Clone());
        }
    }

    private void Apply(params EventRecord[] records) => EventRecords.Apply(_state, records);

    private static EventRecord Record(ulong id, uint kind = 0, ulong count = 0, string matter = "", Turn turn = Turn.Happened) =>
        new() { Id = id, Kind = kind, Count = count, What = "It happened", Matter = matter, Turn = (uint)turn };
}
