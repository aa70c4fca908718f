using Holdfast.Api;
using Holdfast.Keyspace.Tests.Support;
using Holdfast.Primitives;

namespace Holdfast.Keyspace.Tests.Memory;

public sealed class KeyspaceArenaTests
{
    private const int Keys = 100;

    [Fact]
    public void A_keyspace_of_a_branch_goes_on_in_the_arena_that_it_joined_and_shares_its_free_pages()
    {
        using var arena = new KeyspaceArena();
        KeyspaceArena branch = KeyspaceArena.Branch();
        using var built = new KeyspaceState(branch, Collect.Options);
        PutAll(built, valueBytes: 10);
        Assert.Equal(0, arena.AllocatedBytes);

        arena.Join(branch);
        using var other = new KeyspaceState(arena, Collect.Options);
        PutAll(other, valueBytes: 10);
        PutAll(built, valueBytes: 1_000);
        Assert.InRange(arena.AllocatedBytes, Chunk.Size, (2 * Chunk.Size) - 1);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Large_values_that_others_replace_are_given_back_to_the_system_if_they_were_restored(bool isRestored)
    {
        using var arena = new KeyspaceArena();
        KeyspaceArena branch = KeyspaceArena.Branch();
        using var keyspace = new KeyspaceState(isRestored ? branch : arena, Collect.Options with { MaxHistoryBytes = 1 });
        PutAll(keyspace, valueBytes: 10_000);
        arena.Join(branch);

        PutAll(keyspace, valueBytes: 10_100);
        Assert.Equal(isRestored, arena.Trim(leastBytes: 0));
        PutAll(keyspace, valueBytes: 10_200);
        Assert.False(arena.Trim(leastBytes: 0));
    }

    [Fact]
    public void A_history_that_shrinks_returns_its_memory_although_it_grew_together_with_the_keys()
    {
        using var arena = new KeyspaceArena();
        using var keyspace = new KeyspaceState(arena, Collect.Options);
        for (int key = 0; key < 10_000; key++)
        {
            keyspace.Put(new Slot(0), BitConverter.GetBytes(key), new byte[1_000]);
        }

        keyspace.KeepHistory(0);
        Assert.False(keyspace.Reclaim(long.MaxValue));
        Assert.InRange(arena.AllocatedBytes, keyspace.UsedBytes, keyspace.UsedBytes + (2 * Chunk.Size));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_keyspace_of_a_branch_notes_uses_by_the_clock_of_the_arena_that_it_joined(bool notesOnlyChanges)
    {
        using var arena = new KeyspaceArena { Uses = { Seconds = 100, NotesOnlyChanges = notesOnlyChanges } };
        KeyspaceArena branch = arena.BranchOff(borrowedBytes: 0);
        using var keyspace = new KeyspaceState(branch, Collect.Options);
        PutAll(keyspace, valueBytes: 10);
        arena.Join(branch);

        arena.Uses.Seconds = 130;
        keyspace.Put(new Slot(0), [0], new byte[10]);
        Assert.True(keyspace.TryGet(new Slot(0), [0], out _));
        keyspace.Uses.NoteFound();
        arena.Uses.Seconds = 135;

        Assert.Equal(5, keyspace.Uses.OfFound(UseMeasure.IdleTime));
        Assert.True(keyspace.TryGet(new Slot(0), [1], out _));
        Assert.Equal(35, keyspace.Uses.OfFound(UseMeasure.IdleTime));
    }

    [Fact]
    public void A_branch_reuses_the_pages_that_a_dropped_keyspace_left_between_those_of_another()
    {
        const int ManyKeys = 10_000;
        using var arena = new KeyspaceArena();
        using var other = new KeyspaceState(arena, Collect.NoHistory);
        using (var dropped = new KeyspaceState(arena, Collect.NoHistory))
        {
            for (int key = 0; key < ManyKeys; key++)
            {
                other.Put(new Slot(0), BitConverter.GetBytes(key), new byte[1_000]);
                dropped.Put(new Slot(0), BitConverter.GetBytes(key), new byte[1_000]);
            }
        }

        long before = arena.AllocatedBytes;
        KeyspaceArena branch = arena.BranchOff(borrowedBytes: long.MaxValue);
        using var loaded = new KeyspaceState(branch, Collect.NoHistory);
        for (int key = 0; key < ManyKeys; key++)
        {
            // The arena stays in use meanwhile, and the branch frees pages too.
            other.Put(new Slot(0), BitConverter.GetBytes(key), [.. Enumerable.Repeat((byte)1, 1_000)]);
            loaded.Put(new Slot(0), BitConverter.GetBytes(key), new byte[500]);
            loaded.Put(new Slot(0), BitConverter.GetBytes(key), new byte[1_000]);
        }

        arena.Join(branch);
        Assert.InRange(arena.AllocatedBytes, 0, before + Chunk.Size);
        Assert.Equal((other.Checksum, loaded.Checksum), (other.RecomputeChecksum(), loaded.RecomputeChecksum()));
    }

    private static void PutAll(KeyspaceState keyspace, int valueBytes)
    {
        for (byte key = 0; key < Keys; key++)
        {
            Assert.Equal(ApplyStatus.Applied, keyspace.Put(new Slot(0), [key], new byte[valueBytes]));
        }
    }
}
