using System.Buffers;
using System.Buffers.Binary;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Rest.Diagnostics;

namespace Holdfast.Rest.Tests.Diagnostics;

/// <summary>Samples a model of one partition's scan. A key is its slot, followed by the number of its group and its index.</summary>
public sealed class KeySamplerTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void A_sample_of_a_million_keys_estimates_spread_keys_and_keys_with_hash_tags_alike(int seed)
    {
        // Spread keys, one huge hash tag in the last slot, and 200 medium tags.
        (long Cursor, byte Group)[] keys = Place(seed, (600_000, 0, Slot.Count), (300_000, Slot.Count - 1, 1), (100_000, 5_000, 200));
        List<SampledKey> sample = Sample(keys, 100_000, seed);
        double Estimate(int group) => sample.Where(key => key.Key[2] == group).Sum(static key => key.Weight);
        Assert.InRange(Estimate(0), 588_000, 612_000);
        Assert.InRange(Estimate(1), 288_000, 312_000);
        Assert.InRange(Estimate(2), 95_000, 105_000);
        Assert.InRange(sample.Count, 50_000, 150_000);
    }

    [Fact]
    public void Every_key_is_read_once_if_the_sample_is_large_enough()
    {
        List<SampledKey> sample = Sample(Place(4, (20_000, 0, Slot.Count), (3_000, 17, 1)), 23_000);
        Assert.Equal(23_000, sample.Count);
        Assert.All(sample, static key => Assert.Equal(1, key.Weight));
    }

    [Fact]
    public void Each_run_draws_other_keys_and_any_key_can_be_drawn()
    {
        (long Cursor, byte Group)[] keys = Place(5, (4_000, 0, 100), (100, 200, 50), (1_000, Slot.Count - 1, 1));
        HashSet<string> drawn = [];
        for (int run = 0; run < 300; run++)
        {
            List<SampledKey> sample = Sample(keys, 1_000, seed: run);
            string[] names = [.. sample.Select(static key => Convert.ToHexString(key.Key))];
            Assert.Equal(names.Length, names.Distinct().Count());
            Assert.InRange(names.Length, 500, 1_500);
            Assert.InRange(sample.Sum(static key => key.Weight), 4_000, 6_200);
            drawn.UnionWith(names);
        }

        Assert.Equal(keys.Length, drawn.Count);
    }

    private static (long Cursor, byte Group)[] Place(int seed, params (int Keys, int FirstSlot, int Slots)[] groups)
    {
        var random = new Random(seed);
        (long, byte)[] keys =
        [
            .. groups.SelectMany((group, number) => Enumerable.Range(0, group.Keys).Select(_ => (
                ((long)group.FirstSlot << ScanCursor.HashBits) + random.NextInt64((long)group.Slots << ScanCursor.HashBits),
                (byte)number))),
        ];
        Array.Sort(keys);
        return keys;
    }

    private static List<SampledKey> Sample((long Cursor, byte Group)[] keys, long size, int seed = 0)
    {
        var sampler = new KeySampler(new SlotInKey(), keys.Length, size, new Random(seed));
        List<SampledKey> sample = [];
        var page = new ArrayBufferWriter<byte>();
        long[] cursors = [.. keys.Select(static key => key.Cursor)];
        byte[] key = new byte[7];
        var layout = new SlotLayout(1);
        while (!sampler.IsDone)
        {
            Request scan = sampler.NextRequest(layout);
            Assert.InRange((int)scan.Revision.Value, 1, KeySampler.MaxPageKeys);
            int at = Array.BinarySearch(cursors, scan.Argument);
            at = at < 0 ? ~at : at;
            page.ResetWrittenCount();
            for (int end = Math.Min(keys.Length, at + (int)scan.Revision.Value); at < end; at++)
            {
                BinaryPrimitives.WriteUInt16BigEndian(key, (ushort)(keys[at].Cursor >> ScanCursor.HashBits));
                key[2] = keys[at].Group;
                BinaryPrimitives.WriteInt32BigEndian(key.AsSpan(3), at);
                new PageItem { Key = key }.Write(page);
            }

            int before = sample.Count;
            sampler.Take(new Reply { Payload = page.WrittenSpan, Number = at < keys.Length ? keys[at].Cursor : 0 }, sample);
            Assert.InRange(sample.Count - before, 0, 2 * KeySampler.MaxPageKeys);
        }

        return sample;
    }

    private sealed class SlotInKey : IRouteMap
    {
        public NodeId Self => default;

        public int SlotOf(ReadOnlySpan<byte> key) => BinaryPrimitives.ReadUInt16BigEndian(key);

        public PartitionId PartitionOf(int slot) => default;

        public NodeId? LeaderOf(PartitionId partition) => Self;

        public bool HasLedLately(PartitionId partition) => true;

        public bool HasReplica(PartitionId partition) => true;
    }
}
