using Holdfast.Api;
using Holdfast.Keyspace.Tests.Support;
using Holdfast.Primitives;

namespace Holdfast.Keyspace.Tests;

/// <summary>The record store, and the parts that need nothing else.</summary>
public sealed class RecordStoreTests : IDisposable
{
    private static readonly TransactionId Id = new(1, 2);

    private readonly BareStore _keys = new();

    public RecordStoreTests()
    {
        _keys.Put("a", "1");
        _keys.Put("b", "2", deadlineMs: 200);
    }

    private RecordStore Store => _keys.Store;

    public void Dispose() => _keys.Dispose();

    [Fact]
    public void A_rollback_restores_the_records_the_revision_and_the_history()
    {
        (ulong, Revision, long) before = (Store.Table.Checksum, Store.Clock.Revision, Store.History.Count);
        Store.BeginUndoable();
        _keys.Put("a", "3");
        _keys.Delete("b");
        _keys.Put("c", "4");
        Assert.Equal("a=3 c=4", _keys.List());

        Store.RollBack();

        Assert.Equal("a=1 b=2", _keys.List());
        Assert.Equal(before, (Store.Table.Checksum, Store.Clock.Revision, Store.History.Count));
    }

    [Fact]
    public void A_batch_changes_and_restores_a_small_record_without_moving_it()
    {
        (Record Record, ulong Checksum, long Bytes) before = (Store.Table.Find(default, "b"u8), Store.Table.Checksum, Store.UsedBytes);
        Store.BeginUndoable();
        _keys.Put("b", "3", deadlineMs: 300);
        _keys.Put("b", "4");
        Assert.Equal(before.Record, Store.Table.Find(default, "b"u8));

        Store.RollBack();

        Assert.Equal(before, (Store.Table.FirstToExpire, Store.Table.Checksum, Store.UsedBytes));
        Assert.Equal(("a=1 b=2", 200UL), (_keys.List(), before.Record.DeadlineMs));
    }

    [Fact]
    public void A_write_over_an_expired_key_takes_a_revision_for_the_expiry()
    {
        Store.Clock.MoveTo(200);
        Assert.Equal("a=1", _keys.List());

        _keys.Put("b", "3");

        Assert.Equal(("a=1 b=3", 4UL), (_keys.List(), Store.Clock.Revision.Value));
    }

    [Fact]
    public void A_cut_keeps_its_keys_through_a_commit_and_a_flush_and_holds_the_flushed_table_until_it_ends()
    {
        Store.Cuts.Begin(Id);
        Store.BeginUndoable();
        _keys.Put("a", "3");
        Store.Commit();
        Store.Flush();
        _keys.ReclaimAll();
        Assert.Equal(("", "a=1 b=2"), (_keys.List(), _keys.List(Id)));
        Assert.True(Store.Tables.MemoryBytes > Store.Table.Heap.Bytes);

        Store.Cuts.End(Id);
        _keys.ReclaimAll();

        Assert.Equal(Store.Table.Heap.Bytes, Store.Tables.MemoryBytes);
    }

    [Fact]
    public void A_cut_is_lost_when_its_copies_exceed_the_limit()
    {
        Store.Cuts.MaxBytes = 1;
        Store.Cuts.Begin(Id);
        _keys.Delete("a");

        Assert.Equal(nameof(CutLoss.TooMuchChanged), _keys.List(Id));
    }

    [Fact]
    public void A_cursor_takes_a_step_for_each_key_but_returns_no_expired_hidden_or_newer_record()
    {
        PutHidden("c"u8);
        _keys.Put("d", "4");
        var view = new KeyView(Store.Clock.Revision, TimeMs: 200);
        _keys.Put("e", "5");

        List<(char, bool)> steps = [];
        for (KeyCursor<TreeCursor> cursor = view.Over(Store.Table.Seek([], exclusive: false)); cursor.IsBefore([]); cursor.MoveNext())
        {
            steps.Add(((char)cursor.Position[0], cursor.TryGet(out _)));
        }

        Assert.Equal([('a', true), ('b', false), ('c', false), ('d', true), ('e', false)], steps);
    }

    [Fact]
    public void A_hidden_key_survives_a_deletion_by_range_but_counts_toward_its_limit()
    {
        PutHidden("aa"u8);
        ApplyResult result = default;

        var deleter = new BulkDeleter(Store, new WorkMeter(), new PendingFlush(_keys.Sessions, new NameLocks()));
        deleter.Clear(Command.Clear([], [], limit: 2), ref result);

        Assert.Equal((1L, true, "b=2", 1L), (result.Deleted, result.More, _keys.List(), Store.Table.Hidden));
    }

    [Fact]
    public void A_locked_key_is_suspended_when_it_is_the_next_to_expire_and_until_it_is_unlocked()
    {
        var batch = new StoredBatch(BatchMode.Atomic);
        batch.Add(Command.Delete(default, "b"u8));
        var operations = new System.Buffers.ArrayBufferWriter<byte>();
        CommandCodec.Encode(batch.ToCommand(), operations);
        var locks = new TransactionLocks(Store.Tables, Store.Clock, _keys.Sessions);
        var body = new TransactionBody { Id = Id, EndMs = 1, Operations = operations.WrittenSpan };
        var encoded = new System.Buffers.ArrayBufferWriter<byte>();
        body.Write(encoded);
        _keys.Sessions.Note(Id, TransactionNoteKind.Intent, timeMs: 100, encoded.WrittenSpan, untilMs: 0);

        locks.Lock(body);
        Assert.True(locks.Conflicts(new TransactionBody { Id = new TransactionId(3, 4), Operations = operations.WrittenSpan }));
        Assert.Equal(1, Store.Table.CountWithDeadline);
        locks.SuspendFirstToExpire();
        Assert.Equal((true, false, 0L), (locks.IsReadable("a"u8), locks.IsReadable("b"u8), Store.Table.CountWithDeadline));

        locks.Unlock(Id);
        Assert.Equal((true, 1L), (locks.IsReadable("b"u8), Store.Table.CountWithDeadline));
    }

    // The tests never open it, so it needs no valid content.
    private void PutHidden(ReadOnlySpan<byte> key)
    {
        Record record = Store.Place(Store.Locate(default, key), KeyType.Space, isTree: false, new byte[64], deadlineMs: 0);
        Store.History.AddEdit(record, TypeTag.Of(KeyType.Space), Store.Clock.TimeMs);
    }
}
