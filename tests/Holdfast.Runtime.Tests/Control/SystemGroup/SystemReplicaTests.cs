using Google.Protobuf;
using Holdfast.Consensus;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.SystemGroup;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Tests.Control.SystemGroup;

public sealed class SystemReplicaTests
{
    // The tags and lengths of the users and the libraries, and a version that has become longer.
    private const int UncountedBytes = 8;

    private static readonly ReplicaId Self = new(new NodeId(1), 0);

    private readonly SystemSnapshot _state = new();
    private readonly SystemReplica _replica;

    public SystemReplicaTests()
    {
        RestoredState restored = RestoredState.Bootstrap(new Configuration([Self]));
        _replica = new SystemReplica(new RaftNode(new RaftOptions(), Self, restored, new SeededRandom(1), new RaftClock()), _state);
    }

    [Fact]
    public void The_size_follows_changes_of_users_libraries_and_settings()
    {
        var random = new SeededRandom(1);
        for (int step = 0; step < 1_000; step++)
        {
            (string name, string text) = ($"name{random.Next(10)}", new string('x', random.Next(300)));
            Apply(random.Next(40) switch
            {
                0 => Change(new UserUpdate { Id = ulong.MaxValue, Space = new SpaceAccessRecord { Keyspace = name } }),
                1 => Change(new UserUpdate { RotatedMs = step + 1, SessionKey = ByteString.CopyFromUtf8(text) }),
                < 10 => Change(new UserUpdate { Removed = name }),
                < 20 => PutUser(name, text),
                < 30 => PutLibrary(name, text),
                _ => PutSetting(text),
            });

            Assert.InRange(_state.CalculateSize() - _replica.StateBytes, 0, UncountedBytes);
        }
    }

    [Fact]
    public void A_change_does_not_measure_the_other_users_again()
    {
        Apply(PutUser("first", "on"));
        long before = _replica.StateBytes;

        // Only another measurement of this record would find these bytes.
        _state.Users.Users[0].Rules.Add(new string('x', 10_000));
        Apply(PutUser("second", "on"));
        Apply(PutLibrary("library", "text"));
        Apply(PutSetting("value"));

        Assert.InRange(_replica.StateBytes - before, 1, 100);
    }

    private SystemCommand PutUser(string name, string rule) => Change(new UserUpdate { User = new() { Name = name, Rules = { rule } } });

    private SystemCommand PutLibrary(string name, string text) => new()
    {
        Libraries = new()
        {
            Version = (_state.Libraries?.Version ?? 0) + 1,
            Put = { new LibraryRecord { Name = name, Text = ByteString.CopyFromUtf8(text) } },
        },
    };

    private SystemCommand PutSetting(string value) => new()
    {
        Settings = new() { Version = (_state.Settings?.Version ?? 0) + 1, Settings = { new SettingRecord { Name = "a", Value = value } } },
    };

    private SystemCommand Change(UserUpdate update)
    {
        update.Version = (_state.Users?.Version ?? 0) + 1;
        return new SystemCommand { User = update };
    }

    private void Apply(SystemCommand command) => _replica.Apply([new Entry(default, EntryKind.Command, command.ToByteArray())]);
}
