using System.Buffers;
using System.Text;
using Holdfast.Api;
using Holdfast.Keyspace.Tests.Support;
using Holdfast.Primitives;

namespace Holdfast.Keyspace.Tests.Eviction;

public sealed class EvictionTests : IDisposable
{
    private static readonly Slot Slot = new(9);
    private readonly KeyspaceArena _arena = new();
    private readonly KeyspaceState _keyspace;
    private readonly SeededRandom _random = new(1);

    public EvictionTests()
    {
        _keyspace = new KeyspaceState(_arena, Collect.Options);
        Apply(Command.Level(OldLevels.Eviction));
    }

    public void Dispose()
    {
        Assert.Equal(_keyspace.RecomputeChecksum(), _keyspace.Checksum);
        _keyspace.Dispose();
        _arena.Dispose();
    }

    [Fact]
    public void An_eviction_is_a_change_of_its_own_kind_which_snapshots_keep()
    {
        Put("key");
        Apply(Command.Evict(Choose()));

        using KeyspaceState loaded = Collect.Load(_arena, _keyspace.SnapshotAll());
        Assert.Equal([new Told(ChangeKind.Evict, 2, 0, "key"u8.ToArray(), [])], loaded.ChangesAfter(1));
        Assert.Equal((0, 1, 0), (loaded.Count, _keyspace.Eviction.TakeEvicted(), _keyspace.Eviction.TakeEvicted()));
    }

    [Fact]
    public void A_key_that_was_written_after_it_was_chosen_stays()
    {
        Put("key");
        byte[] victims = Choose();
        Put("key");
        Apply(Command.Evict(victims));

        Assert.Equal((1, 0), (_keyspace.Count, _keyspace.Eviction.TakeEvicted()));
    }

    [Fact]
    public void A_key_that_was_read_after_it_was_sampled_is_not_chosen()
    {
        Put("key");
        EvictionCandidate candidate = Sample(EvictionPolicy.AllKeysLru);
        _arena.Uses.Seconds++;
        Read("key");

        Assert.False(_keyspace.Eviction.TryAddVictim(candidate, new ArrayBufferWriter<byte>()));
    }

    [Theory]
    [InlineData(10)]
    [InlineData(5_000)]
    public void Reads_change_neither_checksum_nor_snapshot_nor_value(int length)
    {
        Put("key", new string('v', length));
        (ulong checksum, byte[] snapshot) = (_keyspace.Checksum, _keyspace.SnapshotAll());
        _arena.Uses.Seconds = (1 << 22) - 1;
        Read("key");
        Assert.Equal(_arena.Uses.Seconds, Sample(EvictionPolicy.AllKeysLru).Rank);
        _arena.Uses.CountsUses = true;
        Read("key");

        Assert.Equal(checksum, _keyspace.RecomputeChecksum());
        Assert.Equal(snapshot, _keyspace.SnapshotAll());
    }

    [Fact]
    public void The_count_of_uses_grows_by_their_logarithm_outlasts_a_new_value_and_fades_by_the_minute()
    {
        long Count() => (Sample(EvictionPolicy.AllKeysLfu).Rank + (1L << 39)) >> 40;
        _arena.Uses.CountsUses = true;
        Put("key");
        Assert.Equal(5, Count());
        for (int i = 0; i < 1_000; i++)
        {
            Read("key");
        }

        Put("key", new string('v', 5_000));
        long count = Count();
        Assert.InRange(count, 15, 24); // Redis documents 18.
        _arena.Uses.Seconds += 180;
        Assert.Equal(count - 3, Count());
    }

    [Fact]
    public void The_check_by_which_a_script_confirms_what_it_read_is_a_use()
    {
        Put("key");
        _arena.Uses.Seconds = 100;
        var batch = new StoredBatch(BatchMode.Atomic);
        batch.Add(Command.Check(Slot, "key"u8, Condition.RevisionIs(new Revision(1))));
        Apply(batch.ToCommand());

        Assert.Equal(100, Sample(EvictionPolicy.AllKeysLru).Rank);
    }

    [Fact]
    public void A_key_that_takes_the_place_of_an_expired_one_is_new()
    {
        Put("key", lifetime: Lifetime.At(2_000));
        Apply(Command.Advance(1_000, 1));
        _arena.Uses.Seconds = 100;
        Apply(Command.Put(Slot, "key"u8, "v"u8) with { StampMs = 3_000 });

        Assert.Equal(100, Sample(EvictionPolicy.AllKeysLru).Rank);
    }

    [Theory]
    [InlineData("lock", "7 00000000000000ab worker", false)]
    [InlineData("holdfast:migration", "v", false)]
    [InlineData("holdfast:migration:switch", "v", false)]
    [InlineData("holdfast:mirror:ahead", "v", false)]
    [InlineData("user:1:import-0123456789ab", "v", false)]
    [InlineData("page", "200 OK", true)]
    [InlineData("holdfast:cache", "v", true)]
    public void Locks_and_the_notes_of_migrations_are_spared_and_what_only_resembles_them_is_not(string key, string value, bool isEvictable)
    {
        Put(key, value, Lifetime.At(2_000));

        Assert.Equal(isEvictable, _keyspace.Eviction.TrySample(EvictionPolicy.AllKeysRandom, _random, out _));
        Assert.Equal(isEvictable, _keyspace.Eviction.TrySample(EvictionPolicy.VolatileTtl, _random, out _));
    }

    [Theory]
    [InlineData(EvictionPolicy.AllKeysRandom, 1_000)]
    [InlineData(EvictionPolicy.VolatileRandom, 500)]
    public void Samples_reach_all_keys_of_a_policy_and_no_others(EvictionPolicy policy, int keys)
    {
        for (int i = 0; i < 1_000; i++)
        {
            Put($"key{i}", lifetime: i < 500 ? Lifetime.At(2_000) : default);
        }

        Assert.Equal(keys, _keyspace.Eviction.CountEvictable(policy));
        Assert.Equal(Enumerable.Range(1, keys), Enumerable.Range(0, 30_000).Select(_ => (int)Sample(policy).Revision.Value).Distinct().Order());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_memory_of_a_large_collection_counts_as_free_at_once(bool duringSnapshot)
    {
        byte[] element = new byte[100];
        byte[] body = new byte[CallBody.HeaderBytes + CallBodyWriter.SizeOf("list"u8) + CallBodyWriter.SizeOf(element)];
        var call = new CallBodyWriter(body, Function.RPush, keys: 1, arguments: 2);
        call.Add("list"u8);
        call.Add(element);
        for (int i = 0; i < 5_000; i++)
        {
            Apply(Command.Call(body, [9, 0]));
        }

        long before = _keyspace.UsedBytes;
        using (duringSnapshot ? _keyspace.BeginSnapshot() : null)
        {
            Apply(Command.Evict(Choose()));
            _keyspace.Reclaim(duringSnapshot ? long.MaxValue : 0);
            Assert.InRange(_keyspace.UsedBytes, 0, before / 5);
        }

        _keyspace.Reclaim(long.MaxValue);
        _keyspace.Reclaim(long.MaxValue);
        Put("key", new string('v', 5_000));
        Assert.InRange(_keyspace.UsedBytes, 5_000, 10_000);
    }

    [Theory]
    [InlineData(EvictionPolicy.AllKeysLrm)]
    [InlineData(EvictionPolicy.VolatileLrm)]
    public void Only_a_change_protects_a_key_from_eviction_by_modification(EvictionPolicy policy)
    {
        _arena.Uses.NotesOnlyChanges = true;
        Put("key", lifetime: Lifetime.At(60_000));
        _arena.Uses.Seconds = 10;
        Read("key");
        Assert.Equal(0, Sample(policy).Rank);

        Put("key", "other", Lifetime.At(60_000));
        _arena.Uses.Seconds = 20;
        Read("key");
        Assert.Equal(10, Sample(policy).Rank);
    }

    [Fact]
    public void Eviction_by_modification_takes_keys_without_a_deadline_only_if_every_node_allows_it()
    {
        Put("key");
        Assert.Equal(1, _keyspace.Eviction.CountEvictable(EvictionPolicy.AllKeysLrm.Within(EvictionPolicy.AllKeysLru)));
        Assert.Equal(0, _keyspace.Eviction.CountEvictable(EvictionPolicy.AllKeysLrm.Within(EvictionPolicy.VolatileLru)));
        Assert.Equal(0, _keyspace.Eviction.CountEvictable(EvictionPolicy.AllKeysLru.Within(EvictionPolicy.VolatileLrm)));
    }

    private EvictionCandidate Sample(EvictionPolicy policy)
    {
        Assert.True(_keyspace.Eviction.TrySample(policy, _random, out EvictionCandidate candidate));
        return candidate;
    }

    private byte[] Choose()
    {
        var victims = new ArrayBufferWriter<byte>();
        Assert.True(_keyspace.Eviction.TryAddVictim(Sample(EvictionPolicy.AllKeysLru), victims));
        return victims.WrittenSpan.ToArray();
    }

    private void Put(string key, string value = "v", Lifetime lifetime = default) =>
        Apply(Command.Put(Slot, Encoding.UTF8.GetBytes(key), Encoding.UTF8.GetBytes(value), lifetime: lifetime));

    private void Read(string key)
    {
        Assert.True(_keyspace.TryGet(Slot, Encoding.UTF8.GetBytes(key), out _));
        _keyspace.Uses.NoteFound();
    }

    private void Apply(Command command) => Assert.Equal(ApplyStatus.Applied, Support.Outcome.Apply(_keyspace, command).Outcome.Status);
}
