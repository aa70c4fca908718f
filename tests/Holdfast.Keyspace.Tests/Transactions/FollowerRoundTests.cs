using System.Buffers;
using System.Text;
using Holdfast.Api;
using Holdfast.Keyspace.Tests.Support;
using Holdfast.Primitives;

namespace Holdfast.Keyspace.Tests.Transactions;

/// <summary>A replica that needs no results skips parts of a merged round, and must still agree with the leader.</summary>
public sealed class FollowerRoundTests
{
    private const ulong Now = 1_000;
    private static readonly Slot Slot = new(9);

    [Fact]
    public void A_follower_prepares_and_commits_the_same_rounds_as_the_leader()
    {
        using var arena = new KeyspaceArena();
        using var leader = new KeyspaceState(arena, Collect.Options with { MaxValueBytes = 4 << 20 });
        using var follower = new KeyspaceState(arena, Collect.Options with { MaxValueBytes = 4 << 20 });
        var random = new SeededRandom(1);
        byte[] tooLong = new byte[(4 << 20) + 1];
        HashSet<ApplyStatus> seen = [];
        void ApplyToBoth(Command command)
        {
            ApplyResult expected = default;
            ApplyResult actual = default;
            command.StampMs = Now;
            leader.Apply(command, ref expected, new ArrayBufferWriter<byte>());
            follower.Apply(command, ref actual);
            seen.Add(expected.Status);
            Assert.Equal(
                (expected.Status, leader.Revision, leader.Checksum, leader.HistoryBytes, leader.Locks.Count),
                (actual.Status, follower.Revision, follower.Checksum, follower.HistoryBytes, follower.Locks.Count));
        }

        ApplyToBoth(Command.Level(FeatureLevels.Newest));
        ApplyToBoth(Command.Put(Slot, "large"u8, tooLong.AsSpan(1)));
        for (ulong round = 1; round <= 200; round++)
        {
            var batch = new StoredBatch(BatchMode.Atomic);
            var members = new ArrayBufferWriter<byte>();
            for (ushort i = 0; i < 3; i++)
            {
                byte[] key = Encoding.ASCII.GetBytes($"k{random.Next(4)}");
                batch.Add(random.Next(40) switch
                {
                    0 => Command.Put(Slot, key, tooLong),
                    < 4 => Command.Put(Slot, key, "1"u8) with { Condition = Condition.Absent },
                    < 8 => Command.Get(Slot, "large"u8),
                    < 10 => Command.Check(Slot, key, Condition.Absent),
                    < 14 => Command.Delete(Slot, key),
                    _ => Command.Put(Slot, key, Encoding.ASCII.GetBytes($"{round}")),
                });
                new RoundMember { Index = i, Operations = 1, IsSequential = random.Chance(0.3) }.Write(members);
            }

            var operations = new ArrayBufferWriter<byte>();
            CommandCodec.Encode(batch.ToCommand(), operations);
            var step = new TransactionBody { Id = new TransactionId(round, 0), EndMs = 2 * Now };
            ApplyToBoth(Step(CommandKind.Prepare, step with { Operations = operations.WrittenSpan, Members = members.WrittenSpan }));
            ApplyToBoth(Step(CommandKind.Finish, step with { Flags = TransactionFlags.Commits }));
        }

        Assert.Equal(5, seen.Count);
        Assert.Contains(ApplyStatus.LimitExceeded, seen);
    }

    private static Command Step(CommandKind kind, scoped in TransactionBody body)
    {
        var encoded = new ArrayBufferWriter<byte>();
        body.Write(encoded);
        return Command.Step(kind, encoded.WrittenSpan);
    }
}
