using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.Users;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Tests.Control.Users;

public sealed class ParsedUsersTests
{
    private readonly SystemSnapshot _state = new();
    private readonly ParsedUsers _parsed = new();

    [Fact]
    public void A_change_among_ten_times_the_users_allocates_about_as_much()
    {
        long few = BytesOfChangeAmong(200);

        Assert.InRange(BytesOfChangeAmong(2_000), 1, 2 * few);
    }

    [Fact]
    public void Following_the_changes_gives_the_same_users_as_reading_all_of_them()
    {
        var random = new SeededRandom(1);
        for (int step = 0; step < 500; step++)
        {
            string name = random.Chance(0.1) ? User.DefaultName : $"user{random.Next(10)}";
            Apply(random.Next(6) switch
            {
                0 => new UserUpdate { Removed = name },
                1 => new UserUpdate { Id = 1, Space = new SpaceAccessRecord { Keyspace = "k" }, RemovedRoles = { "role" } },
                _ => new UserUpdate { User = RecordOf(name, secret: random.Next(5), keyspace: random.Chance(0.5) ? "k" : "") },
            });

            // Several changes may be applied at once, and a snapshot or a proxy has its own copy of the records.
            if (random.Chance(0.7))
            {
                UserDirectory users = _parsed.Follow(random.Chance(0.2) ? _state.Users.Clone() : _state.Users);
                Assert.Equal(Describe(new ParsedUsers().Follow(_state.Users)), Describe(users));
                Assert.Equal(_state.Users.CalculateSize(), _parsed.Bytes);
                Assert.Equal(_state.Users.Users.FirstOrDefault(user => user.Name == name)?.CalculateSize() ?? 0, _parsed.SizeOf(name));
            }
        }
    }

    private static string[] Describe(UserDirectory users) =>
    [
        .. users.All.Select(static user => UserRecords.Write(user).ToString()),
        .. users.UnknownRules.Select(static found => $"{found.User} {found.Rule}"),
        .. Enumerable.Range(0, 5)
            .Select(i => string.Join(' ', users.HoldersOf(SecretText.Hash($"{i}")).Select(static one => one.User.Name))),
    ];

    private static UserRecord RecordOf(string name, int secret, string keyspace = "") => new()
    {
        Name = name,
        Rules = { "on", $"~{name}:*", "+@read", secret == 0 ? "+nonsense" : "+get" },
        Secrets = { new UserSecret { Name = "first", Hash = SecretText.Hash($"{secret}").ToString() } },
        Keyspace = keyspace,
        Roles = { keyspace.Length == 0 ? [] : ["role"] },
    };

    private long BytesOfChangeAmong(int count)
    {
        for (int i = 0; i < count; i++)
        {
            Apply(new UserUpdate { User = RecordOf($"user{i}", secret: i) });
        }

        UserDirectory users = _parsed.Follow(_state.Users);
        long before = GC.GetAllocatedBytesForCurrentThread();
        User user = UserChanges.Apply(users, new UserChange { Kind = UserChangeKind.Set, Name = "user7", Rules = ["+@write"] }).User!;
        Apply(new UserUpdate { User = UserRecords.Write(user) });
        users = _parsed.Follow(_state.Users);
        Assert.True(users.Find("user7")!.HasRightsOf(user));
        Assert.Equal("user0", Assert.Single(users.UnknownRules).User);
        return GC.GetAllocatedBytesForCurrentThread() - before;
    }

    private void Apply(UserUpdate update)
    {
        update.Version = (_state.Users?.Version ?? 0) + 1;
        UserRecords.Apply(_state, update);
    }
}
