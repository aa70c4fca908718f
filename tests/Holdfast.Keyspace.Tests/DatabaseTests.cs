using System.Text;
using Holdfast.Api;
using Holdfast.Keyspace.Tests.Support;
using Holdfast.Primitives;

namespace Holdfast.Keyspace.Tests;

/// <summary>The keys of numbered databases.</summary>
public sealed class DatabaseTests : IDisposable
{
    private static readonly Slot Slot = new(5);
    private readonly KeyspaceArena _arena = new();
    private readonly KeyspaceState _keyspace;

    public DatabaseTests()
    {
        _keyspace = new KeyspaceState(_arena, new KeyspaceOptions { HashSeed = 1 });
        for (int i = 0; i < 1_000; i++)
        {
            foreach (int database in new[] { 0, 1, 15 })
            {
                Put(database, $"key {i}");
            }
        }

        // They only look as if they were of a database.
        _keyspace.Put(Slot, [.. KeyDatabase.Others], "v"u8);
        _keyspace.Put(Slot, [.. KeyDatabase.Others, .. "16:a"u8], "v"u8);
    }

    public void Dispose()
    {
        _keyspace.Dispose();
        _arena.Dispose();
    }

    [Theory]
    [InlineData(0, 1_002)]
    [InlineData(1, 1_000)]
    [InlineData(2, 0)]
    [InlineData(15, 1_000)]
    public void A_flush_of_one_leaves_the_others(int database, int keys)
    {
        Assert.Equal(keys, _keyspace.CountIn(database));
        long before = _keyspace.Count;
        Assert.Equal(keys, Flush(database));
        Assert.Equal((0, before - keys), (_keyspace.CountIn(database), _keyspace.Count));
        Assert.Equal(_keyspace.RecomputeChecksum(), _keyspace.Checksum);
        Put(database, "again");
        Assert.Equal(1, _keyspace.CountIn(database));
    }

    [Fact]
    public void A_flush_is_one_change_where_no_other_has_keys()
    {
        Flush(1);
        Flush(15);
        Revision before = _keyspace.Revision;
        Assert.Equal(1_002, Flush(0));
        Assert.Equal(before.Value + 1, _keyspace.Revision.Value);
    }

    [Fact]
    public void The_sizes_follow_keys_and_deadlines()
    {
        var result = default(ApplyResult);
        foreach ((int key, ulong deadlineMs) in new[] { (1, 900UL), (1, 100UL), (2, 200UL), (3, 600UL), (4, 700UL) })
        {
            byte[] name = [.. KeyDatabase.Prefix(15), .. Encoding.UTF8.GetBytes($"key {key}")];
            _keyspace.Apply(Command.Expire(Slot, name, Lifetime.At(deadlineMs)), ref result);
        }

        Put(15, "key 4");
        Assert.Equal([new(0, 1_002, 0, 0), new(1, 1_000, 0, 0), new DatabaseTally(15, 1_000, 3, 300)], _keyspace.Databases);
        Flush(1);
        _keyspace.Apply(Command.Advance(150, 10), ref result);
        Assert.Equal([new(0, 1_002, 0, 0), new DatabaseTally(15, 999, 2, 400)], _keyspace.Databases);
        Assert.Equal(new ExpiryTally(1, 1, 0, 0), _keyspace.Expired.Tally);
    }

    private void Put(int database, string name) => _keyspace.Put(Slot, [.. KeyDatabase.Prefix(database), .. Encoding.UTF8.GetBytes(name)], "v"u8);

    private long Flush(int database)
    {
        var result = default(ApplyResult);
        _keyspace.Apply(Command.Flush(database), ref result);
        return result.Deleted;
    }
}
