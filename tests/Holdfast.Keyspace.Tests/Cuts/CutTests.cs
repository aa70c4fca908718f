using Holdfast.Api;
using Holdfast.Keyspace.Tests.Support;
using Holdfast.Primitives;

namespace Holdfast.Keyspace.Tests.Cuts;

public class CutTests
{
    private static readonly TransactionId Id = new(1, 2);

    [Fact]
    public void A_cut_shows_what_was_there_whatever_changes_while_it_is_read()
    {
        for (ulong seed = 1; seed <= 40; seed++)
        {
            using var world = new World(seed, keys: 300, slots: 3) { FlushShare = (int)(seed % 2) };
            Run(world, 600);
            List<Pair> expected = world.Keyspace.ListAll();
            world.Keyspace.Cuts.Begin(Id);
            Assert.Equal(expected.Count, world.Keyspace.Cuts.Count(Id, out _));
            SnapshotWalk? walk = seed % 3 == 0 ? world.Keyspace.BeginSnapshot() : null;

            var read = new Collector();
            byte[] start = [];
            ListResult page = new(0, 0, More: true);
            while (page.More)
            {
                Run(world, world.Random.Next(60));
                var query = new ListQuery { Start = start, StartExclusive = page.NextKey.IsEmpty, Limit = world.Random.Next(1, 30), MaxSkipped = 5 };
                Assert.Null(world.Keyspace.Cuts.List(Id, query, ref read, out page));
                start = page.NextKey.IsEmpty && read.Pairs.Count > 0 ? read.Pairs[^1].Key : page.NextKey.ToArray();
            }

            Assert.Equal(expected.Select(Show), read.Pairs.Select(Show));
            walk?.Dispose();
            world.Keyspace.Cuts.End(Id);
            world.Check();
        }
    }

    [Fact]
    public void Cuts_can_be_scanned_and_their_keys_read_again_though_all_keys_are_deleted()
    {
        for (ulong seed = 1; seed <= 40; seed++)
        {
            using var world = new World(seed, keys: 300, slots: 3) { FlushShare = 1 };
            var cuts = new Dictionary<TransactionId, string[]>();
            SnapshotWalk? walk = null;
            for (ulong round = 1; round <= 8; round++)
            {
                Run(world, world.Random.Next(200));
                var id = new TransactionId(seed, round);
                cuts.Add(id, [.. world.Keyspace.ListAll().Select(pair => Convert.ToHexString(pair.Key))]);
                world.Keyspace.Cuts.Begin(id);
                walk ??= round == seed % 8 ? world.Keyspace.BeginSnapshot() : null;
                Run(world, world.Random.Next(50));
                foreach ((TransactionId cut, string[] expected) in cuts.ToArray())
                {
                    Assert.Equal(expected.Length, world.Keyspace.Cuts.Count(cut, out _));
                    Assert.Equal(expected, List(world, cut));
                    Assert.Equal(expected, Scan(world, cut));
                    if (world.Random.Next(3) == 0)
                    {
                        world.Keyspace.Cuts.End(cut);
                        cuts.Remove(cut);
                    }
                }
            }

            walk?.Dispose();
            world.Check();
        }
    }

    [Fact]
    public void A_cut_is_lost_when_too_much_changes()
    {
        using var world = new World(seed: 1, keys: 1, slots: 1);
        world.Keyspace.Put(new Slot(0), "long"u8, new byte[50_000]);
        world.Keyspace.Cuts.MaxBytes = 40_000;
        world.Keyspace.Cuts.Begin(Id);
        world.Keyspace.Put(new Slot(0), "other"u8, "1"u8);
        Assert.Null(Lost(world, Id));
        world.Keyspace.Put(new Slot(0), "long"u8, "2"u8);
        Assert.Equal(CutLoss.TooMuchChanged, Lost(world, Id));
        Assert.Equal(1, world.Keyspace.Cuts.Count(Id, out _));

        // What was flushed may stay until others need so much.
        var second = new TransactionId(3, 4);
        world.Keyspace.Put(new Slot(0), "long"u8, new byte[50_000]);
        world.Keyspace.Cuts.Begin(second);
        ApplyResult result = default;
        world.Keyspace.Apply(Command.Flush(), ref result);
        world.Keyspace.Put(new Slot(0), "long"u8, new byte[30_000]);
        world.Keyspace.Reclaim(1);
        Assert.Null(Lost(world, second));
        world.Keyspace.Put(new Slot(0), "other"u8, new byte[30_000]);
        world.Keyspace.Reclaim(1);
        Assert.Equal(CutLoss.TooMuchChanged, Lost(world, second));
        world.Keyspace.Cuts.End(second);
        Assert.Equal(CutLoss.Unknown, Lost(world, second));
    }

    private static CutLoss? Lost(World world, TransactionId id)
    {
        var collector = new Collector();
        return world.Keyspace.Cuts.List(id, new ListQuery { Limit = 1 }, ref collector, out _);
    }

    private static List<string> List(World world, TransactionId id)
    {
        var keys = new Collector();
        Assert.Null(world.Keyspace.Cuts.List(id, new ListQuery { Limit = int.MaxValue, KeysOnly = true, MaxSkipped = int.MaxValue }, ref keys, out _));
        return [.. keys.Pairs.Select(pair => Convert.ToHexString(pair.Key))];
    }

    private static IEnumerable<string> Scan(World world, TransactionId id)
    {
        var keys = new Collector();
        ScanCursor at = default;
        do
        {
            Assert.Null(world.Keyspace.Cuts.Scan(id, at, ScanCursor.End, world.Random.Next(1, 40), ref keys, out at));
        }
        while (at != ScanCursor.Zero);

        return keys.Pairs.Select(pair => Convert.ToHexString(pair.Key)).Order(StringComparer.Ordinal);
    }

    private static void Run(World world, int steps)
    {
        for (int i = 0; i < steps; i++)
        {
            world.Step();
        }
    }

    private static string Show(Pair pair) => $"{Convert.ToHexString(pair.Key)} @{pair.Revision} !{pair.Deadline} {Convert.ToHexString(pair.Value)}";
}
