using System.Buffers.Binary;
using System.Globalization;
using System.Text;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>
/// The marks of the absent keys that clients watch (docs/adr/0071). A key loses its mark when it is created, and a number is never used
/// twice. So a key that still has the mark that WATCH saw has been absent ever since.
/// </summary>
/// <remarks>
/// Marks are records of the <see cref="SessionTable"/>, which puts them in snapshots and checksums, and removes them at their deadlines.
/// They are stored under the key's 64-bit hash. A collision can abort a transaction, but can't hide a change. The value is the mark
/// (u64) and, from level 19 on, the slot that it moves with (u16). The constants are part of what the log means: they never change.
/// </remarks>
public sealed class AbsenceMarks
{
    /// <summary>Twice as many as one transaction can watch. This and the next are multiplied by the partition's limit shares.</summary>
    public const int MaxCount = 500_000;

    /// <summary>From this many marks on, a WATCH is good for <see cref="ShortLifeMs"/> instead of <see cref="LongLifeMs"/>.</summary>
    internal const int MaxLongLived = 4_096;

    internal const ulong LongLifeMs = 3_600_000;
    internal const ulong ShortLifeMs = 60_000;

    private readonly SipHash13 _hasher;
    private readonly PlantedBugs _bugs;

    // The session table can't be undone, so these marks stay until the command that created their keys is known to stand.
    private readonly List<ulong> _ended = [];

    internal AbsenceMarks(SessionTable table, KeyspaceOptions options) => (Table, _hasher, _bugs) = (table, options.Hasher, options.Bugs);

    /// <summary>How many marks are stored.</summary>
    public long Count => Table.AbsenceCount;

    private int Shares => Table.Rules.LimitShares;

    private SessionTable Table { get; }

    private ulong LifeMs => Count < MaxLongLived * Shares ? LongLifeMs : ShortLifeMs;

    /// <summary>A key's mark; none if it has none.</summary>
    public Revision Of(ReadOnlySpan<byte> key) => MarkIn(Find(HashOf(key)));

    /// <summary>Whether a key has a mark that lasts long enough for a WATCH at this time, which then needs no log entry.</summary>
    public bool IsFresh(ReadOnlySpan<byte> key, ulong nowMs) =>
        Find(HashOf(key)) is { IsNone: false } record && record.DeadlineMs >= nowMs + LifeMs;

    /// <summary>Whether a key has lost a mark permanently. A replica that is behind may not have seen the mark yet.</summary>
    public bool HasLost(ReadOnlySpan<byte> key, Revision mark) => mark <= Table.Changes && Of(key) != mark;

    internal static bool IsWellFormed(ReadOnlySpan<byte> value) => value.Length == sizeof(ulong)
        || (value.Length == sizeof(ulong) + sizeof(ushort) && BinaryPrimitives.ReadUInt16LittleEndian(value[sizeof(ulong)..]) < Slot.Count);

    /// <summary>The slot of a stored mark's key; null if it is unknown.</summary>
    internal static Slot? SlotOf(Record mark) =>
        BinaryPrimitives.TryReadUInt16LittleEndian(mark.Value[sizeof(ulong)..], out ushort slot) ? new Slot(slot) : null;

    /// <summary>Applies <see cref="CommandKind.MarkAbsent"/> to a key, given its record if it has one.</summary>
    internal void Mark(Slot slot, ReadOnlySpan<byte> key, Record present, ulong timeMs, ref ApplyResult result)
    {
        if (!present.IsNone)
        {
            (result.Found, result.Revision) = (true, present.Revision);
            return;
        }

        ulong hash = HashOf(key);
        Record old = Find(hash);
        if (old.IsNone && Count >= MaxCount * Shares)
        {
            result.Status = ApplyStatus.InvalidArgument;
            result.Payload = Encoding.UTF8.GetBytes(string.Create(CultureInfo.InvariantCulture,
                $"a partition already tracks {MaxCount * Shares} watched keys that don't exist; retry later"));
            return;
        }

        // The extra eighth lets the next watchers of the key share the mark without renewing it.
        ulong deadlineMs = Lifetime.After(LifeMs + (LifeMs / 8)).DeadlineAt(timeMs, present: 0);
        result.Revision = old.IsNone ? Table.Changes.Next : MarkIn(old);
        Span<byte> name = stackalloc byte[SessionKey.AbsenceSize];
        Span<byte> value = stackalloc byte[sizeof(ulong) + sizeof(ushort)];
        SessionKey.WriteAbsence(name, hash);
        BinaryPrimitives.WriteUInt64LittleEndian(value, result.Revision.Value);
        BinaryPrimitives.WriteUInt16LittleEndian(value[sizeof(ulong)..], slot.Value);
        Table.Put(name, Table.Rules.HasHandOvers ? value : value[..sizeof(ulong)], Math.Max(deadlineMs, old.IsNone ? 0 : old.DeadlineMs));
    }

    /// <summary>Whether an absent key meets a check.</summary>
    internal bool Meets(KeyPlace place, Condition condition) => condition.Kind != ConditionKind.StillAbsent
        || MarkIn(Find(place.Hash)) == condition.Revision || _bugs.IgnoresAbsenceMarks;

    /// <summary>Called when an absent key is created, even if it is gone again at once.</summary>
    internal void NoteCreated(KeyPlace place)
    {
        if (!Find(place.Hash).IsNone)
        {
            _ended.Add(place.Hash);
        }
    }

    /// <summary>Called when a batch is undone.</summary>
    internal void KeepAll() => _ended.Clear();

    /// <summary>Called at the end of each command.</summary>
    internal void RemoveEnded()
    {
        for (; _ended.Count > 0; _ended.RemoveAt(_ended.Count - 1))
        {
            if (Find(_ended[^1]) is { IsNone: false } record)
            {
                Table.Remove(record);
            }
        }
    }

    private static Revision MarkIn(Record record) =>
        record.IsNone ? Revision.None : new Revision(BinaryPrimitives.ReadUInt64LittleEndian(record.Value));

    private ulong HashOf(ReadOnlySpan<byte> key) => KeyPlace.Of(_hasher, default, key).Hash;

    private Record Find(ulong hash) => Count == 0 ? Record.None : Table.FindAbsence(hash);
}
