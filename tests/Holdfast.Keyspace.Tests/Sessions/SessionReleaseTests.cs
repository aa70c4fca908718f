using System.Buffers;
using Holdfast.Keyspace.Tests.Support;
using Holdfast.Primitives;

namespace Holdfast.Keyspace.Tests.Sessions;

public sealed class SessionReleaseTests : IDisposable
{
    private const ulong Id = 0x0A0B;
    private static readonly Slot Slot = new(5);
    private readonly KeyspaceArena _arena = new();
    private KeyspaceState _keyspace;
    private ulong _now = 1_700_000_000_000;

    public SessionReleaseTests()
    {
        _keyspace = new KeyspaceState(_arena, Collect.NoHistory);
        Outcome.Apply(_keyspace, Command.Level(OldLevels.Pieces));
        Outcome.Apply(_keyspace, Command.Put(Slot, "large"u8, new byte[1_000]));
        Outcome.Apply(_keyspace, Write(1));
    }

    public void Dispose()
    {
        Assert.Equal(_keyspace.RecomputeChecksum(), _keyspace.Checksum);
        _keyspace.Dispose();
        _arena.Dispose();
    }

    [Fact]
    public void The_stored_form_is_frozen() => Assert.Equal(
        "011E0000 0B0A000000000000 4600000000000000 4000000000000000 0500000000000000".Replace(" ", ""),
        Convert.ToHexString(Release(end: 70, 64, 66)));

    [Theory]
    [InlineData(0, 70, 0, 1, 64, 1)]
    [InlineData(1, 70, 0, 0, 64, 1)]
    [InlineData(1, 70, 1, 1, 64, 1)]
    [InlineData(1, 70, 64, 1, 64, 2)]
    [InlineData(1, 70, 0, 1, 64, 64)]
    public void A_malformed_release_is_invalid(ulong session, ulong end, ulong first, ulong open, ulong nextFirst, ulong nextOpen) =>
        Assert.False(SessionRelease.IsValid(SessionRelease.Encode(session, end, [(first, open), (nextFirst, nextOpen)])));

    [Fact]
    public void Results_of_twice_the_tables_size_pass_an_open_number()
    {
        for (ulong sequence = 3; sequence < 260_000; sequence++)
        {
            Assert.Equal(ApplyStatus.Applied, StatusOf(sequence));
            if (sequence % 1_000 == 0)
            {
                Outcome.Apply(_keyspace, Release(sequence + 1, 2));
                Assert.InRange(_keyspace.Sessions.Bytes, 0, 1_000);
            }
        }

        Assert.Equal((ApplyStatus.SequenceClosed, ApplyStatus.Applied), (StatusOf(3), StatusOf(2)));
    }

    [Fact]
    public void A_release_of_an_expired_session_does_not_affect_the_next_one_with_its_ID()
    {
        StatusOf(2);
        Outcome.Apply(_keyspace, Release(end: 10, 2));
        _now += 2 * SessionTable.LifeMs;
        Assert.Equal((ApplyStatus.Applied, ApplyStatus.Applied), (StatusOf(1), StatusOf(200)));
        Assert.Equal(ApplyStatus.Applied, StatusOf(3));

        Outcome.Apply(_keyspace, Command.Advance(2 * _now, 100));
        Outcome.Apply(_keyspace, Release(end: 10, 2));
        Assert.Equal(0, _keyspace.Sessions.Bytes);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Each_write_takes_effect_once_across_reordered_releases_retries_and_snapshots(ulong seed)
    {
        var random = new SeededRandom(seed);
        var node = new Node(this, random);
        for (int round = 0; round < 30; round++)
        {
            List<byte[]> log = [];
            var output = new ArrayBufferWriter<byte>();
            SnapshotWalk walk = _keyspace.BeginSnapshot();
            do
            {
                log.AddRange(Enumerable.Range(0, random.Next(200)).Select(_ => node.Step()));
            }
            while (!walk.Step(random.Next(1, 3_000), output));

            KeyspaceState restored = Collect.Load(_arena, output.WrittenSpan, Collect.NoHistory);
            log.ForEach(command => Outcome.Apply(restored, command));
            Assert.Equal(_keyspace.SnapshotAll(), restored.SnapshotAll());
            _keyspace.Dispose();
            _keyspace = restored;
        }

        Assert.True(node is { Repeats: > 50, Rejections: > 50 }, $"{node.Repeats} repeats, {node.Rejections} rejections");
    }

    private static byte[] Release(ulong end, params ulong[] open) => Outcome.Encode(Command.ReleaseResults(SessionRelease.Encode(
        Id,
        end,
        [.. open.Order().GroupBy(ResultBlock.FirstOf).Select(block => (block.Key, block.Aggregate(0UL, (bits, n) => bits | Bit(n))))])));

    private static ulong Bit(ulong sequence) => 1UL << ResultBlock.PlaceOf(sequence);

    // Even numbers have a result that needs its own record.
    private byte[] Write(ulong sequence, ulong lowestOpen = 1)
    {
        Command command = sequence % 2 == 0
            ? Command.Put(Slot, "large"u8, new byte[1_000], flags: CommandFlags.ReturnOldValue)
            : Command.Increment(Slot, "counter"u8, 1);
        command.StampMs = _now;
        command.Origin = CommandOrigin.OfSession(Id, sequence, lowestOpen);
        return Outcome.Encode(command);
    }

    private ApplyStatus StatusOf(ulong sequence) => Outcome.Apply(_keyspace, Write(sequence)).Outcome.Status;

    /// <summary>A forwarding node whose messages arrive late, twice or never, and what the partition must reply to each.</summary>
    private sealed class Node(SessionReleaseTests test, SeededRandom random)
    {
        private readonly List<ulong> _open = [];
        private readonly List<(ulong End, ulong[] Open)> _releases = [];
        private readonly Dictionary<ulong, Outcome> _results = [];
        private readonly HashSet<ulong> _released = [];
        private ulong _last = 1;
        private ulong _lowestOpen = 1;

        public int Repeats { get; private set; }

        public int Rejections { get; private set; }

        public byte[] Step()
        {
            _open.Add(++_last);
            while (_open.Count > 5 && random.Chance(0.55))
            {
                _open.RemoveAt(random.Chance(0.01) ? 0 : random.Next(3, _open.Count));
            }

            return random.Next(10) switch
            {
                0 => ApplyRelease(),
                < 3 => ApplyWrite(_open[random.Next(_open.Count)]),
                < 5 => ApplyWrite(Math.Max(2, _last - Math.Min(_last, (ulong)random.Next(100)))),
                _ => ApplyWrite(_last),
            };
        }

        private byte[] ApplyRelease()
        {
            _releases.Add((_last + 1, [.. _open]));
            (ulong end, ulong[] open) = _releases[Math.Max(0, _releases.Count - 1 - random.Next(3))];
            IEnumerable<int> covered = Enumerable.Range((int)_lowestOpen, (int)(end - Math.Min(end, _lowestOpen)));
            _released.UnionWith(covered.Select(static number => (ulong)number).Except(open));
            byte[] command = Release(end, open);
            Outcome.Apply(test._keyspace, command);
            return command;
        }

        private byte[] ApplyWrite(ulong sequence)
        {
            ulong lowestOpen = Math.Min(sequence, _open[0]);
            byte[] command = test.Write(sequence, lowestOpen);
            Revision before = test._keyspace.Revision;
            (Outcome outcome, bool isRepeated) = Outcome.Apply(test._keyspace, command);
            if (sequence < _lowestOpen || _released.Contains(sequence))
            {
                Assert.Equal((ApplyStatus.SequenceClosed, before), (outcome.Status, test._keyspace.Revision));
                Rejections++;
            }
            else if (_results.TryAdd(sequence, outcome))
            {
                Assert.Equal((ApplyStatus.Applied, false), (outcome.Status, isRepeated));
                _lowestOpen = Math.Max(_lowestOpen, lowestOpen);
            }
            else
            {
                Assert.Equal((_results[sequence], true, before), (outcome, isRepeated, test._keyspace.Revision));
                Repeats++;
            }

            return command;
        }
    }
}
