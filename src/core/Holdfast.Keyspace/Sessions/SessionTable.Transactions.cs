using Holdfast.Api;

namespace Holdfast.Keyspace;

/// <content>What is noted of transactions over several partitions: one <see cref="TransactionNote"/> for each.</content>
internal sealed partial class SessionTable
{
    /// <summary>The logical bytes held of transactions, which count for themselves: a large one must not keep results from being kept.</summary>
    public long TransactionBytes { get; private set; }

    /// <summary>Those that somebody still has to finish: what is noted of them can't be forgotten yet.</summary>
    public Dictionary<TransactionId, TransactionNoteKind> OpenTransactions { get; } = [];

    /// <summary>Whether another transaction with operations of so many bytes can be noted.</summary>
    public bool HasRoomForTransaction(long bytes) => HasRoom(TransactionBytes, _largeTransactionBytes, bytes);

    /// <summary>What is noted of a transaction; false when nothing is.</summary>
    public bool TryFind(TransactionId id, out TransactionNote note)
    {
        Span<byte> key = stackalloc byte[SessionKey.TransactionSize];
        SessionKey.WriteTransaction(key, id);
        Record record = State.Find(State.PlaceOf(Slot, key), Slot, key);
        note = default;
        return !record.IsNone && TransactionNote.TryRead(record, out note);
    }

    /// <summary>Notes something of a transaction, in place of what was noted before.</summary>
    /// <param name="id">The transaction.</param>
    /// <param name="kind">What is noted.</param>
    /// <param name="timeMs">Group time when it was prepared.</param>
    /// <param name="body">What belongs to it; empty for nothing.</param>
    /// <param name="untilMs">When it can be forgotten; zero: not yet.</param>
    public void Note(TransactionId id, TransactionNoteKind kind, ulong timeMs, ReadOnlySpan<byte> body, ulong untilMs)
    {
        Span<byte> key = stackalloc byte[SessionKey.TransactionSize];
        SessionKey.WriteTransaction(key, id);
        KeyPlace place = State.PlaceOf(Slot, key);
        Record old = State.Find(place, Slot, key);
        int length = TransactionNote.HeadSize + body.Length;
        Record record = State.Records.Create(Slot, key, length);
        TransactionNote.Write(record.Resize(length), kind, timeMs, body);
        record.DeadlineMs = untilMs;
        record.Revision = NextChange();
        NoteOpen(record);
        AddOrReplace(place, old, record);
    }

    private void NoteOpen(Record record)
    {
        if (SessionKey.IsTransaction(record.Key))
        {
            TransactionId id = SessionKey.TransactionOf(record.Key);
            OpenTransactions.Remove(id);
            if (!record.HasDeadline)
            {
                OpenTransactions.Add(id, TransactionNote.KindOf(record));
            }
        }
    }
}
