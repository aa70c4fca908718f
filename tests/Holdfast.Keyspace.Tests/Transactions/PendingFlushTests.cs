using System.Buffers;
using System.Text;
using Holdfast.Api;
using Holdfast.Keyspace.Tests.Support;
using Holdfast.Primitives;

namespace Holdfast.Keyspace.Tests.Transactions;

/// <summary>Flushes of a database with more keys than one entry deletes, while another database has a key.</summary>
public sealed class PendingFlushTests : IDisposable
{
    private const int AtOnce = 1024;
    private const int Keys = 3000;
    private const ulong Now = 1_000_000;
    private static readonly TransactionId Id = new(0x0A, 0x0B);
    private static readonly byte[] Other = KeyDatabase.KeyOf(10, "other"u8);

    private readonly KeyspaceArena _arena = new();
    private KeyspaceState _keyspace;

    public PendingFlushTests() => _keyspace = new KeyspaceState(_arena, Collect.Options);

    public void Dispose()
    {
        Assert.Equal(_keyspace.RecomputeChecksum(), _keyspace.Checksum);
        _keyspace.Dispose();
        _arena.Dispose();
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void Each_entry_deletes_a_bounded_number_of_keys_and_the_rest_stay_locked(int database)
    {
        Fill(database);

        Assert.Equal(Keys, Apply(Command.Flush(database)));

        for (int left = Keys - AtOnce; left > 0; left -= 100)
        {
            Assert.Equal((left, true), (_keyspace.CountIn(database), _keyspace.IsFlushing));
            Assert.Equal((false, true), (_keyspace.IsReadable(Key(database, Keys - 1)), _keyspace.IsReadable(Other)));
            Apply(Command.Advance(stampMs: 0, limit: 100));
        }

        Assert.Equal((1, false, true), (_keyspace.Count, _keyspace.IsFlushing, _keyspace.Locks.IsEmpty));
        Assert.Equal(0, _keyspace.Sessions.State.Count);
    }

    [Fact]
    public void Below_its_level_one_entry_deletes_all_keys_in_order()
    {
        Fill(database: 0, OldLevels.PendingFlushes - 1);
        _keyspace.Put(default, KeyDatabase.EmptyKey, "v"u8);
        _keyspace.Put(default, [0xFF, 0xFF], "v"u8);
        byte[][] keys = [.. _keyspace.ListAll().Select(static pair => pair.Key).Where(static key => KeyDatabase.Of(key) == 0)];
        ulong before = _keyspace.Revision.Value;

        Assert.Equal(Keys + 2, Apply(Command.Flush(0)));

        Assert.Equal(keys, _keyspace.ChangesAfter(before).Select(static change => change.Key));
        Assert.Equal((1, before + Keys + 2, false), (_keyspace.Count, _keyspace.Revision.Value, _keyspace.IsFlushing));
        Assert.All(_keyspace.ChangesAfter(before), static change => Assert.True(change.Transaction.IsNone));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void All_its_deletions_and_no_other_changes_have_one_transaction_id_even_after_a_snapshot(bool isAlone)
    {
        Fill(database: 1);
        ulong before = _keyspace.Revision.Value;
        if (isAlone)
        {
            Apply(Command.Flush(1));
        }
        else
        {
            Step(CommandKind.Decide, TransactionFlags.Flushes | TransactionFlags.OfDatabase);
        }

        _keyspace.Put(default, Other, "between"u8);
        using KeyspaceState original = _keyspace;

        _keyspace = Collect.Load(_arena, original.SnapshotAll());
        Apply(Command.Advance(stampMs: 0, limit: Keys));

        TransactionId flush = isAlone ? new TransactionId(0, before + 1) : Id;
        Assert.Equal(
            [.. Enumerable.Repeat(flush, AtOnce), default, .. Enumerable.Repeat(flush, Keys - AtOnce)],
            _keyspace.ChangesAfter(before).Select(static change => change.Transaction));
    }

    [Fact]
    public void A_flush_of_several_databases_locks_and_empties_them_all_even_after_a_snapshot()
    {
        Fill(database: 1);
        _keyspace.Put(default, Key(15, 0), "v"u8);
        Step(CommandKind.Decide, TransactionFlags.Flushes | TransactionFlags.OfDatabase, otherDatabases: 1 << 15);
        using KeyspaceState original = _keyspace;

        _keyspace = Collect.Load(_arena, original.SnapshotAll());
        Assert.Equal((false, true), (_keyspace.IsReadable(Key(15, 0)), _keyspace.IsReadable(Other)));
        Apply(Command.Advance(stampMs: 0, limit: Keys));

        Assert.Equal((1, 1, true), (_keyspace.Count, _keyspace.CountIn(10), _keyspace.Locks.IsEmpty));
    }

    [Fact]
    public void Long_values_count_as_several_keys()
    {
        Apply(Command.Level(OldLevels.PendingFlushes));
        _keyspace.Put(default, Other, "v"u8);
        for (int i = 0; i < 20; i++)
        {
            _keyspace.Put(default, Key(0, i), new byte[1 << 20]);
        }

        Apply(Command.Flush(0));

        Assert.Equal(4, _keyspace.CountIn(0));
    }

    [Theory]
    [InlineData(CommandKind.Decide)]
    [InlineData(CommandKind.Prepare)]
    public void The_writes_that_follow_in_its_transaction_find_no_old_value_and_stay(CommandKind kind)
    {
        Fill(database: 1);
        var batch = new StoredBatch(BatchMode.Sequential);
        batch.Add(Command.Append(default, Key(1, Keys - 1), "new"u8));
        batch.Add(Command.Append(default, Other, "+"u8));

        Step(kind, TransactionFlags.Flushes | TransactionFlags.OfDatabase, batch);
        Step(CommandKind.Finish, TransactionFlags.Commits);
        Assert.True(_keyspace.IsFlushing);
        Apply(Command.Advance(stampMs: 0, limit: Keys));

        Assert.Equal(["v+", "new"], _keyspace.ListAll().Select(static pair => Encoding.ASCII.GetString(pair.Value)));
        Assert.True(_keyspace.Locks.IsEmpty);
    }

    [Fact]
    public void A_transaction_on_its_database_is_refused_until_it_ends()
    {
        Fill(database: 1);
        Apply(Command.Flush(1));
        var batch = new StoredBatch(BatchMode.Atomic);
        batch.Add(Command.Append(default, Key(1, Keys - 1), "new"u8));

        Assert.Equal(ApplyStatus.TransactionOver, Step(CommandKind.Prepare, TransactionFlags.None, batch));
        Apply(Command.Advance(stampMs: 0, limit: Keys));
        Assert.Equal(ApplyStatus.Applied, Step(CommandKind.Prepare, TransactionFlags.None, batch));
    }

    [Fact]
    public void A_replica_that_loads_a_snapshot_has_the_lock_and_continues_like_the_others()
    {
        Fill(database: 1);
        Step(CommandKind.Decide, TransactionFlags.Flushes | TransactionFlags.OfDatabase);
        byte[] snapshot = _keyspace.SnapshotAll();
        Apply(Command.Advance(stampMs: 0, limit: 100));
        using KeyspaceState original = _keyspace;

        _keyspace = Collect.Load(_arena, snapshot);
        Assert.False(_keyspace.IsReadable(Key(1, 0)));
        Apply(Command.Advance(stampMs: 0, limit: 100));

        Assert.Equal(original.Checksum, _keyspace.Checksum);

        // Snapshots hold these bytes: key 7, database 1, not of all, the bound, the transaction and the next key.
        string position = "07 01 00 B90B000000000000 0A00000000000000 0B00000000000000" + Convert.ToHexString(Key(1, AtOnce));
        Assert.Contains(position.Replace(" ", ""), Convert.ToHexString(snapshot), StringComparison.Ordinal);
    }

    private static byte[] Key(int database, int number) => KeyDatabase.KeyOf(database, Encoding.ASCII.GetBytes($"key{number:D4}"));

    private void Fill(int database, uint level = OldLevels.PendingFlushes)
    {
        Apply(Command.Level(level));
        _keyspace.Put(default, Other, "v"u8);
        for (int i = 0; i < Keys; i++)
        {
            _keyspace.Put(default, Key(database, i), "v"u8);
        }
    }

    private long Apply(Command command)
    {
        ApplyResult result = default;
        _keyspace.Apply(command, ref result);
        return result.Deleted;
    }

    private ApplyStatus Step(CommandKind kind, TransactionFlags flags, StoredBatch? batch = null, ushort otherDatabases = 0)
    {
        var operations = new ArrayBufferWriter<byte>();
        if (batch is not null)
        {
            CommandCodec.Encode(batch.ToCommand(), operations);
        }

        var body = new ArrayBufferWriter<byte>();
        var step = new TransactionBody { Id = Id, EndMs = Now + 10_000, Flags = flags, Database = 1, OtherDatabases = otherDatabases };
        (step with { Operations = operations.WrittenSpan }).Write(body);
        ApplyResult result = default;
        _keyspace.Apply(Command.Step(kind, body.WrittenSpan) with { StampMs = Now }, ref result);
        return result.Status;
    }
}
