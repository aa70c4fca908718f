using System.Buffers;
using System.Text;
using Holdfast.Api;
using Holdfast.Keyspace.Tests.Collections;
using Holdfast.Keyspace.Tests.Spaces;
using Holdfast.Keyspace.Tests.Support;
using Holdfast.Primitives;
using Outcome = Holdfast.Keyspace.Tests.Support.Outcome;

namespace Holdfast.Keyspace.Tests.HandOvers;

public sealed class HandOverModelTests
{
    private const int Seeds = 5;

    [Fact]
    public void Partitions_that_exchange_slots_behave_like_one_that_never_moves() => RunSeeds(PlantedBugs.None);

    [Fact]
    public void A_revision_that_is_not_raised_is_found() =>
        Assert.NotNull(Xunit.Record.Exception(() => RunSeeds(new() { KeepsRevisionOnTake = true })));

    [Fact]
    public void A_snapshot_that_takes_returned_slots_for_old_ones_is_found() =>
        Assert.NotNull(Xunit.Record.Exception(() => RunSeeds(new() { SnapshotsReturnedSlots = true })));

    private static void RunSeeds(PlantedBugs bugs)
    {
        for (ulong seed = 1; seed <= Seeds; seed++)
        {
            using var run = new Run(seed, bugs);
            for (int step = 0; step < 500; step++)
            {
                run.Step();
            }

            run.CheckKeys();
        }
    }

    private sealed class Run : IDisposable
    {
        private const string Types = "shlzex";

        // Around the border of the two partitions, and at both ends.
        private static readonly ushort[] Slots = [0, 1, 8_189, 8_190, 8_191, 8_192, 8_193, 8_195, 16_383];

        private readonly SeededRandom _random;
        private readonly PartitionPair _pair;
        private readonly KeyspaceState _whole;
        private readonly Dictionary<string, ulong> _revisions = [];
        private readonly List<(int Partition, byte[] Command)> _steps = [];
        private readonly List<byte[]> _tokenWrites = [];
        private readonly (SnapshotWalk Walk, ArrayBufferWriter<byte> Output, ulong Checksum)?[] _snapshots = [null, null];
        private ulong _nowMs = 1_000_000;
        private int _lastEntry;

        public Run(ulong seed, PlantedBugs bugs)
        {
            (_random, _pair) = (new SeededRandom(seed), new PartitionPair(bugs: bugs));
            _whole = new KeyspaceState(_pair.Arena, Collect.Options);
            Outcome.Apply(_whole, Command.Level(FeatureLevels.Newest));
        }

        public void Dispose()
        {
            _whole.Dispose();
            _pair.Dispose();
        }

        public void Step()
        {
            _nowMs += (ulong)_random.Next(3);
            switch (_random.Next(100))
            {
                case < 5:
                    Move();
                    break;
                case < 7 when _steps.Count > 0:
                    RepeatStep();
                    break;
                case < 9:
                    Advance(_random.Chance(0.05) ? Command.Flush() : Command.Advance(_nowMs, 1_000));
                    break;
                case < 20:
                    StepSnapshot(_random.Next(2));
                    break;
                case < 24 when _tokenWrites.Count > 0:
                    Assert.True(CommandCodec.TryDecode(_tokenWrites[_random.Next(_tokenWrites.Count)], out Command retry, out _));
                    Assert.False(Write(retry, isRetry: true));
                    break;
                default:
                    WriteRandom();
                    break;
            }
        }

        public void CheckKeys()
        {
            Advance(Command.Advance(_nowMs, uint.MaxValue));
            Assert.All(Slots, slot => Assert.Equal(0, _pair[1 - _pair.OwnerOf(new Slot(slot))].Table.CountInSlot(new Slot(slot))));
            for (int number = 0; number < Slots.Length * Types.Length; number++)
            {
                (Slot slot, byte[] key) = KeyOf(number);
                Assert.Equal(Describe(_whole, slot, key), Describe(_pair[_pair.OwnerOf(slot)], slot, key));
            }

            for (int partition = 0; partition < 2; partition++)
            {
                Assert.Equal(_pair[partition].RecomputeChecksum(), _pair[partition].Checksum);
                Assert.Equal(_pair.Layout.VersionOf(new((uint)partition)), _pair[partition].SlotVersion);
                SlotSet owned = _pair[partition].Slots ?? new SlotLayout(2).SlotsOf(new((uint)partition));
                Assert.Equal(_pair.Layout.SlotsOf(new((uint)partition)).Ranges, owned.Ranges);
            }
        }

        private static (Slot Slot, byte[] Key) KeyOf(int number) =>
            (new Slot(Slots[number % Slots.Length]), Encoding.ASCII.GetBytes($"{Types[number / Slots.Length]}{number}"));

        private static string Describe(KeyspaceState state, Slot slot, byte[] key)
        {
            var log = new ArrayBufferWriter<byte>();
            return !state.TryGet(slot, key, out ValueView value) ? "absent"
                : value.Type == KeyType.String ? $"{value.DeadlineMs} {Convert.ToHexString(value.Value)}"
                : $"{value.DeadlineMs} {value.Describe(0, 1 << 30, log)} {Convert.ToHexString(log.WrittenSpan)}";
        }

        private void Advance(Command command)
        {
            command.StampMs = _nowMs;
            _pair.ApplyToBoth(command);
            Outcome.Apply(_whole, command);
        }

        private void Move()
        {
            ushort first = Slots[_random.Next(Slots.Length)];
            SlotRange run = _pair.Layout.Runs.First(run => run.Slots.Last.Value >= first).Slots;
            SlotRange slots = SlotRange.Of(first, Math.Min(run.Last.Value - first + 1, _random.Next(1, 6)));
            string[] before = RevisionsOfKeys();
            long maxBytes = _random.Chance(0.2) ? _random.Next(2) * 5_000 : 1 << 20;
            _pair.Move(slots, goalBytes: _random.Next(60_000), maxBytes, (partition, step) =>
            {
                _steps.Add((partition, step));
                StepSnapshot(partition);
                if (_snapshots[partition] is null)
                {
                    _pair.Reload(partition);
                }
            });
            Assert.Equal(before, RevisionsOfKeys());
            CheckKeys();
        }

        private string[] RevisionsOfKeys() =>
        [
            .. from pair in Enumerable.Range(0, Slots.Length * Types.Length).Select(KeyOf)
            let record = _pair[_pair.OwnerOf(pair.Slot)].Table.Find(pair.Slot, pair.Key)
            select record.IsNone ? "absent" : $"{record.Revision}",
        ];

        private void RepeatStep()
        {
            (int partition, byte[] stored) = _steps[_random.Next(_steps.Count)];
            (ulong, Revision) before = (_pair[partition].Checksum, _pair[partition].Revision);
            Assert.True(CommandCodec.TryDecode(stored, out Command step, out _));
            _pair.Apply(partition, step);
            Assert.Equal(before, (_pair[partition].Checksum, _pair[partition].Revision));
        }

        private void StepSnapshot(int partition)
        {
            KeyspaceState state = _pair[partition];
            var (walk, output, checksum) = _snapshots[partition] ??= (state.BeginSnapshot(), new ArrayBufferWriter<byte>(), state.Checksum);
            if (walk.Step(1 + _random.Next((int)state.SnapshotBytes / 6), output))
            {
                using KeyspaceState loaded = Collect.Load(_pair.Arena, output.WrittenSpan);
                Assert.Equal(checksum, loaded.RecomputeChecksum());
                _snapshots[partition] = null;
            }
        }

        private void WriteRandom()
        {
            (Slot slot, byte[] key) = KeyOf(_random.Next(Slots.Length * Types.Length));
            byte[] Text(int below) => Encoding.ASCII.GetBytes($"{_random.Next(below)}");
            byte[][] Many(int width) => [.. Enumerable.Range(0, width * _random.Next(1, 90)).Select(_ => Text(1_000))];
            Command Call(Function function, params byte[][] arguments) =>
                Command.Call(CollectionWorld.Call(function, keys: 1, [key, .. arguments]).Value, BitConverter.GetBytes(slot.Value));
            Command write = (_random.Next(20), (char)key[0]) switch
            {
                (0, _) => Command.Delete(slot, key),
                (1, _) => Command.Expire(slot, key, Lifetime.After((ulong)_random.Next(1, 200))),
                (2, _) => SpaceWrite(Text(50)),
                ( < 10, 's') => Command.Append(slot, key, Text(1_000)),
                (_, 's') => Command.Put(slot, key, new byte[_random.Next(5_000)], flags: CommandFlags.ReturnOldValue),
                ( < 10, 'h') => Call(Function.HSetEx, [.. "PX"u8], Text(300), [.. "FIELDS"u8], [.. "1"u8], Text(1_000), Text(9)),
                (_, 'h') => Call(Function.HSet, Many(2)),
                (_, 'l') => Call(Function.RPush, Many(1)),
                (_, 'z') => Call(Function.ZAdd, Many(2)),
                (_, 'e') => Call(Function.SAdd, Many(1)),
                _ => Call(Function.XAdd, [Encoding.ASCII.GetBytes($"{++_lastEntry}"), .. Many(2)]),
            };
            write.StampMs = _nowMs;
            if (_random.Chance(0.2))
            {
                // Some tokens lack their slot, like those of older levels.
                Slot tokenSlot = _random.Chance(0.8) ? write.Slot : default;
                write.Origin = CommandOrigin.OfToken(BitConverter.GetBytes(_tokenWrites.Count), fingerprint: 7, tokenSlot);
                _tokenWrites.Add(Outcome.Encode(write));
            }

            Write(write, isRetry: false);
        }

        private static Command SpaceWrite(byte[] key) => Command.Call(
            SpaceKeyspace.Txn(new SpacePut(key, new byte[100])).ToRequest().Value.ToArray(), BitConverter.GetBytes((ushort)8_191));

        // Returns whether the partition has changed.
        private bool Write(in Command write, bool isRetry)
        {
            KeyspaceState owner = _pair[_pair.OwnerOf(write.Slot)];
            Revision before = owner.Revision;
            Outcome outcome = _pair.Apply(write);
            Assert.Equal(Outcome.Apply(_whole, write).Outcome with { Revision = 0 }, outcome with { Revision = 0 });
            if (outcome.Changed && !isRetry)
            {
                string key = Convert.ToHexString(write.Key);
                Assert.True(outcome.Revision > _revisions.GetValueOrDefault(key), "the revisions of a key only rise");
                _revisions[key] = outcome.Revision;
            }

            return owner.Revision != before;
        }
    }
}
