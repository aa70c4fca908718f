using System.Globalization;
using Holdfast.Api;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Control.Events;

/// <summary>
/// The newest events, as group 0 has them on record. Their ids are those of the nodes that saw them, and grow with time. So it doesn't matter in which order they are
/// told, or how often.
/// </summary>
internal static class EventRecords
{
    private const int Most = 1_000;
    private const int MostTextLength = 400;
    private const int MostNameLength = 64;

    /// <summary>The id of something that happened at a time.</summary>
    /// <param name="unixMs">The time, in ms since the Unix epoch.</param>
    /// <param name="random">What tells it from others of that ms.</param>
    public static ulong IdOf(ulong unixMs, ulong random) => (unixMs << ClusterEvent.IdBits) | (random >> (64 - ClusterEvent.IdBits));

    /// <summary>When it happened, in ms since the Unix epoch.</summary>
    public static long TimeOf(ulong id) => (long)(id >> ClusterEvent.IdBits);

    /// <summary>The record of something that a node noticed.</summary>
    public static EventRecord Of(in Occurrence noticed, ulong id) => new()
    {
        Id = id,
        Level = (uint)noticed.Level,
        What = Shorten(noticed.What, MostTextLength),
        Code = noticed.Code,
        Matter = noticed.Matter,
        Turn = (uint)noticed.Turn,
    };

    /// <summary>The record of something that a process saw.</summary>
    public static EventRecord Of(SeenEvent seen) => new()
    {
        Id = seen.Id,
        Kind = (uint)seen.Kind,
        Level = (uint)seen.Level,
        What = Shorten(seen.What, MostTextLength),
        Code = seen.Code,
        User = Shorten(seen.User, MostNameLength),
        From = Shorten(seen.From, MostNameLength),
        Count = (ulong)seen.Count,
        Key = new KeyPlace { Start = seen.Key.Start, Length = seen.Key.Length, Prefix = seen.Key.Prefix ?? "" },
    };

    /// <summary>Takes events into a list.</summary>
    public static void Apply(EventState state, IEnumerable<EventRecord> news)
    {
        ulong version = state.Version + 1;
        foreach (EventRecord record in news)
        {
            if (IsNews(state, state.Open, record))
            {
                record.Version = state.Version = version;
                Follow(state.Open, record);
                Put(state, record);
            }
        }

        ForgetOldest(state);
    }

    /// <summary>Takes over what <see cref="After"/> gave of a list into a copy of it.</summary>
    public static void Merge(EventState copy, EventState news)
    {
        foreach (EventRecord record in news.Events)
        {
            Put(copy, record);
        }

        copy.Version = Math.Max(copy.Version, news.Version);
        ForgetOldest(copy);
    }

    /// <summary>Whether a list would change by an event.</summary>
    /// <param name="state">The list.</param>
    /// <param name="open">The matters that have begun before the event.</param>
    /// <param name="record">The event.</param>
    public static bool IsNews(EventState state, ICollection<string> open, EventRecord record)
    {
        if (state.Forgotten.Any(forgotten => forgotten.Kind == record.Kind && record.Id <= forgotten.Through))
        {
            return false;
        }

        int place = PlaceOf(state, record.Id);
        return place < state.Events.Count && state.Events[place].Id == record.Id ? record.Count > state.Events[place].Count
            : (Turn)record.Turn switch
            {
                Turn.Began => !open.Contains(record.Matter),
                Turn.Ended => open.Contains(record.Matter),
                _ => record.Matter.Length == 0 || state.Events.All(known => known.Matter != record.Matter),
            };
    }

    /// <summary>Notes which matters are open after an event.</summary>
    public static void Follow(ICollection<string> open, EventRecord record)
    {
        if ((Turn)record.Turn == Turn.Began && !open.Contains(record.Matter))
        {
            open.Add(record.Matter);
        }
        else if ((Turn)record.Turn == Turn.Ended)
        {
            open.Remove(record.Matter);
        }
    }

    /// <summary>The events that changed a list after one of its versions, the first of them where they are many.</summary>
    public static EventState After(EventState state, ulong version, int most)
    {
        EventRecord[] news = [.. state.Events.Where(known => known.Version > version).OrderBy(known => known.Version)];
        ulong last = news.Length > most ? news[most - 1].Version : state.Version;
        return new EventState { Version = last, Events = { news.TakeWhile(known => known.Version <= last) } };
    }

    /// <summary>The events for people, the newest first.</summary>
    public static IReadOnlyList<ClusterEvent> Read(IEnumerable<EventRecord> records) =>
        [.. records.Where(record => record.What.Length > 0).OrderByDescending(record => record.Id).ThenByDescending(record => record.Count).DistinctBy(record => record.Id).Select(Read)];

    /// <summary>A newer version may tell of kinds and levels that this one has no word for.</summary>
    private static ClusterEvent Read(EventRecord record) => new(
        record.Id,
        record.Kind <= (uint)EventKind.Access ? (EventKind)record.Kind : EventKind.Cluster,
        record.Level <= (uint)EventLevel.Bad ? (EventLevel)record.Level : EventLevel.Info,
        record.What)
    {
        Code = CodeOf(record),
        Node = NodeOf(record),
        User = record.User.Length > 0 ? record.User : null,
        From = record.From.Length > 0 ? record.From : null,
        Key = record.Key is { } key ? new KeyMention(key.Start, key.Length, key.Prefix) : null,
    };

    private static string? CodeOf(EventRecord record) =>
        record.Code.Length > 0 ? record.Code
        : record.Matter.Length == 0 ? null
        : ProblemText.CodeOf(record.Matter) + ((Turn)record.Turn == Turn.Ended ? "-resolved" : "");

    // In other matters, the second part is a version or an ID.
    private static uint? NodeOf(EventRecord record) => record.Matter.Split('/') switch
    {
        ["started" or "damaged" or "joined" or "dead" or "left", var node, ..] => uint.Parse(node, CultureInfo.InvariantCulture),
        _ => (Turn)record.Turn == Turn.Happened ? null : ProblemText.NodeOf(record.Matter),
    };

    private static void Put(EventState state, EventRecord record)
    {
        int place = PlaceOf(state, record.Id);
        if (place < state.Events.Count && state.Events[place].Id == record.Id)
        {
            state.Events[place] = record;
        }
        else if (record.What.Length > 0)
        {
            state.Events.Insert(place, record);
        }
    }

    /// <summary>Of the kind of which there are most the oldest go, so that no kind drives out the others.</summary>
    private static void ForgetOldest(EventState state)
    {
        while (state.Events.Count > Most)
        {
            uint kind = state.Events.CountBy(known => known.Kind).OrderByDescending(count => count.Value).ThenBy(count => count.Key).First().Key;
            EventRecord oldest = state.Events.First(known => known.Kind == kind);
            state.Events.Remove(oldest);
            if (state.Forgotten.FirstOrDefault(forgotten => forgotten.Kind == kind) is not { } through)
            {
                through = new ForgottenEvents { Kind = kind };
                state.Forgotten.Add(through);
            }

            through.Through = oldest.Id;
        }
    }

    /// <summary>Where an event stands, or would.</summary>
    private static int PlaceOf(EventState state, ulong id)
    {
        int low = 0;
        int high = state.Events.Count;
        while (low < high)
        {
            int middle = (low + high) / 2;
            (low, high) = state.Events[middle].Id < id ? (middle + 1, high) : (low, middle);
        }

        return low;
    }

    /// <summary>All events together are to stay small.</summary>
    private static string Shorten(string? text, int most) => text is null ? "" : text.Length <= most ? text : text[..(char.IsHighSurrogate(text[most - 2]) ? most - 2 : most - 1)] + "…";
}
