using System.Globalization;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace.Tests.Collections;

/// <summary>Bits that flip in the memory of large collections.</summary>
public sealed class TreeScrubTests : IDisposable
{
    private const int Elements = 3_000;

    private readonly CollectionWorld _world = new(seed: 1, elements: 10, longest: 10);

    public void Dispose() => _world.Dispose();

    [Theory]
    [InlineData(Function.RPush, false)]
    [InlineData(Function.SAdd, false)]
    [InlineData(Function.HSet, false)]
    [InlineData(Function.ZAdd, false)]
    [InlineData(Function.ZAdd, true)]
    public void A_flipped_bit_shows_in_the_checksum_once_all_items_were_looked_at(Function adds, bool amongMembers)
    {
        Add(adds, 0, Elements);
        ulong sound = _world.Keyspace.Checksum;
        Assert.InRange(ScrubAll(), 10, 10_000);
        Assert.Equal(sound, _world.Keyspace.Checksum);

        Flip(amongMembers);
        Assert.Equal(sound, _world.Keyspace.Checksum);
        ScrubAll();
        Assert.NotEqual(sound, _world.Keyspace.Checksum);
        ulong damaged = _world.Keyspace.Checksum;
        ScrubAll();
        Assert.Equal(damaged, _world.Keyspace.Checksum);

        Flip(amongMembers);
        ScrubAll();
        Assert.Equal(sound, _world.Keyspace.Checksum);
    }

    [Theory]
    [InlineData(Function.RPush)]
    [InlineData(Function.ZAdd)]
    public void A_collection_that_changes_meanwhile_is_sound_and_gives_its_memory_back(Function adds)
    {
        Add(adds, 0, Elements);
        int added = Elements;
        while (!_world.Keyspace.Scrub(maxBytes: 4_000))
        {
            Add(adds, added++, 1);
        }

        _world.Check();
        _world.Apply(Command.Delete(default, "large"u8));
        ScrubAll();
        _world.Keyspace.Reclaim(1 << 30);
        _world.Check();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void What_was_removed_from_a_collection_is_not_held_until_it_was_looked_at(bool removesAll)
    {
        Add(Function.RPush, 0, 30 * Elements);
        long full = _world.Keyspace.UsedBytes;
        Assert.False(_world.Keyspace.Scrub(maxBytes: 4_000));

        _world.Apply(removesAll ? Command.Delete(default, "large"u8) : CollectionWorld.Call(Function.LTrim, 1, ["large"u8.ToArray(), "0"u8.ToArray(), "999"u8.ToArray()]));
        _world.Keyspace.Scrub(maxBytes: 4_000);
        _world.Keyspace.Reclaim(1 << 30);
        Assert.InRange(_world.Keyspace.UsedBytes, 0, full / 10);
        ScrubAll();
        _world.Check();
    }

    private void Add(Function adds, int from, int count)
    {
        List<byte[]> arguments = ["large"u8.ToArray()];
        foreach (byte[] number in Enumerable.Range(from, count).Select(i => Encoding.ASCII.GetBytes(i.ToString(CultureInfo.InvariantCulture))))
        {
            arguments.Add(number);
            if (adds is Function.HSet or Function.ZAdd)
            {
                arguments.Add(number);
            }
        }

        _world.Apply(CollectionWorld.Call(adds, 1, arguments));
    }

    private unsafe void Flip(bool amongMembers)
    {
        Assert.True(_world.Keyspace.TryGet(default, "large"u8, out ValueView value));
        Assert.True(value.Collection.IsTree);
        CollectionHead head = value.Collection.Collection;
        Block leaf = BlockTree.LeafOf(new Block(amongMembers ? head.Members : head.Items), Elements / 2, out int at);
        Unsafe.AsRef(in MemoryMarshal.GetReference(leaf[at][^1..])) ^= 1;
    }

    private int ScrubAll()
    {
        int steps = 1;
        while (!_world.Keyspace.Scrub(maxBytes: 4_000))
        {
            steps++;
        }

        return steps;
    }
}
