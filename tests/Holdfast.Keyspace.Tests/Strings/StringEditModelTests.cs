using System.Buffers;
using Holdfast.Api;
using Holdfast.Keyspace.Tests.Support;
using Holdfast.Primitives;
using static Holdfast.Keyspace.Tests.Strings.StringCalls;

namespace Holdfast.Keyspace.Tests.Strings;

/// <summary>Random writes to parts of strings, compared with a model that copies every value.</summary>
public sealed class StringEditModelTests
{
    [Theory]
    [InlineData(OldLevels.StringDeltas, 0)]
    [InlineData(OldLevels.StringDeltas, 12_000)]
    [InlineData(OldLevels.StringDeltas, 200_000)]
    [InlineData(OldLevels.StringDeltas - 1, 200_000)]
    [Trait("Tier", "Extended")]
    public void Values_snapshots_cuts_and_watches_match_the_model_through_edits_and_failed_batches(uint level, long historyBytes)
    {
        for (ulong seed = 1; seed <= 10; seed++)
        {
            using var run = new Run(seed, level, Collect.Options with { MaxHistoryBytes = historyBytes, MaxValueBytes = 12_000 });
            for (int step = 0; step < 1200; step++)
            {
                run.Write();
                run.StepSnapshot();
                run.StepCut();
                run.Watch();
            }

            Assert.True(run.Snapshots > 3 && run.Cuts > 3, $"seed {seed} checked {run.Snapshots} snapshots and {run.Cuts} cuts");
        }
    }

    private sealed class Run : IDisposable
    {
        private static readonly TransactionId CutId = new(1, 2);

        private readonly KeyspaceArena _arena = new();
        private readonly ArrayBufferWriter<byte> _snapshot = new();
        private readonly SeededRandom _random;
        private readonly KeyspaceOptions _options;
        private KeyspaceState _keyspace;
        private Model _model = new();
        private SnapshotWalk? _walk;
        private Model? _atSnapshot;
        private Model? _atCut;
        private ulong _watched;

        public Run(ulong seed, uint level, KeyspaceOptions options)
        {
            (_random, _options) = (new SeededRandom(seed), options);
            _keyspace = new KeyspaceState(_arena, options);
            _keyspace.Apply(Command.Level(level));
        }

        public int Snapshots { get; private set; }

        public int Cuts { get; private set; }

        public void Dispose()
        {
            _keyspace.Dispose();
            Assert.Equal(0, _keyspace.MemoryBytes);
            _arena.Dispose();
        }

        public void Write()
        {
            if (_random.Chance(0.002))
            {
                _keyspace.Apply(Command.Flush());
                _model.Flush();
            }
            else if (_random.Chance(0.7))
            {
                Assert.Equal(ApplyStatus.Applied, _keyspace.Apply(NextWrite(_model, isInBatch: false)));
            }
            else
            {
                WriteBatch(fails: _random.Chance(0.5));
            }

            Assert.Equal(_model.Revision, _keyspace.Revision.Value);
            Assert.Equal(_keyspace.RecomputeChecksum(), _keyspace.Checksum);
            AssertPairs(_model, _keyspace.ListAll());
            _keyspace.Reclaim(1000);
        }

        public void StepSnapshot()
        {
            if (_walk is null && _random.Chance(0.03))
            {
                (_walk, _atSnapshot) = (_keyspace.BeginSnapshot(), _model.Clone());
                _snapshot.ResetWrittenCount();
            }
            else if (_walk is not null && _random.Chance(0.005))
            {
                _walk.Dispose();
                _walk = null;
            }
            else if (_walk is not null && _walk.Step(_random.Chance(0.5) ? _random.Next(1, 30) : _random.Next(1, 15_000), _snapshot))
            {
                _walk = null;
                Snapshots++;
                using KeyspaceState restored = Load(_snapshot.WrittenSpan);
                AssertPairs(_atSnapshot!, restored.ListAll());
                AssertChanges(restored, _atSnapshot!, restored.HistoryFloor.Value);
                if (_atCut is null && _random.Chance(0.3))
                {
                    // Goes on as a node does after a restart.
                    byte[] now = _keyspace.SnapshotAll();
                    _keyspace.Dispose();
                    _keyspace = Load(now);
                }
            }
        }

        public void StepCut()
        {
            if (_atCut is null && _random.Chance(0.03))
            {
                _keyspace.Cuts.Begin(CutId);
                _atCut = _model.Clone();
            }
            else if (_atCut is not null && _random.Chance(0.1))
            {
                var read = new Collector();
                Assert.Null(_keyspace.Cuts.List(CutId, new ListQuery(), ref read, out _));
                AssertPairs(_atCut, read.Pairs);
                _keyspace.Cuts.End(CutId);
                _atCut = null;
                Cuts++;
            }
        }

        public void Watch()
        {
            if (_random.Chance(0.05))
            {
                ulong after = Math.Max(_watched, _keyspace.HistoryFloor.Value);
                AssertChanges(_keyspace, _model, after);
                AssertLastOnly(after, until: after + (ulong)_random.Next((int)(_model.Revision - after) + 1));
                _watched = _model.Revision;
            }
        }

        private static void AssertPairs(Model model, List<Pair> pairs) => Assert.Equal(
            model.Live.Select(pair => new Told(ChangeKind.Put, pair.Value.Revision, pair.Value.Deadline, pair.Key, pair.Value.Value)),
            pairs.Select(pair => new Told(ChangeKind.Put, pair.Revision, pair.Deadline, pair.Key, pair.Value)));

        private static void AssertChanges(KeyspaceState keyspace, Model model, ulong after) => Assert.Equal(
            model.Changes.Where(change => change.Revision > after),
            keyspace.ChangesAfter(after, maxBytes: 20_000).Select(change => change with { Transaction = default }));

        // What a backup reads: up to its stop the last change of each key, and all changes after that.
        private void AssertLastOnly(ulong after, ulong until)
        {
            var read = new ChangeCollector();
            _keyspace.ReadChanges(new ChangeQuery { After = new Revision(after), LastOnlyUntil = new Revision(until) }, ref read);
            Assert.Equal(Needed(_model.Changes.Where(change => change.Revision > after)), Needed(read.Changes));

            IEnumerable<Told> Needed(IEnumerable<Told> changes) => changes.Where(change => change.Revision <= until)
                .GroupBy(change => change.Key, ByteOrder.Instance).Select(ofKey => ofKey.Last())
                .Concat(changes.Where(change => change.Revision > until))
                .OrderBy(change => change.Revision).Select(change => change with { Transaction = default });
        }

        private KeyspaceState Load(ReadOnlySpan<byte> snapshot)
        {
            using var loader = new KeyspaceLoader(_arena, _options);
            while (!snapshot.IsEmpty)
            {
                int length = Math.Min(snapshot.Length, _random.Next(1, 300));
                loader.Feed(snapshot[..length]);
                snapshot = snapshot[length..];
            }

            return loader.Complete();
        }

        private void WriteBatch(bool fails)
        {
            Model model = fails ? _model.Clone() : _model;
            var batch = new StoredBatch(BatchMode.Atomic);
            for (int count = _random.Next(1, 10); count > 0; count--)
            {
                batch.Add(NextWrite(model, isInBatch: true));
            }

            if (fails)
            {
                batch.Add(Failing());
            }

            Assert.Equal(fails ? ApplyStatus.InvalidArgument : ApplyStatus.Applied, _keyspace.Apply(batch.ToCommand()));
        }

        // A write that succeeds, and is already applied to the model.
        private Command NextWrite(Model model, bool isInBatch)
        {
            byte[] key = [(byte)('a' + _random.Next(3))];
            byte[]? old = model.Find(key)?.Value;
            int length = old?.Length ?? 0;
            int choice = _random.Next(isInBatch ? 40 : 100);
            if (old is null ? choice % 4 != 0 : length > 8000 || choice == 0)
            {
                byte[] value = Bytes(_random.Next(1500, 5000));
                model.Put(StringCalls.Slot, key, value, Lifetime.None);
                return Command.Put(StringCalls.Slot, key, value);
            }

            switch (choice)
            {
                case 1:
                    model.Delete(key);
                    return Command.Delete(StringCalls.Slot, key);
                case 2 when isInBatch:
                    ulong deadline = model.Find(key)!.Deadline;
                    byte[] other = [(byte)('a' + ((key[0] - 'a' + 1) % 3))];
                    model.Put(StringCalls.Slot, other, old!, deadline == 0 ? Lifetime.None : Lifetime.At(deadline));
                    model.Delete(key);
                    return Command.Rename(StringCalls.Slot, key, StringCalls.Slot, other);
                case 3 or 5 or 6:
                    Lifetime lifetime = Lifetime.At((ulong)_random.Next(1, 1000));
                    model.Expire(key, lifetime, default);
                    return Command.Expire(StringCalls.Slot, key, lifetime);
                case >= 7 and < 12:
                    byte[] addition = Bytes(_random.Next(200));
                    model.Append(StringCalls.Slot, key, addition);
                    return Command.Append(StringCalls.Slot, key, addition);
                default:
                    return NextEdit(model, key, old ?? []);
            }
        }

        private Command NextEdit(Model model, byte[] key, byte[] old)
        {
            // Often in the same bytes, across the border of two hashed pieces, or at the end.
            int at = _random.Next(10) switch
            {
                < 3 => _random.Next(250, 260),
                < 5 => Math.Max(0, old.Length + _random.Next(-10, 10)),
                5 when _random.Chance(0.2) => old.Length + _random.Next(1500),
                _ => _random.Next(old.Length + 1),
            };
            List<byte> value = [.. old];
            int kind = _random.Next(3);
            object[] arguments = kind switch { 0 => SetRange(value, at), 1 => SetBit(value, at), _ => BitField(value, at) };
            if (kind == 0 || !value.SequenceEqual(old))
            {
                model.Put(StringCalls.Slot, key, [.. value], Lifetime.Keep);
            }

            return Call(kind switch { 0 => Function.SetRange, 1 => Function.SetBit, _ => Function.BitField }, key, arguments);
        }

        private object[] SetRange(List<byte> value, int at)
        {
            byte[] part = Bytes(_random.Next(1, _random.Chance(0.1) ? 1500 : 20));
            for (int i = 0; i < part.Length; i++)
            {
                Pad(value, at + i);
                value[at + i] = part[i];
            }

            return [at, part];
        }

        private object[] SetBit(List<byte> value, int at)
        {
            (int offset, int bit) = ((at * 8) + _random.Next(8), _random.Next(2));
            WriteBits(value, offset, bits: 1, bit);
            return [offset, bit];
        }

        // The second field starts after the first, and may overlap it but for one bit that is flipped. So the value always changes.
        private object[] BitField(List<byte> value, int at)
        {
            int first = (at * 8) + _random.Next(8);
            Pad(value, at);
            int flipped = (~value[at] >> (7 - (first & 7))) & 1;
            int number = (flipped << 19) | _random.Next(1 << 19);
            (int second, int other) = (first + _random.Next(1, _random.Chance(0.5) ? 30 : 4000), _random.Next(1 << 13));
            WriteBits(value, first, bits: 20, number);
            WriteBits(value, second, bits: 13, other);
            return ["SET", "u20", first, number, "GET", "u8", 0, "SET", "u13", second, other];
        }

        private static void WriteBits(List<byte> value, int offset, int bits, int number)
        {
            for (int i = 0; i < bits; i++)
            {
                (int at, int mask) = ((offset + i) / 8, 0x80 >> ((offset + i) % 8));
                Pad(value, at);
                value[at] = (byte)(((number >> (bits - 1 - i)) & 1) == 1 ? value[at] | mask : value[at] & ~mask);
            }
        }

        private static void Pad(List<byte> value, int last) => value.AddRange(new byte[Math.Max(0, last + 1 - value.Count)]);

        private byte[] Bytes(int length) => [.. Enumerable.Range(0, length).Select(_ => (byte)_random.Next(256))];
    }
}
