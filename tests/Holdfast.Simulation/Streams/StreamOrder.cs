using Holdfast.Api;

namespace Holdfast.Simulation;

/// <summary>
/// Checks the entries of one stream: each that was added has one ID, whoever shows it; IDs rise with real time; and a read shows, in order, all that was there before it began and
/// nothing that was trimmed by then. All that is known of an entry comes from the answers that show it.
/// </summary>
internal sealed class StreamOrder
{
    private readonly IReadOnlyList<StreamCall> _calls;
    private readonly Dictionary<string, StreamCall> _adds;
    private readonly StreamCall[] _trims;
    private readonly SortedDictionary<StreamId, KnownEntry> _known = [];

    /// <summary>The history of a stream: all calls that were about it.</summary>
    public StreamOrder(IReadOnlyList<StreamCall> calls)
    {
        _calls = calls;
        _adds = calls.Where(call => call.Function == Function.XAdd).ToDictionary(add => add.Arguments[^1], StringComparer.Ordinal);
        _trims = [.. calls.Where(call => call is { Function: Function.XTrim, MayBeDone: true })];
        foreach (StreamCall call in calls.OrderBy(call => call.Whole.Completed))
        {
            foreach (StreamEntry entry in call.Entries)
            {
                _known.TryAdd(entry.Id, new KnownEntry(entry, call));
            }
        }
    }

    /// <summary>All entries that some answer has shown, by their IDs.</summary>
    public IEnumerable<KnownEntry> Known => _known.Values;

    /// <summary>An entry that has two IDs, or that nobody has added, for a person; null when there is none.</summary>
    public string? FindDoubled()
    {
        Dictionary<string, KnownEntry> byTag = new(StringComparer.Ordinal);
        foreach (KnownEntry known in Known)
        {
            if (!_adds.TryGetValue(known.Entry.Tag, out StreamCall? add) || !add.MayBeDone || known.ShownBy.Precedes(add))
            {
                return $"{known.Entry} is there, though nobody has added it\n  {add}\n  {known.ShownBy}";
            }

            if (!byTag.TryAdd(known.Entry.Tag, known))
            {
                return $"{known.Entry} is there as {byTag[known.Entry.Tag].Entry.Id}, too\n  {add}\n  {byTag[known.Entry.Tag].ShownBy}\n  {known.ShownBy}";
            }
        }

        return null;
    }

    /// <summary>An ID that was given twice, or after a higher one; null when there is none.</summary>
    public string? FindIdThatFell()
    {
        foreach (StreamCall call in _calls)
        {
            if (call.Entries.Where(entry => _known[entry.Id].Entry != entry).Select(entry => _known[entry.Id]).FirstOrDefault() is { } other)
            {
                return $"two entries have the ID {other.Entry.Id}\n  {other.ShownBy}\n  {call}";
            }
        }

        KnownEntry? first = null;
        foreach (KnownEntry known in Known.Reverse())
        {
            if (first is not null && _adds.TryGetValue(known.Entry.Tag, out StreamCall? add) && first.ShownBy.Precedes(add))
            {
                return $"{known.Entry.Id} was given after {first.Entry.Id}\n  {first.ShownBy}\n  {add}";
            }

            first = first is null || known.ShownBy.Whole.Completed < first.ShownBy.Whole.Completed ? known : first;
        }

        return null;
    }

    /// <summary>A read that shows entries out of order, or one that was trimmed, or leaves one out; null when there is none.</summary>
    public string? FindWrongRead()
    {
        foreach (StreamCall read in _calls.Where(call => call.IsDone && call.Function != Function.XAdd))
        {
            if (read.Entries.Zip(read.Entries.Skip(1)).Any(pair => pair.First.Id >= pair.Second.Id))
            {
                return $"entries are out of order\n  {read}";
            }

            // What was added later stays, though its ID is lower than what the trim asked for.
            if (read.Entries is [var lowest, ..] && Array.Find(_trims, trim => trim.Id > lowest.Id && trim.Precedes(read) && _known[lowest.Id].ShownBy.Precedes(trim)) is { } trim)
            {
                return $"{lowest.Id} is still there\n  {trim}\n  {read}";
            }

            if (read.Function == Function.XRead && FindLeftOut(read, read.Id) is { } left)
            {
                return left;
            }
        }

        return null;
    }

    /// <summary>An entry after an ID that a read of XREAD or XREADGROUP had to show, and did not; null when there is none.</summary>
    public string? FindLeftOut(StreamCall read, StreamId after)
    {
        StreamId trimmed = TrimmedBy(read);
        HashSet<StreamId> shown = [.. read.Entries.Select(entry => entry.Id)];
        KnownEntry? left = Known.FirstOrDefault(known => known.Entry.Id > after && known.Entry.Id >= trimmed && !shown.Contains(known.Entry.Id) && HasPassed(read, known));
        return left is null ? null : $"{left.Entry.Id} was left out\n  {left.ShownBy}\n  {read}";
    }

    /// <summary>The ID below which entries may have been trimmed when a call ended.</summary>
    public StreamId TrimmedBy(StreamCall call) => _trims.Where(trim => !call.Precedes(trim)).Select(trim => trim.Id).DefaultIfEmpty().Max();

    /// <summary>Whether a read of XREAD or XREADGROUP has come as far as an entry.</summary>
    public static bool HasPassed(StreamCall read, KnownEntry known) =>
        (read.Entries is [.., var last] && last.Id >= known.Entry.Id) || (read.ReachesEnd && known.ShownBy.Precedes(read));

    /// <summary>What a watch without gaps was told of other entries than clients saw, or in another order; null when it was told right.</summary>
    /// <param name="told">The entries that it was told of, in that order.</param>
    public string? FindWrongTold(IReadOnlyList<StreamEntry> told)
    {
        HashSet<StreamEntry> all = [.. told];
        return told.Zip(told.Skip(1)).Where(pair => pair.First.Id >= pair.Second.Id).Select(pair => $"{pair.Second} was told after {pair.First}").FirstOrDefault()
            ?? Known.Where(known => !all.Contains(known.Entry)).Select(known => $"{known.Entry} was not told\n  {known.ShownBy}").FirstOrDefault()
            ?? told.CountBy(entry => entry.Tag).Where(tag => tag.Value > 1 || _adds.GetValueOrDefault(tag.Key) is not { MayBeDone: true })
                .Select(tag => $"'{tag.Key}' was told {tag.Value} times\n  {_adds.GetValueOrDefault(tag.Key)}").FirstOrDefault();
    }
}

/// <summary>An entry, and the call that ended first of those that show it.</summary>
internal sealed record KnownEntry(StreamEntry Entry, StreamCall ShownBy);
