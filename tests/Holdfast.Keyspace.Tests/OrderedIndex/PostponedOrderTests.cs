using Holdfast.Keyspace.Tests.Support;
using Holdfast.Primitives;

namespace Holdfast.Keyspace.Tests.OrderedIndex;

/// <summary>A tree that is built all at once holds what one holds that grew key by key, and goes on like it.</summary>
public sealed class PostponedOrderTests : IDisposable
{
    private readonly KeyspaceArena _arena = new();
    private readonly RecordTable _table;
    private readonly SortedDictionary<byte[], Record> _expected = new(ByteOrder.Instance);
    private readonly SeededRandom _random = new(1);

    public PostponedOrderTests()
    {
        _table = new RecordTable(_arena, Collect.Options.Hasher);
        _table.PostponeOrder();
    }

    public void Dispose()
    {
        long budget = long.MaxValue;
        Assert.True(_table.Heap.Release(ref budget));
        _arena.Dispose();
    }

    [Theory]
    [InlineData(0, 0)]
    [InlineData(1, 0)]
    [InlineData(60, 0)]
    [InlineData(61, 5)]
    [InlineData(3_120, 0)]
    [InlineData(3_121, 7)]
    [InlineData(300, 4_000)]
    [InlineData(20_000, 20)]
    public void Keys_that_differ_late_in_length_or_in_zeros_are_sorted_and_can_all_be_removed(int count, int prefixBytes)
    {
        for (int i = 0; i < count; i++)
        {
            Add(NewKey(prefixBytes));
        }

        _table.BuildOrder();
        Check();
        for (int i = 0; i < count / 2; i++)
        {
            Add(NewKey(_random.Next(prefixBytes + 1)));
        }

        Check();
        RemoveAllBut(0);
        Assert.Equal(0, _table.Heap.Bytes);
    }

    [Theory]
    [InlineData(2, 3, 0)]
    [InlineData(2, 300, 4_000)]
    [InlineData(3, 3_121, 7)]
    [InlineData(16, 10_000, 20)]
    public void Several_threads_sort_as_one_does(int threads, int count, int prefixBytes)
    {
        _table.PostponeOrder(new LoadWorkers(new SeededWorkers(threads, seed: 1), threads, jobBytes: 64));
        for (int i = 0; i < count; i++)
        {
            Add(NewKey(_random.Chance(0.9) ? prefixBytes : 0));
        }

        _table.BuildOrder();
        Check();
    }

    [Fact]
    public void Whoever_reads_the_order_finds_what_was_added_replaced_and_removed_while_it_was_postponed()
    {
        for (int i = 0; i < 2_000; i++)
        {
            Add(NewKey(3));
        }

        foreach ((byte[] key, Record old) in _expected.Where(_ => _random.Chance(0.5)).ToArray())
        {
            Record record = _expected[key] = NewRecord(key);
            _table.Replace(_table.PlaceOf(old), old, record);
            _table.Records.Free(old);
        }

        RemoveAllBut(1_000);
        Check();
    }

    [Fact]
    public void A_key_that_was_suspended_does_not_expire_once_the_order_is_built()
    {
        Record record = _table.Records.Create(new Slot(0), "locked"u8, 0);
        record.DeadlineMs = 5;
        _table.Add(_table.PlaceOf(record), record);
        Add([1], deadlineMs: 9);
        _table.Suspend(record);
        _table.BuildOrder();
        Assert.Equal(9UL, _table.FirstToExpire.DeadlineMs);
        _table.Resume(record);
        Assert.Equal(5UL, _table.FirstToExpire.DeadlineMs);
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public void Random_commands_give_what_a_sorted_dictionary_gives()
    {
        using var world = new World(seed: 13, keys: 1_000, slots: 16) { ClearShare = 0 };
        world.Keyspace.PostponeOrder();
        for (int i = 0; i < 3_000; i++)
        {
            world.Step();
        }

        world.Check();
    }

    private byte[] NewKey(int prefixBytes)
    {
        byte[] key;
        do
        {
            key = new byte[prefixBytes + _random.Next(1, 40)];
            key.AsSpan(0, prefixBytes).Fill((byte)'p');
            for (int i = _random.Next(4); i > 0; i--)
            {
                key[_random.Next(prefixBytes, key.Length)] = (byte)(_random.Next(3) * 127);
            }
        }
        while (_expected.ContainsKey(key));

        return key;
    }

    private Record NewRecord(byte[] key, ulong? deadlineMs = null)
    {
        Record record = _table.Records.Create(new Slot(0), key, 0);
        record.DeadlineMs = deadlineMs ?? (ulong)_random.Next(4) * 200;
        return record;
    }

    private void Add(byte[] key, ulong? deadlineMs = null)
    {
        Record record = _expected[key] = NewRecord(key, deadlineMs);
        _table.Add(_table.PlaceOf(record), record);
    }

    private void RemoveAllBut(int left)
    {
        foreach ((byte[] key, Record record) in _expected.OrderBy(_ => _random.NextUInt64()).Skip(left).ToArray())
        {
            _expected.Remove(key);
            _table.Remove(_table.PlaceOf(record), record);
            _table.Records.Free(record);
        }
    }

    private void Check()
    {
        Assert.Equal(_expected.Values, Walk(_table.Seek([], exclusive: false)));
        Assert.Equal(_expected.Values.Where(record => record.HasDeadline).OrderBy(record => record.DeadlineMs), Walk(_table.ByDeadline()));
        Assert.DoesNotContain(_expected, pair => !_table.Seek(pair.Key, exclusive: false).Current.Equals(pair.Value));
    }

    private static List<Record> Walk(TreeCursor cursor)
    {
        List<Record> records = [];
        for (; !cursor.Current.IsNone; cursor.MoveNext())
        {
            records.Add(cursor.Current);
        }

        return records;
    }
}
