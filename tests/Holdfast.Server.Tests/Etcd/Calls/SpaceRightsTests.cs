using Grpc.Core;
using Holdfast.Access;
using Holdfast.Api;
using static Holdfast.Etcd.Tests.Samples;

namespace Holdfast.Etcd.Tests.Calls;

public sealed class SpaceRightsTests
{
    private const string App = "+@all ~etcd:default:app/* %R~etcd:default:shared/* %W~etcd:default:log/*";

    private readonly Surroundings _surroundings = new();

    [Theory]
    [InlineData("app/a", "", true)]
    [InlineData("app", "", false)]
    [InlineData("app/", "app0", true)]
    [InlineData("app/a", "app/b", true)]
    [InlineData("app/", "app0\0", false)]
    [InlineData("app", "app0", false)]
    [InlineData("app/", "\0", false)]
    [InlineData("\0", "\0", false)]
    public void A_range_is_allowed_only_if_all_its_keys_are(string key, string end, bool isAllowed) =>
        Assert.Equal(isAllowed, RightsOf(App).Allows(Keys(key, end), KeyAccess.Read));

    [Theory]
    [InlineData("~*", false)]
    [InlineData("~etcd:*", true)]
    [InlineData("~etcd:default:*", true)]
    [InlineData("~etcd:default-2:*", false)]
    [InlineData("~etcd:events:*", false)]
    [InlineData("~app/*", false)]
    public void A_pattern_applies_only_to_the_keyspace_that_it_names(string pattern, bool isAllowed)
    {
        SpaceRights rights = RightsOf($"+@read {pattern}");
        Assert.Equal(isAllowed, rights.Allows(SpaceKeys.All, KeyAccess.Read));
        Assert.Equal(isAllowed, rights.Allows(Keys("app/a"), KeyAccess.Read));
        Assert.Equal(isAllowed, Record.Exception(() => rights.RequireAnyKey(KeyAccess.Read)) is null);
    }

    [Fact]
    public void A_pattern_with_an_inner_wildcard_allows_single_keys_but_no_range()
    {
        SpaceRights rights = RightsOf("+@all ~etcd:default:*/public");
        Assert.True(rights.Allows(Keys("a/public"), KeyAccess.Read));
        Assert.False(rights.Allows(Keys("a/public", "b/public"), KeyAccess.Read));
    }

    [Theory]
    [InlineData("+@read", true, false)]
    [InlineData("+@write", false, true)]
    [InlineData("+etcd", true, true)]
    [InlineData("+etcd|read", true, false)]
    [InlineData("+@all -etcd|write", true, false)]
    [InlineData("+@all -etcd", false, false)]
    [InlineData("+get +set", false, false)]
    [InlineData("+@read (~etcd:default:b +@write)", true, false)]
    [InlineData("(~etcd:default:a +@write) (+@read)", false, true)]
    public void Reads_and_writes_also_need_their_command(string commands, bool reads, bool writes)
    {
        SpaceRights rights = RightsOf($"~etcd:* {commands}");
        Assert.Equal((reads, writes), (rights.Allows(Keys("a"), KeyAccess.Read), rights.Allows(Keys("a"), KeyAccess.Write)));
    }

    [Fact]
    public void A_transaction_needs_the_rights_for_its_compares_and_for_both_branches_at_every_depth()
    {
        static SpaceCompare[] On(string key) => [new(Keys(key), SpaceCompareField.Version, SpaceRelation.Equal)];
        SpaceRights rights = RightsOf(App);

        rights.Require(new SpaceTxn(On("shared/a"), [Put("log/a"), new SpaceRange(Keys("shared/a"))], [Txn([Delete("app/", "app0")])]));
        AssertDenied(() => rights.Require(new SpaceTxn(On("log/a"), [], [])));
        AssertDenied(() => rights.Require(Txn([new SpaceRange(Keys("log/a"))])));
        AssertDenied(() => rights.Require(Txn([Put("app/a")], [Put("shared/a")])));
        AssertDenied(() => rights.Require(Txn([Txn([], [Txn([Delete("shared/a")])])])));
    }

    [Fact]
    public void A_write_that_returns_the_previous_value_also_needs_the_right_to_read()
    {
        SpaceRights rights = RightsOf(App);
        rights.Require(Txn([Put("app/a") with { ReturnsPrevious = true }, Delete("log/a")]));
        AssertDenied(() => rights.Require(Txn([Put("log/a") with { ReturnsPrevious = true }])));
        AssertDenied(() => rights.Require(Txn([Delete("log/a") with { ReturnsPrevious = true }])));
    }

    [Fact]
    public void A_call_without_a_key_needs_its_access_to_some_key()
    {
        SpaceRights rights = RightsOf("+@all %R~etcd:default:app/* ~etcd:events:*");
        rights.RequireAnyKey(KeyAccess.Read);
        AssertDenied(() => rights.RequireAnyKey(KeyAccess.Write));
    }

    [Fact]
    public void A_refusal_is_logged_with_the_full_name_of_the_key()
    {
        SpaceRights rights = RightsOf(App);
        Assert.True(rights.Check(Keys("app/a"), KeyAccess.Write));
        Assert.False(rights.Check(Keys("other"), KeyAccess.Write));
        Assert.Equal("etcd:default:other", Assert.Single(_surroundings.Events).What);
    }

    private static void AssertDenied(Action action) => AssertRefused("permission denied", action, StatusCode.PermissionDenied);

    private SpaceRights RightsOf(string rules)
    {
        User user = UserWords.Apply(new User(User.DefaultName), ["on", "nopass", .. rules.Split(' ')]).User!;
        var users = new UserDirectory(1, [user], default);
        var access = new AccessControl(() => users, _surroundings, _surroundings);
        return new SpaceRights(access, access.Begin(new Caller("127.0.0.1:1", IsLocal: true, "http")), SpaceName.Default);
    }

    private sealed class Surroundings : IAccessClock, IAccessLog
    {
        public long UnixMs => 1;

        public long MonotonicMs => 1;

        public List<AccessEvent> Events { get; } = [];

        public void Note(AccessEvent happened) => Events.Add(happened);
    }
}
