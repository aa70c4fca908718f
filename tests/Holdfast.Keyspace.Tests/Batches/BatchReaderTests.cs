using System.Buffers;
using System.Buffers.Binary;
using System.Text;
using Holdfast.Api;
using Holdfast.Keyspace.Tests.Support;
using Holdfast.Primitives;

namespace Holdfast.Keyspace.Tests.Batches;

/// <summary>Read-only batches, and whether their keys have changed since a revision.</summary>
public sealed class BatchReaderTests : IDisposable
{
    private static readonly Slot Slot = new(1);

    private readonly KeyspaceArena _arena = new();
    private readonly KeyspaceState _keyspace;
    private readonly Revision _since;

    public BatchReaderTests()
    {
        _keyspace = new KeyspaceState(_arena, new KeyspaceOptions { HashSeed = Collect.NoHistory.HashSeed });
        Apply(Command.Put(Slot, "present"u8, "1"u8));
        Apply(Command.Put(Slot, "expiring"u8, "1"u8, default, Lifetime.After(100)));
        _since = _keyspace.Revision;
    }

    public void Dispose()
    {
        _keyspace.Dispose();
        _arena.Dispose();
    }

    [Fact]
    public void Changes_of_other_keys_do_not_count()
    {
        Apply(Command.Put(Slot, "absent2"u8, "1"u8));
        Apply(Command.Delete(Slot, "absent2"u8));

        Assert.False(HasChanged("present"u8) || HasChanged("absent"u8) || HasChanged("expiring"u8));
    }

    [Fact]
    public void A_key_has_changed_if_it_was_set_or_came_and_went()
    {
        Apply(Command.Put(Slot, "present"u8, "1"u8));
        Apply(Command.Put(Slot, "absent"u8, "1"u8));
        Apply(Command.Delete(Slot, "absent"u8));

        Assert.True(HasChanged("present"u8));
        Assert.True(HasChanged("absent"u8));
    }

    [Fact]
    public void A_key_has_changed_if_it_is_past_its_deadline_but_still_stored()
    {
        Apply(Command.Put(Slot, "other"u8, "1"u8), stampMs: 2_000);

        Assert.True(HasChanged("expiring"u8));
    }

    [Fact]
    public void A_key_has_changed_if_it_is_past_its_deadline_although_the_revision_is_the_same()
    {
        Apply(Command.Delete(Slot, "absent"u8), stampMs: 2_000);

        Assert.Equal(_since, _keyspace.Revision);
        Assert.True(HasChanged("expiring"u8));
        Assert.False(HasChanged("present"u8));
    }

    [Fact]
    public void A_key_has_changed_if_all_keys_were_flushed()
    {
        Apply(Command.Flush());

        Assert.True(HasChanged("present"u8));
    }

    [Fact]
    public void An_absent_key_counts_as_changed_if_the_history_does_not_reach_back()
    {
        Apply(Command.Skip(new Revision(100)));

        Assert.True(HasChanged("absent"u8));
    }

    [Fact]
    public void Each_key_of_a_call_is_checked_in_its_own_slot()
    {
        var other = new Slot(9_000);
        Command read = MGet(("present", Slot), ("other", other));
        Assert.False(BatchReader.HasChanged(_keyspace, read, _since));

        Apply(Command.Put(other, "other"u8, "1"u8));
        Assert.True(BatchReader.HasChanged(_keyspace, read, _since));

        // If the key were looked up in another slot, it would be absent, and a gap in the history would count as a change.
        Revision since = _keyspace.Revision;
        Apply(Command.Skip(new Revision(100)));
        Assert.False(BatchReader.HasChanged(_keyspace, read, since));
    }

    [Fact]
    public void A_call_counts_as_a_use_of_each_of_its_keys()
    {
        const int Keys = (2 * KeyPrefetch.Capacity) + 2;
        (string Key, Slot Slot)[] keys = [.. Enumerable.Range(0, Keys).Select(static i => ($"k{i}", new Slot((ushort)i)))];
        Array.ForEach(keys, key => Apply(Command.Put(key.Slot, Encoding.ASCII.GetBytes(key.Key), "1"u8)));
        _arena.Uses.Seconds += 100;

        BatchReader.Read(_keyspace, MGet(keys[1..]), nowMs: 1_000, new ArrayBufferWriter<byte>());

        IEnumerable<long?> idleSeconds = keys.Select(key =>
            _keyspace.TryGet(key.Slot, Encoding.ASCII.GetBytes(key.Key), out _) ? _keyspace.Uses.OfFound(UseMeasure.IdleTime) : null);
        Assert.Equal([100, .. keys[1..].Select(static _ => (long?)0)], idleSeconds);
    }

    [Fact]
    public void MGET_in_an_unchanged_partition_looks_up_each_key_once()
    {
        Command read = MGet([.. Enumerable.Range(0, 100).Select(static i => (i % 2 == 0 ? "present" : "absent", Slot))]);
        long before = _keyspace.Table.Hashes.Lookups;

        BatchReader.Read(_keyspace, read, nowMs: 1_000, new ArrayBufferWriter<byte>());
        Assert.False(BatchReader.HasChanged(_keyspace, read, _since));

        // The result of an operation also describes its first key.
        Assert.Equal(101, _keyspace.Table.Hashes.Lookups - before);
    }

    [Fact]
    public void GETs_in_a_batch_look_up_each_key_once()
    {
        var batch = new StoredBatch(BatchMode.Atomic);
        batch.Add(Command.Get(Slot, "present"u8));
        batch.Add(Command.Get(Slot, "absent"u8));
        long before = _keyspace.Table.Hashes.Lookups;

        BatchReader.Read(_keyspace, batch.ToCommand(), nowMs: 1_000, new ArrayBufferWriter<byte>());

        Assert.Equal(2, _keyspace.Table.Hashes.Lookups - before);
    }

    [Theory]
    [InlineData(true, 0)]
    [InlineData(false, 100)]
    public void MGET_outside_a_batch_looks_up_each_key_once_whether_or_not_it_notes_uses(bool notesUses, long idleSeconds)
    {
        Command batch = MGet([.. Enumerable.Range(0, 100).Select(static i => (i % 2 == 0 ? "present" : "absent", Slot))]);
        new BatchOperations(batch.Value).Read(out Command query);
        _arena.Uses.Seconds += 100;
        long before = _keyspace.Table.Hashes.Lookups;

        Assert.Equal(ApplyStatus.Applied, _keyspace.Calls.Query(query.Value, query.Slots, out _, nowMs: 1_000, notesUses));

        Assert.Equal(100, _keyspace.Table.Hashes.Lookups - before);
        Assert.True(_keyspace.TryGet(Slot, "present"u8, out _));
        Assert.Equal(idleSeconds, _keyspace.Uses.OfFound(UseMeasure.IdleTime));
    }

    [Fact]
    public void A_long_MGET_returns_each_value_in_its_place_and_no_expired_one()
    {
        string[] names = ["present", "absent", "expiring"];
        Apply(Command.Put(Slot, "other"u8, "1"u8), stampMs: 2_000);
        var output = new ArrayBufferWriter<byte>();

        BatchReader.Read(_keyspace, MGet([.. Enumerable.Range(0, 600).Select(i => (names[i % 3], Slot))]), nowMs: 2_000, output);

        Assert.True(BatchResults.TryOpen(output.WrittenSpan, out BatchResults items));
        Assert.True(items.TryReadNext(out StoredItem item));
        List<ResultKind> kinds = [];
        for (var reader = new ResultReader(item.Payload); reader.TryRead(out ResultNode node);)
        {
            kinds.Add(node.Kind);
        }

        IEnumerable<ResultKind> values = Enumerable.Range(0, 600).Select(static i => i % 3 == 0 ? ResultKind.Bytes : ResultKind.Null);
        Assert.Equal([ResultKind.Array, .. values], kinds);
    }

    [Fact]
    public void A_read_that_throws_leaves_neither_results_nor_its_time_to_the_next_batch()
    {
        var batch = new StoredBatch(BatchMode.Sequential);
        batch.Add(Command.Get(Slot, "present"u8));
        Assert.Throws<IOException>(() => { BatchReader.Read(_keyspace, batch.ToCommand(), nowMs: 5_000, new FailingWriter()); });

        var output = new ArrayBufferWriter<byte>();
        ApplyResult result = default;
        _keyspace.Apply(batch.ToCommand(), ref result, output);

        Assert.True(BatchResults.TryOpen(output.WrittenSpan, out BatchResults items) && items.TryReadNext(out _));
        Assert.False(items.TryReadNext(out _));
        Assert.Equal(1_000UL, _keyspace.Scope.ReadTime());
    }

    private static Command MGet(params (string Key, Slot Slot)[] keys)
    {
        byte[] body = new byte[CallBody.HeaderBytes + keys.Sum(static key => 1 + key.Key.Length)];
        byte[] slots = new byte[keys.Length * sizeof(ushort)];
        var writer = new CallBodyWriter(body, Function.MGet, keys.Length, keys.Length);
        for (int i = 0; i < keys.Length; i++)
        {
            writer.Add(Encoding.ASCII.GetBytes(keys[i].Key));
            BinaryPrimitives.WriteUInt16LittleEndian(slots.AsSpan(i * sizeof(ushort)), keys[i].Slot.Value);
        }

        var batch = new StoredBatch(BatchMode.Atomic);
        batch.Add(Command.Call(body, slots));
        return batch.ToCommand();
    }

    private bool HasChanged(ReadOnlySpan<byte> key)
    {
        var batch = new StoredBatch(BatchMode.Sequential);
        batch.Add(Command.Get(Slot, key));
        return BatchReader.HasChanged(_keyspace, batch.ToCommand(), _since);
    }

    private void Apply(Command command, ulong stampMs = 1_000)
    {
        ApplyResult result = default;
        command.StampMs = stampMs;
        _keyspace.Apply(command, ref result);
    }

    private sealed class FailingWriter : IBufferWriter<byte>
    {
        public void Advance(int count) => throw new IOException();

        public Memory<byte> GetMemory(int sizeHint = 0) => throw new IOException();

        public Span<byte> GetSpan(int sizeHint = 0) => throw new IOException();
    }
}
