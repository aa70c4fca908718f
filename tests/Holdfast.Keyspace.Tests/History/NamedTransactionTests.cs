using System.Buffers;
using System.Text;
using Holdfast.Api;
using Holdfast.Keyspace.Tests.Support;
using Holdfast.Primitives;

namespace Holdfast.Keyspace.Tests.History;

/// <summary>Which changes say that they belong together. <see cref="HistoryModelTests"/> mix them with all else.</summary>
public sealed class NamedTransactionTests : IDisposable
{
    private const ulong Now = 0x0100;
    private static readonly Slot Slot = new(9);
    private static readonly TransactionId Id = new(0x0A0B, 0x0C0D);
    private readonly KeyspaceArena _arena = new();
    private readonly KeyspaceState _keyspace;

    public NamedTransactionTests()
    {
        _keyspace = new KeyspaceState(_arena, Collect.Options);
        Apply(Command.Level(OldLevels.NamedTransactions));
        _keyspace.Put(Slot, "first"u8, "1"u8);
    }

    public void Dispose()
    {
        _keyspace.Dispose();
        Assert.Equal(0, _keyspace.MemoryBytes);
        _arena.Dispose();
    }

    [Theory]
    [InlineData(BatchMode.Atomic)]
    [InlineData(BatchMode.Sequential)]
    public void A_batch_with_several_changes_names_the_revision_of_its_first(BatchMode mode)
    {
        Apply(Batch(mode, "a", "b", "c"));
        _keyspace.Put(Slot, "d"u8, "1"u8);
        Apply(Batch(mode, "e", "?a"));
        Apply(Batch(mode, "f", "-a"));

        Assert.Equal(["first", "a 0-2", "b 0-2", "c 0-2", "d", "e", "f 0-7", "a 0-7"], Told(_keyspace));
    }

    [Fact]
    public void A_function_that_changes_several_keys_is_one()
    {
        byte[] body = new byte[CallBody.HeaderBytes + (4 * CallBodyWriter.SizeOf("a"u8))];
        var writer = new CallBodyWriter(body, Function.MSetNx, keys: 2, arguments: 4);
        foreach (string argument in (string[])["a", "b", "1", "2"])
        {
            writer.Add(Encoding.UTF8.GetBytes(argument));
        }

        Apply(Command.Call(body, [9, 0, 9, 0]));
        Assert.Equal(["first", "a 0-2", "b 0-2"], Told(_keyspace));
    }

    [Fact]
    public void That_a_key_expired_belongs_to_nothing()
    {
        _keyspace.Put(Slot, "brief"u8, "1"u8, Lifetime.At(5));
        Command late = Batch(BatchMode.Atomic, "a", "brief");
        late.StampMs = Now;
        Apply(late);
        Assert.Equal(["first", "brief", "a 0-3", "brief", "brief 0-3"], Told(_keyspace));
    }

    [Fact]
    public void A_batch_that_fails_leaves_nothing_of_it()
    {
        long bytes = _keyspace.HistoryBytes;
        ApplyResult result = default;
        _keyspace.Apply(Batch(BatchMode.Atomic, "a", "b", "!a"), ref result);
        Assert.Equal((ApplyStatus.ConditionFailed, bytes), (result.Status, _keyspace.HistoryBytes));
        _keyspace.Put(Slot, "c"u8, "1"u8);
        Assert.Equal(["first", "c"], Told(_keyspace));
    }

    /// <summary>Nobody in one partition knows whether there are changes in others.</summary>
    [Fact]
    public void A_transaction_over_partitions_is_named_by_all_its_changes()
    {
        Step(CommandKind.Prepare, "a");
        Assert.Equal(["first"], Told(_keyspace));
        _keyspace.Put(Slot, "b"u8, "1"u8);
        Step(CommandKind.Finish);
        _keyspace.Put(Slot, "c"u8, "1"u8);
        Assert.Equal(["first", "b", "a a0b-c0d", "c"], Told(_keyspace));
    }

    [Fact]
    public void The_home_partition_names_it_too()
    {
        Step(CommandKind.Decide, "a", "b");
        Assert.Equal(["first", "a a0b-c0d", "b a0b-c0d"], Told(_keyspace));
    }

    [Fact]
    public void That_all_keys_went_belongs_to_it_as_well()
    {
        Step(CommandKind.Decide, TransactionFlags.Flushes, "a");
        Step(CommandKind.Finish, TransactionFlags.Commits);
        _keyspace.Put(Slot, "b"u8, "1"u8);
        Assert.Equal(["first", " a0b-c0d", "a a0b-c0d", "b"], Told(_keyspace));
    }

    [Fact]
    public void A_snapshot_has_them_and_so_have_long_values_that_grow()
    {
        byte[] value = new byte[5000];
        foreach (string other in (string[])["a", "b", "?c"])
        {
            var batch = new StoredBatch(BatchMode.Atomic);
            batch.Add(Command.Append(Slot, "long"u8, value));
            batch.Add(other[0] == '?' ? Command.Get(Slot, "a"u8) : Command.Put(Slot, Encoding.UTF8.GetBytes(other), "1"u8));
            Apply(batch.ToCommand());
        }

        Assert.Equal(["first", "long 0-2", "a 0-2", "long 0-4", "b 0-4", "long"], Told(_keyspace));

        byte[] snapshot = _keyspace.SnapshotAll();
        using KeyspaceState restored = Collect.Load(_arena, snapshot);
        Assert.Equal(_keyspace.ChangesAfter(0), restored.ChangesAfter(0));
        Assert.Equal(_keyspace.HistoryBytes, restored.HistoryBytes);
        Assert.Equal(snapshot, restored.SnapshotAll());
    }

    /// <summary>Disks hold these bytes: a failure here is never fixed by changing the expectation, but by a new format version.</summary>
    [Fact]
    public void The_bytes_of_a_change_in_a_snapshot_are_frozen()
    {
        Step(CommandKind.Decide, "a");
        const string Golden =
            "08 01 0000 0100 01000000 0200000000000000 0000000000000000 0001000000000000 0000000000000000 0B0A000000000000 0D0C000000000000 61 31";
        byte[] snapshot = _keyspace.SnapshotAll();
        Assert.Contains(Golden.Replace(" ", "", StringComparison.Ordinal), Convert.ToHexString(snapshot), StringComparison.Ordinal);

        snapshot[56] = (byte)(OldLevels.NamedTransactions - 1);
        Assert.Contains("kind 8", Assert.Throws<SnapshotFormatException>(() => Collect.Load(_arena, snapshot)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Before_its_feature_level_no_change_names_any_and_none_takes_more_room()
    {
        using var older = new KeyspaceState(_arena, Collect.Options);
        ApplyResult result = default;
        older.Apply(Command.Level(OldLevels.NamedTransactions - 1), ref result);
        older.Apply(Batch(BatchMode.Atomic, "a", "b"), ref result);
        Assert.Equal(["a", "b"], Told(older));
        Assert.Equal(2 * Change.SizeFor(2), older.HistoryBytes);

        older.Apply(Command.Level(OldLevels.NamedTransactions), ref result);
        older.Apply(Batch(BatchMode.Atomic, "c", "d"), ref result);
        Assert.Equal(["a", "b", "c 0-3", "d 0-3"], Told(older));
    }

    // The keys that are put; with - deleted, with ? read, and with ! required to be absent.
    private static Command Batch(BatchMode mode, params string[] operations)
    {
        var batch = new StoredBatch(mode);
        foreach (string operation in operations)
        {
            byte[] key = Encoding.UTF8.GetBytes(operation.TrimStart('-', '?', '!'));
            batch.Add(operation[0] switch
            {
                '-' => Command.Delete(Slot, key),
                '?' => Command.Get(Slot, key),
                '!' => Command.Check(Slot, key, Condition.Absent),
                _ => Command.Put(Slot, key, "1"u8),
            });
        }

        return batch.ToCommand();
    }

    private void Step(CommandKind kind, params string[] operations) =>
        Step(kind, kind == CommandKind.Finish ? TransactionFlags.Commits : TransactionFlags.None, operations);

    private void Step(CommandKind kind, TransactionFlags flags, params string[] operations)
    {
        var batch = new ArrayBufferWriter<byte>();
        if (operations.Length > 0)
        {
            CommandCodec.Encode(Batch(BatchMode.Atomic, operations), batch);
        }

        var body = new ArrayBufferWriter<byte>();
        new TransactionBody
        {
            Id = Id,
            EndMs = Now + 10_000,
            Flags = flags,
            Operations = batch.WrittenSpan,
        }.Write(body);
        Command step = Command.Step(kind, body.WrittenSpan);
        step.StampMs = Now;
        Apply(step);
    }

    private void Apply(Command command)
    {
        ApplyResult result = default;
        _keyspace.Apply(command, ref result);
        Assert.Equal(ApplyStatus.Applied, result.Status);
    }

    // A flush has no key.
    private static string[] Told(KeyspaceState keyspace) =>
        [.. keyspace.ChangesAfter(0).Select(change => Encoding.UTF8.GetString(change.Key) + (change.Transaction.IsNone ? "" : $" {change.Transaction}"))];
}
