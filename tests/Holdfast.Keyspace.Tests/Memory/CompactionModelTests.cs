using System.Buffers;
using Holdfast.Api;
using Holdfast.Keyspace.Tests.Collections;
using Holdfast.Keyspace.Tests.LongCalls;
using Holdfast.Keyspace.Tests.Support;
using Holdfast.Primitives;
using Outcome = Holdfast.Keyspace.Tests.Support.Outcome;

namespace Holdfast.Keyspace.Tests.Memory;

/// <summary>Moves all pieces of a keyspace between random commands, and compares it with a model or one that never compacts.</summary>
public sealed class CompactionModelTests
{
    [Theory]
    [InlineData(1, 300, 1)]
    [InlineData(2, 6000, 16384)]
    [LongRunData(3, 20_000, 64)]
    public void Strings_and_their_snapshots_and_cuts_stay_the_same(ulong seed, int keys, int slots)
    {
        using var world = new World(seed, keys, slots, Collect.Moving) { ClearShare = 0 };
        using var readers = new Readers(world.Keyspace, world.Arena, seed);
        for (int i = 1; i <= Math.Max(2000, keys); i++)
        {
            world.Step();
            readers.Step();
            if (i % 1000 == 0)
            {
                world.Check();
            }
        }

        readers.AssertAllRan();
    }

    [Theory]
    [InlineData(1, 60, 100)]
    [InlineData(2, 1000, 3000)]
    [LongRunData(3, 8000, 300)]
    public void Collections_and_their_snapshots_and_cuts_stay_the_same(ulong seed, int elements, int longest)
    {
        using var world = new CollectionWorld(seed, elements, longest, Collect.Moving);
        using var readers = new Readers(world.Keyspace, world.Arena, seed);
        for (int i = 1; i <= 1500; i++)
        {
            world.Step();
            readers.Step();
            if (i % 250 == 0)
            {
                world.Check();
            }
        }

        readers.AssertAllRan();
    }

    [Theory]
    [InlineData(1, 120)]
    [LongRunData(2, 1000)]
    public void Long_calls_have_their_usual_effect(ulong seed, int commands)
    {
        using var arena = new KeyspaceArena();
        using var moving = new KeyspaceState(arena, Collect.Moving with { SliceSteps = 8000 });
        using var plain = new KeyspaceState(arena, Collect.Options);
        using var readers = new Readers(moving, arena, seed);
        var script = new BulkScript(seed, keysOfType: 4);
        int slices = 0;
        for (int i = 0; i < commands; i++)
        {
            byte[] command = i == 0 ? BulkScript.Stored(Command.Level(FeatureLevels.Newest))
                : i % 3 == 0 ? script.NextMixedBatch()
                : script.Next();
            for (bool isRunning = moving.Lookahead.Begin(command); isRunning; isRunning = !moving.Lookahead.Step())
            {
                readers.Step();
                slices++;
            }

            Assert.Equal(Outcome.Apply(plain, command), Outcome.Apply(moving, command));
            readers.Step();
        }

        Assert.InRange(slices, commands, int.MaxValue);
        Assert.Equal(plain.Checksum, moving.RecomputeChecksum());
        readers.AssertAllRan();
    }

    /// <summary>Takes random steps of compactions, snapshots, cuts and scrubs, and checks what the snapshots and cuts show.</summary>
    private sealed class Readers(KeyspaceState keyspace, KeyspaceArena arena, ulong seed) : IDisposable
    {
        private readonly SeededRandom _random = new(seed);
        private readonly ArrayBufferWriter<byte> _snapshot = new();
        private SnapshotWalk? _walk;
        private ulong _checksum;
        private string[]? _cut;
        private int _snapshots;
        private int _cuts;
        private int _passes;

        private TransactionId CutId => new(1, (ulong)_cuts + 1);

        public void Step()
        {
            _passes += keyspace.CompactFor(_random.Next(1, _random.Chance(0.1) ? 400_000 : 8000)) ? 0 : 1;
            keyspace.Reclaim(_random.Next(5000));
            keyspace.Scrub(_random.Next(5000));
            StepSnapshot();
            if (_random.Chance(0.01))
            {
                BeginOrEndCut();
            }
        }

        public void AssertAllRan() => Assert.All([_passes, _snapshots, _cuts], static count => Assert.InRange(count, 1, int.MaxValue));

        public void Dispose() => _walk?.Dispose();

        private static string[] Show(IEnumerable<Pair> pairs) =>
            [.. pairs.Select(static pair => $"{Convert.ToHexString(pair.Key)} {pair.Revision} {Convert.ToHexString(pair.Value)}")];

        private void StepSnapshot()
        {
            if (_walk is null && _random.Chance(0.01))
            {
                (_walk, _checksum) = (keyspace.BeginSnapshot(), keyspace.Checksum);
                _snapshot.ResetWrittenCount();
            }

            if (_walk?.Step(_random.Next(1, 1 + (int)(keyspace.SnapshotBytes / 40)), _snapshot) == true)
            {
                using KeyspaceState restored = Collect.Load(arena, _snapshot.WrittenSpan);
                Assert.Equal(_checksum, restored.RecomputeChecksum());
                (_walk, _snapshots) = (null, _snapshots + 1);
            }
        }

        private void BeginOrEndCut()
        {
            if (_cut is null)
            {
                keyspace.Cuts.Begin(CutId);
                _cut = Show(keyspace.ListAll());
                return;
            }

            var collector = new Collector();
            Assert.Null(keyspace.Cuts.List(CutId, new ListQuery(), ref collector, out _));
            Assert.Equal(_cut, Show(collector.Pairs));
            keyspace.Cuts.End(CutId);
            (_cut, _cuts) = (null, _cuts + 1);
        }
    }
}
