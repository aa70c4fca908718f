using System.Buffers.Binary;

namespace Holdfast.Keyspace;

/// <summary>
/// The moment at which a leader started to compute a long write that depends on the time (docs/adr/0052). The write acts at that time if
/// its keys have neither changed nor expired since, so the computed result still holds. Part of the log's format: the rule never changes.
/// </summary>
/// <param name="TimeMs">The time; zero for none.</param>
/// <param name="Revisions">A digest of the revisions that the command's keys had then.</param>
public readonly record struct CommandStart(ulong TimeMs, ulong Revisions)
{
    /// <summary>The size of its encoding.</summary>
    public const int Bytes = 2 * sizeof(ulong);

    /// <summary>Encodes it.</summary>
    public byte[] ToArray()
    {
        byte[] encoded = new byte[Bytes];
        BinaryPrimitives.WriteUInt64LittleEndian(encoded, TimeMs);
        BinaryPrimitives.WriteUInt64LittleEndian(encoded.AsSpan(sizeof(ulong)), Revisions);
        return encoded;
    }

    /// <summary>The start of a command that is computed on the current keys.</summary>
    internal static CommandStart Of(in Command command, RecordStore store)
    {
        ulong nowMs = Math.Max(store.Clock.TimeMs, command.StampMs);
        return new CommandStart(nowMs, Inspect(command, new KeyDigest(store.Table, nowMs, nowMs)).Revisions);
    }

    /// <summary>The time that a command's operations see if it is applied next.</summary>
    internal static ulong ActingMsOf(in Command command, RecordStore store)
    {
        if (command.Writer != 0 && command.Kind != CommandKind.Call)
        {
            return KeyspaceClock.ReplayMs;
        }

        ulong groupMs = Math.Max(store.Clock.TimeMs, command.StampMs);
        return command.Start is { TimeMs: > 0 } start && start.TimeMs < groupMs
            && Inspect(command, new KeyDigest(store.Table, start.TimeMs, groupMs)) is { NeedsGroupTime: false } keys
            && keys.Revisions == start.Revisions
                ? start.TimeMs
                : groupMs;
    }

    private static KeyDigest Inspect(in Command command, KeyDigest keys)
    {
        if (command.Kind is CommandKind.Prepare or CommandKind.Decide)
        {
            StoredNames.Visit(TransactionParticipant.BodyOf(command), ref keys);
        }
        else
        {
            StoredNames.VisitOperation(command, ref keys);
        }

        return keys;
    }

    private struct KeyDigest(RecordTable table, ulong startMs, ulong groupMs) : INameVisitor
    {
        private const ulong Factor = 0x9E37_79B9_7F4A_7C15;

        public ulong Revisions { get; private set; }

        public bool NeedsGroupTime { get; private set; }

        public void Visit(ReadOnlySpan<byte> name, bool isWritten)
        {
            Record record = table.FindByName(name);
            bool exists = !record.IsNone && !record.IsPast(startMs);
            Revisions = unchecked((Revisions * Factor) + (exists ? record.Revision.Value : 0));

            // A hidden record is an etcd keyspace, whose leases must get their full time.
            NeedsGroupTime |= exists && (record.IsHidden || OverdueDeadlines.AreBetween(record, startMs, groupMs));
        }

        public void VisitRange(ReadOnlySpan<byte> start, ReadOnlySpan<byte> end, bool isWritten) => NeedsGroupTime = true;
    }
}
