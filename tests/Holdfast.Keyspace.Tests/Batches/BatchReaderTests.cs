using System.Buffers;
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

    private bool HasChanged(ReadOnlySpan<byte> key)
    {
        var batch = new StoredBatch(BatchMode.Sequential);
        batch.Add(Command.Get(Slot, key));
        return BatchReader.HasChanged(_keyspace, batch.ToCommand(), _since, static _ => Slot);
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
