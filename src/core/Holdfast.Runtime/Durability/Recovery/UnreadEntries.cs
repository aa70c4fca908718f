using Holdfast.Consensus;
using Holdfast.Primitives;
using Holdfast.Storage;
using Holdfast.Wire.Log;
using Holdfast.Wire.Messages;

namespace Holdfast.Runtime.Durability.Recovery;

/// <summary>
/// The large entries of a group whose data stays on the disk while the log is scanned. An entry is known to be committed only by a later
/// record, so the scan would otherwise hold all that was once in flight together. Few entries are still needed at the end of the log.
/// </summary>
internal sealed class UnreadEntries
{
    /// <summary>A smaller entry is cheaper to copy than to read again.</summary>
    public const int MinBytes = 64 * 1024;

    private readonly Dictionary<LogIndex, (RecordPlace Place, int Bytes)> _entries = [];

    /// <summary>Notes where an entry is stored, and returns it without its data.</summary>
    public Entry Add(in Entry entry, RecordPlace place)
    {
        _entries.Add(entry.Id.Index, (place, entry.Data.Length));
        return entry with { Data = default };
    }

    /// <summary>Forgets any entry that is not needed any more, and returns its full size.</summary>
    public int Remove(in Entry entry) =>
        entry.Size + (entry.Data.IsEmpty && _entries.Remove(entry.Id.Index, out var unread) ? unread.Bytes : 0);

    /// <summary>Reads the missing data into the group's consecutive entries.</summary>
    /// <exception cref="DiskException">The disk failed.</exception>
    public void ReadInto(List<Entry> entries, IDisk disk, KeptRecords records)
    {
        RecordPlace[] places = [.. _entries.Values.Select(static unread => unread.Place).Distinct().Order(RecordPlace.LogOrder)];
        List<Entry> decoded = [];
        foreach ((int number, ReadOnlyMemory<byte> record) in records.Read(disk, places).Index())
        {
            bool isIntact = EntryBlock.TryDecode(record[LogRecords.EntriesHeaderBytes..], decoded);
            Invariant.Require(isIntact, "a record that was read once is read again");
            foreach (Entry entry in decoded)
            {
                if (_entries.TryGetValue(entry.Id.Index, out var unread) && unread.Place == places[number])
                {
                    entries[(int)(entry.Id.Index - entries[0].Id.Index)] = entry with { Data = entry.Data.ToArray() };
                }
            }

            decoded.Clear();
        }

        _entries.Clear();
    }
}
