using System.Buffers.Binary;
using Holdfast.Primitives;
using Holdfast.Search;

namespace Holdfast.Keyspace;

/// <summary>
/// The sessions of a partition with the results of their commands, the idempotency tokens with theirs, and the transactions over several partitions: records in
/// a state of their own beside the keys', so that a flush does not forget them. All decisions rest on replicated state alone.
/// </summary>
/// <remarks>
/// Each record's revision is the table's count of changes when it was written last: snapshots and sessions that begin anew tell old
/// records by it. A session's blocks and results are there only while its own record is. The constants are part of what the log means: they
/// never change.
/// </remarks>
internal sealed partial class SessionTable(RecordTable state, Revision changes)
{
    /// <summary>The limit of <see cref="Bytes"/> without large records, for each of the <see cref="ReplayRules.LimitShares"/>.</summary>
    public const long MaxBytes = 64 << 20;

    /// <summary>From level 18 on, larger results and transactions have a limit of their own.</summary>
    public const int LargeRecordBytes = 8 << 20;

    /// <summary>That limit. It has room for several of the largest replies.</summary>
    public const long MaxLargeBytes = 2L << 30;

    /// <summary>What a record counts for beside its key and value: about what the indexes and its head take.</summary>
    public const int RecordCost = 64;

    /// <summary>How many ms of group time a session lives after its last command, at least, and a token after its command.</summary>
    public const ulong LifeMs = 600_000;

    /// <summary>How much longer a session may live, so that its deadline is not set anew by each command.</summary>
    public const ulong SlackMs = 60_000;

    /// <summary>Below level 18, how far a command's number may be above the lowest open one.</summary>
    public const ulong MaxOpen = 10_000;

    /// <summary>How many blocks and results, and about how many of their bytes, one command of a session frees at most.</summary>
    public const int MaxFreed = 16;
    public const long MaxFreedBytes = 1 << 20;

    // More than all that a command may add beside what its result holds of keys and values: a session, a block, and a result or a token.
    private const int Reserve = 1024;

    // The bytes of absence marks and of a parcel.
    private long _otherBytes;

    private long _largeResultBytes;
    private long _largeTransactionBytes;

    private static Slot Slot => default;

    /// <summary>The rules of the partition's feature level.</summary>
    public ReplayRules Rules { get; set; }

    /// <summary>The logical bytes of the records of the <see cref="PieceStore"/>.</summary>
    public long PieceBytes { get; private set; }

    /// <summary>The raised limit for values; 0 if there is none.</summary>
    public int ValueLimit
    {
        get => Find(SessionKey.ValueLimit) is { IsNone: false } record ? BinaryPrimitives.ReadInt32LittleEndian(record.Value) : 0;
        set
        {
            Span<byte> bytes = stackalloc byte[sizeof(int)];
            BinaryPrimitives.WriteInt32LittleEndian(bytes, value);
            Put(SessionKey.ValueLimit, bytes);
        }
    }

    public RecordTable State { get; private set; } = state;

    /// <summary>The number of changes of records so far.</summary>
    public Revision Changes { get; private set; } = changes;

    /// <summary>The sessions, those included whose life ended and that were not removed yet.</summary>
    public long SessionCount { get; private set; }

    /// <summary>The number of <see cref="AbsenceMarks"/>, which have a limit of their own.</summary>
    public long AbsenceCount { get; private set; }

    /// <summary>The logical bytes held of sessions and tokens, which are limited: the same on all replicas.</summary>
    public long Bytes => State.LogicalBytes + (State.Count * RecordCost) - TransactionBytes - PieceBytes - _otherBytes;

    /// <summary>The snapshot going on, if there is one.</summary>
    public StateWalk? Walk { get; set; }

    /// <summary>The earliest deadline of a session or token; 0 when there is none.</summary>
    public ulong NextDeadlineMs => State.FirstToExpire is { IsNone: false } record ? record.DeadlineMs : 0;

    /// <summary>Whether a command can be kept whose result holds so many bytes of keys and values.</summary>
    public bool HasRoom(long payloadBytes) => HasRoom(Bytes, _largeResultBytes, payloadBytes);

    /// <inheritdoc cref="KeyspaceState.HasResult"/>
    public bool HasResult(ulong session, ulong sequence, ulong timeMs) =>
        sequence > 0 && Find(CommandOrigin.OfSession(session, sequence, sequence), timeMs).IsKept;

    /// <summary>Forgets everything, before the caller frees the old records.</summary>
    public void Reset(RecordTable empty)
    {
        (State, _recent, Changes, SessionCount, AbsenceCount, TransactionBytes) = (empty, new(), Revision.None, 0, 0, 0);
        (PieceBytes, _largeResultBytes, _largeTransactionBytes, _otherBytes) = (0, 0, 0, 0);
        OpenTransactions.Clear();
    }

    public bool HasExpired(ulong timeMs) => State.FirstToExpire is { IsNone: false } record && record.IsPast(timeMs);

    /// <summary>
    /// Removes one record of a session or token whose life ended, the earliest first: a session's blocks and results, then itself. False when
    /// there is none.
    /// </summary>
    public bool TryRemoveExpired(ulong timeMs, out int bytes)
    {
        bytes = 0;
        if (!HasExpired(timeMs))
        {
            return false;
        }

        Record record = State.FirstToExpire;
        if (SessionKey.IsSession(record.Key))
        {
            Record result = NextOfSession(record.Key, record.Key);
            if (result.IsNone)
            {
                SessionCount--;
            }
            else
            {
                record = result;
            }
        }

        bytes = record.PayloadBytes;
        Remove(record);
        return true;
    }

    /// <summary>Whether a record of a snapshot is one of a table's.</summary>
    public static bool IsWellFormed(Record record)
    {
        ApplyResult result = default;
        ReadOnlySpan<byte> key = record.Key;
        return (record.Slot == Slot || SessionKey.IsToken(key))
            && (SessionKey.IsSession(key) ? record.HasDeadline && record.ValueLength == SessionHead.Size && SessionHead.Read(record.Value).LowestOpen > 0
                : SessionKey.IsBlock(key) ? !record.HasDeadline && ResultBlock.IsWellFormed(record.Value)
                : SessionKey.IsResult(key) ? !record.HasDeadline && KeptResult.TryRead(record.Value, ref result, out _)
                : SessionKey.IsRelease(key) ? !record.HasDeadline && SessionRelease.IsValid(record.Value)
                : SessionKey.IsTransaction(key) ? TransactionNote.TryRead(record, out _)
                : SessionKey.IsAbsence(key) ? record.HasDeadline && AbsenceMarks.IsWellFormed(record.Value)
                : SessionKey.IsPiece(key) ? !record.HasDeadline && record.ValueLength > 0
                : key.SequenceEqual(SessionKey.ValueLimit) ? !record.HasDeadline && record.ValueLength == sizeof(int)
                : key.SequenceEqual(SessionKey.Flush) ? !record.HasDeadline && FlushPosition.IsWellFormed(record.Value)
                : key.SequenceEqual(SessionKey.Indexes) ? !record.HasDeadline && IndexCatalog.Read(record.Value) is not null
                : key.SequenceEqual(SessionKey.Slots) ? !record.HasDeadline && SlotOwnership.Read(record.Value) is not null
                : key.SequenceEqual(SessionKey.Site) ? !record.HasDeadline && Redis.SiteFence.Read(record.Value) is not null
                : key.SequenceEqual(SessionKey.Parcel) ? !record.HasDeadline && Parcel.IsIntact(record.Value)
                : SessionKey.IsToken(key) && record.HasDeadline && record.Value.Length >= FingerprintSize
                    && KeptResult.TryRead(record.Value[FingerprintSize..], ref result, out _));
    }

    /// <summary>Called by a loader: adds a finished record that is checked to be one of a table's.</summary>
    public void Load(KeyPlace place, Record record)
    {
        State.Add(place, record);
        SessionCount += SessionKey.IsSession(record.Key) ? 1 : 0;
        Count(record, sign: 1);
        NoteOpen(record);
    }

    /// <summary>The record of the mark of the key with this hash, if there is one.</summary>
    public Record FindAbsence(ulong hash)
    {
        Span<byte> key = stackalloc byte[SessionKey.AbsenceSize];
        SessionKey.WriteAbsence(key, hash);
        return State.Find(State.PlaceOf(Slot, key), Slot, key);
    }

    /// <summary>Makes the numbers of new absence marks higher than any that another partition has used.</summary>
    public void RaiseChanges(Revision changes) => Changes = changes > Changes ? changes : Changes;

    /// <summary>Adds an idempotency token or an absence mark of a parcel, unless one with its key is still valid here.</summary>
    public void Adopt(Slot slot, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, ulong deadlineMs, ulong timeMs)
    {
        if (State.FindByName(key) is { IsNone: false } old)
        {
            if (!old.IsPast(timeMs))
            {
                return;
            }

            Remove(old);
        }

        Put(key, value, deadlineMs, slot);
    }

    /// <summary>The record with a key, if there is one.</summary>
    public Record Find(ReadOnlySpan<byte> key) => State.Find(Slot, key);

    /// <summary>Stores a record in place of any other with its key. Only tokens have another slot than 0.</summary>
    public void Put(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, ulong deadlineMs = 0, Slot slot = default)
    {
        KeyPlace place = State.PlaceOf(slot, key);
        Record record = State.Records.Create(slot, key, value.Length);
        value.CopyTo(record.Resize(value.Length));
        (record.Revision, record.DeadlineMs) = (NextChange(), deadlineMs);
        AddOrReplace(place, State.Find(place, slot, key), record);
    }

    /// <summary>The first record whose key starts with these bytes, if there is one.</summary>
    public Record FirstWithPrefix(ReadOnlySpan<byte> prefix)
    {
        Record first = State.Seek(prefix, exclusive: false).Current;
        return !first.IsNone && first.Key.StartsWith(prefix) ? first : Record.None;
    }

    /// <summary>Removes a record. Its memory is freed now, or else left in a queue.</summary>
    public void Remove(Record record, RecordQueue? freedLater = null)
    {
        KeyPlace place = State.PlaceOf(record);
        bool held = IsHeld(place, record);
        _recent.Forget(record);
        Count(record, sign: -1);
        State.Remove(place, record);
        if (!held && freedLater is not null)
        {
            freedLater.Enqueue(record);
        }
        else if (!held)
        {
            State.Records.Free(record);
        }
    }

    // Keeps a result in place of what is stored under its key; a token's value begins with the fingerprint.
    private void Store(
        Slot slot,
        ReadOnlySpan<byte> key,
        ulong deadlineMs,
        ReadOnlySpan<byte> fingerprint,
        in ApplyResult result,
        ReadOnlySpan<byte> batchResults)
    {
        Span<byte> head = stackalloc byte[KeptResult.MaxHeadSize];
        head = head[..KeptResult.WriteHead(result, batchResults.Length, head)];
        int length = fingerprint.Length + head.Length + result.NextKey.Length + result.Payload.Length + batchResults.Length;
        Record record = State.Records.Create(slot, key, length);
        Span<byte> value = record.Resize(length);
        Put(fingerprint, ref value);
        Put(head, ref value);
        Put(result.NextKey, ref value);
        Put(result.Payload, ref value);
        Put(batchResults, ref value);
        record.DeadlineMs = deadlineMs;
        record.Revision = NextChange();
        KeyPlace place = State.PlaceOf(slot, key);
        AddOrReplace(place, State.Find(place, slot, key), record);
    }

    private void AddOrReplace(KeyPlace place, Record old, Record record)
    {
        Count(record, sign: 1);
        if (old.IsNone)
        {
            State.Add(place, record);
        }
        else
        {
            Count(old, sign: -1);
            Replace(place, old, record);
        }
    }

    // Updates the totals of the records that have limits of their own.
    private void Count(Record record, int sign)
    {
        long bytes = sign * (record.LogicalBytes + (long)RecordCost);
        long largeBytes = record.ValueLength > LargeRecordBytes ? bytes : 0;
        if (SessionKey.IsTransaction(record.Key))
        {
            TransactionBytes += bytes;
            _largeTransactionBytes += largeBytes;
        }
        else if (SessionKey.IsPiece(record.Key))
        {
            PieceBytes += bytes;
        }
        else if (SessionKey.IsAbsence(record.Key) || record.Key.SequenceEqual(SessionKey.Parcel))
        {
            AbsenceCount += SessionKey.IsAbsence(record.Key) ? sign : 0;
            _otherBytes += bytes;
        }
        else
        {
            _largeResultBytes += largeBytes;
        }
    }

    private bool HasRoom(long usedBytes, long largeBytes, long addedBytes) =>
        !Rules.HasHigherLimits ? usedBytes + Reserve + addedBytes <= MaxBytes
        : addedBytes <= LargeRecordBytes ? usedBytes - largeBytes + Reserve + addedBytes <= MaxBytes * Rules.LimitShares
        : usedBytes - largeBytes + Reserve <= MaxBytes * Rules.LimitShares && largeBytes + addedBytes <= MaxLargeBytes * Rules.LimitShares;

    private static void Put(scoped ReadOnlySpan<byte> bytes, ref Span<byte> output)
    {
        if (!bytes.IsEmpty)
        {
            bytes.CopyTo(output);
            output = output[bytes.Length..];
        }
    }

    private void Replace(KeyPlace place, Record old, Record replacement)
    {
        bool held = IsHeld(place, old);
        State.Replace(place, old, replacement);
        if (!held)
        {
            State.Records.Free(old);
        }
    }

    private bool IsHeld(KeyPlace place, Record record) => Walk is not null && Walk.TryTake(place, record);

    private Revision NextChange() => Changes = Changes.Next;

    private static ulong Later(ulong timeMs, ulong ms) => Lifetime.After(ms).DeadlineAt(timeMs, present: 0);
}
