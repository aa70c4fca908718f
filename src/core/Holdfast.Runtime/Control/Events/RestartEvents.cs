using System.Globalization;
using Holdfast.Api;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Control.Events;

/// <summary>Reports that a node restarted. A crash loop produces one event every ten minutes.</summary>
internal static class RestartEvents
{
    private const long TogetherMs = 600_000;
    private const ulong TimesUntilWarning = 3;

    /// <summary>The event of a start; or that of an earlier one, which says how many there were since.</summary>
    /// <param name="recorded">What is on record.</param>
    /// <param name="options">What the node was started with.</param>
    /// <param name="id">The id of an event of now.</param>
    public static EventRecord Of(EventState recorded, EngineOptions options, ulong id)
    {
        string matter = string.Create(CultureInfo.InvariantCulture, $"started/{options.Self}/");
        EventRecord? last = recorded.Events.LastOrDefault(known => known.Matter.StartsWith(matter, StringComparison.Ordinal));
        ulong first = last is not null && EventRecords.TimeOf(id) - EventRecords.TimeOf(last.Id) < TogetherMs ? last.Id : id;
        ulong times = first == id ? 1 : last!.Count + 1;
        var start = new Occurrence(
            string.Create(CultureInfo.InvariantCulture, $"{matter}{first}"),
            times == 1 ? $"Node {options.Self} was started with version {options.Version}"
                : $"Node {options.Self} was started {times} times within ten minutes, most recently with version {options.Version}",
            times < TimesUntilWarning ? EventLevel.Info : EventLevel.Warn);
        EventRecord record = EventRecords.Of(start, first);
        record.Count = times;
        return record;
    }
}
