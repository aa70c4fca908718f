using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Holdfast.Keyspace.Tests.Support;
using Holdfast.Primitives;

namespace Holdfast.Keyspace.Tests;

public class ScrubTests
{
    [Fact]
    public void A_bit_that_flips_in_memory_shows_in_the_checksum_once_the_record_was_looked_at()
    {
        using var world = new World(seed: 1, keys: 2_000, slots: 8);
        for (int i = 0; i < 4_000; i++)
        {
            world.Step();
        }

        KeyspaceState keyspace = world.Keyspace;
        ulong sound = keyspace.Checksum;
        Assert.InRange(ScrubAll(keyspace), 10, 10_000);
        Assert.Equal(sound, keyspace.Checksum);

        byte[] key = world.Model.Live.First(pair => pair.Value.Value.Length > 0).Key;
        Flip(keyspace, world.SlotOf(key), key);
        Assert.Equal(sound, keyspace.Checksum);
        ScrubAll(keyspace);
        Assert.NotEqual(sound, keyspace.Checksum);
        Assert.Equal(keyspace.RecomputeChecksum(), keyspace.Checksum);

        Flip(keyspace, world.SlotOf(key), key);
        ScrubAll(keyspace);
        Assert.Equal(sound, keyspace.Checksum);
        world.Check();
    }

    [Fact]
    public void A_long_value_is_hashed_in_slices_and_may_be_replaced_meanwhile()
    {
        using var arena = new KeyspaceArena();
        using var keyspace = new KeyspaceState(arena, Collect.Options with { MaxValueBytes = 2 * ValueScrub.MinBytes });
        byte[] value = new byte[ValueScrub.MinBytes + 100];
        new Random(1).NextBytes(value);
        ApplyResult result = default;
        keyspace.Apply(Command.Put(default, "k"u8, value), ref result);
        Assert.False(keyspace.Scrub(maxBytes: 1 << 20));

        keyspace.Apply(Command.Put(default, "k"u8, value.AsSpan(1)), ref result);
        ulong sound = keyspace.Checksum;
        ScrubAll(keyspace);
        Assert.InRange(ScrubAll(keyspace), value.Length / 4_000, value.Length / 2_000);
        Assert.Equal(sound, keyspace.Checksum);

        Flip(keyspace, default, "k"u8.ToArray());
        ScrubAll(keyspace);
        Assert.NotEqual(sound, keyspace.Checksum);
        Assert.Equal(keyspace.RecomputeChecksum(), keyspace.Checksum);
    }

    private static void Flip(KeyspaceState keyspace, Slot slot, byte[] key)
    {
        Assert.True(keyspace.TryGet(slot, key, out ValueView value));
        Unsafe.AsRef(in MemoryMarshal.GetReference(value.Value)) ^= 1;
    }

    /// <summary>Looks at a little after the other, as an engine does; returns how often.</summary>
    private static int ScrubAll(KeyspaceState keyspace)
    {
        int steps = 1;
        while (!keyspace.Scrub(maxBytes: 4_000))
        {
            steps++;
        }

        return steps;
    }
}
