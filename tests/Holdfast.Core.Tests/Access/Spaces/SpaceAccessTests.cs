using System.Text;
using Holdfast.Api;
using static Holdfast.Api.SpaceAccessAction;

namespace Holdfast.Access.Tests.Spaces;

public sealed class SpaceAccessTests : IAccessClock, IAccessLog
{
    private static readonly Caller OverRedis = new("127.0.0.1:1", IsLocal: true, "resp");
    private static readonly Caller OverEtcd = OverRedis with { Keyspace = "default" };

    private UserDirectory _users = UserDirectory.Open;

    public long UnixMs => 1;

    public long MonotonicMs => 1;

    private AccessControl Access => new(() => _users, this, this);

    void IAccessLog.Note(AccessEvent happened)
    {
        // These tests don't look at the audit log.
    }

    [Theory]
    [InlineData("+@read +@write ~*", false, false)]
    [InlineData("+@read +@write ~etcd:*", true, false)]
    [InlineData("+@read +@write ~etcd:default*", true, false)]
    [InlineData("+@read %R~* ~e* ~?tcd:* ~*:default:*", false, false)]
    [InlineData("+@all -acl ~*", false, false)]
    [InlineData("+@read +@write ~etcd:default:*", true, true)]
    [InlineData("+@read ~* (+@read ~etcd:default:*)", true, true)]
    [InlineData("+@read ~* ~etcd:default:*", true, true)]
    [InlineData("+@read ~etcd:default:* ~* allkeys", true, true)]
    [InlineData("+@read ~etcd:events:*", false, false)]
    [InlineData("+@all ~*", true, true)]
    public void A_space_admits_only_administrators_and_rules_that_name_it(string rules, bool readsShared, bool readsPrivate)
    {
        User user = AddClusterUser("ada", rules);
        Assert.Equal(readsShared, RulesOf(user).Allows(SpaceKeys.All, KeyAccess.Read));
        Assert.True(RulesOf(_users.Default).AllowsAll);
        EnableWithRoot();
        Assert.Equal(readsPrivate, RulesOf(user).Allows(SpaceKeys.All, KeyAccess.Read));
        Assert.Equal(readsPrivate, RulesOf(user).AllowsAnyKey(KeyAccess.Read));
        Assert.Equal(rules == "+@all ~*", RulesOf(user).MayManage);
        Assert.False(RulesOf(_users.Default).AllowsAnyKey(KeyAccess.Read) || RulesOf(_users.Default).MayManage);
    }

    [Fact]
    public void Calls_on_a_whole_space_need_a_rule_that_names_it()
    {
        AddClusterUser("ada", "cert +@all -acl ~*");
        AddClusterUser("bob", "cert +@all -acl ~* (+@all -acl ~etcd:default:*)");
        var draft = new SpaceDraft(SpaceName.Default, Id: 1);
        SpaceCall<bool>[] calls =
            [SpaceAdminCalls.Remove(SpaceName.Default), SpaceAdminCalls.Publish(draft, replaces: true), SpaceAdminCalls.Discard(draft)];
        FaultCode? Refuse(string name, SpaceCall<bool> call) =>
            RequestRights.Refuse(Access.Begin(OverRedis with { CertificateNames = [name] }), call.ToRequest())?.Code;
        Assert.All(calls, call =>
            Assert.Equal((FaultCode.Forbidden, null, null), (Refuse("ada", call), Refuse("bob", call), Refuse("", call))));
        EnableWithRoot();
        Assert.All(calls, call => Assert.Equal((null, FaultCode.Forbidden), (Refuse("bob", call), Refuse("", call))));
    }

    [Fact]
    public void While_a_space_is_private_an_anonymous_administrator_cannot_change_users_or_list_spaces()
    {
        FaultCode? Refuse(Request request) => RequestRights.Refuse(Access.Begin(OverRedis), request, monotonicMs: 1)?.Code;
        FaultCode?[] RefuseAll() =>
        [
            Refuse(new() { Operation = Operation.SetUser }),
            Refuse(new() { Operation = Operation.List, Collections = new(WithElements: true) { WithSpaces = true } }),
            Refuse(new() { Operation = Operation.Put, Key = "a"u8 }),
        ];
        Assert.Equal([null, null, null], RefuseAll());
        EnableWithRoot();
        Assert.Equal([FaultCode.Forbidden, FaultCode.Forbidden, null], RefuseAll());
    }

    [Fact]
    public void A_space_becomes_private_only_if_someone_can_manage_it_and_no_restore_undoes_that()
    {
        Assert.Contains("create an administrator", Refusal(new(MakePrivate)), StringComparison.Ordinal);
        Assert.Contains("create an administrator", Refusal(new(Restore, Restored: new("default", true, []))), StringComparison.Ordinal);
        AddClusterUser("ops", "cert +@all");
        Change(new(MakePrivate));
        Change(new(Restore, Restored: new("default", IsPrivate: false, [])));
        Assert.True(_users.AccessTo("default").IsPrivate);
    }

    [Fact]
    public void Permissions_add_up_over_ranges_and_roles_as_in_etcd()
    {
        Change(new(AddUser, "ada"));
        EnableWithRoot();
        var random = new Random(1);
        byte[] Key() => [(byte)random.Next(1, 12)];
        for (int round = 0; round < 100; round++)
        {
            List<SpacePermission> granted = [];
            foreach (string role in (string[])["a", "b"])
            {
                Change(new(AddRole, Role: role + round));
                Change(new(GrantRole, "ada", role + round));
                for (int i = 0; i < 2; i++)
                {
                    (byte[] key, byte[] end) = (Key(), Key());
                    var permission = new SpacePermission(key, end[0] > key[0] ? end : i == 0 ? [] : [0], (KeyAccess)random.Next(1, 4));
                    if (i == 0 || !permission.Key.Span.SequenceEqual(granted[^1].Key.Span))
                    {
                        granted.Add(permission);
                        Change(new(GrantPermission, Role: role + round, Permission: permission));
                    }
                }
            }

            // A one-byte key, or the longer keys that follow it.
            bool Has(int key, bool isLonger, KeyAccess use) => (KeyAccess.Both & use & ~granted
                .Where(one => one.End.IsEmpty ? one.Key.Span[0] == key && !isLonger
                    : one.Key.Span[0] <= key && (one.End.Span[0] == 0 || key < one.End.Span[0]))
                .Aggregate(KeyAccess.None, static (all, one) => all | one.Access)) == KeyAccess.None;
            SpaceRules rules = RulesOf(_users.FindIn("default", "ada")!);
            for (int check = 0; check < 50; check++)
            {
                (byte[] key, int length, KeyAccess use) = (Key(), random.Next(1, 4), (KeyAccess)random.Next(1, 4));
                Assert.Equal(Has(key[0], isLonger: false, use), rules.Allows(new SpaceKeys(key), use));
                Assert.Equal(
                    Enumerable.Range(key[0], length).All(one => Has(one, isLonger: false, use) && Has(one, isLonger: true, use)),
                    rules.Allows(new SpaceKeys(key, new[] { (byte)(key[0] + length) }), use));
            }

            Change(new(RevokeRole, "ada", "a" + round));
            Change(new(RevokeRole, "ada", "b" + round));
        }
    }

    [Fact]
    public void The_root_of_a_space_has_nothing_outside_it()
    {
        User root = EnableWithRoot();
        Assert.True(RulesOf(root) is { AllowsAll: true, MayManage: true });
        Assert.Equal(Permissions.None.Words, root.Permissions.Words);

        Assert.True(SpaceName.TryParse("events", out SpaceName? events));
        AddClusterUser("ops", "cert +@all");
        Change(new(MakePrivate), "events");
        Assert.False(new SpaceRules(_users, root, events).AllowsAnyKey(KeyAccess.Read) || new SpaceRules(_users, root, events).MayManage);

        var session = new BrowserSession(root.Name, BeganMs: 1, EndsMs: 9);
        Assert.NotNull(Access.LogIn(session, OverEtcd));
        Assert.Null(Access.LogIn(session, OverRedis));
        Assert.Null(Access.LogIn(session, OverEtcd with { Keyspace = "events" }));
        Assert.Equal(User.DefaultName, Access.Begin(OverRedis with { CertificateNames = ["root", root.Name] }).User.Name);

        var promotion = new UserChange { Kind = UserChangeKind.Update, Name = root.Name, Rules = ["reset", "on", "+@all"] };
        Assert.Contains("can't have rules", UserChanges.Apply(_users, promotion).Fault?.Detail, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("ada")]
    [InlineData("etcd:default:ada")]
    [InlineData("etcd:events:ada")]
    public void A_space_cannot_change_a_user_of_the_cluster_whatever_its_name(string name)
    {
        AddClusterUser(name, "+@all ~*");
        foreach (SpaceAccessAction action in (SpaceAccessAction[])[ChangePassword, DeleteUser, GrantRole])
        {
            Assert.Equal(SpaceAccessChanges.UserNotFound, Refusal(new(action, "ada", "root")));
            Assert.Equal(SpaceAccessChanges.UserNotFound, Refusal(new(action, name, "root")));
        }

        Assert.Equal(name == "etcd:default:ada" ? "user name already exists" : null, Refusal(new(AddUser, "ada")));
    }

    [Fact]
    public void A_certificate_means_the_user_of_the_space_only_while_the_space_is_private()
    {
        AddClusterUser("root", "cert +@read ~*");
        Login login = Access.Begin(OverEtcd with { CertificateNames = ["root"] });
        User own = EnableWithRoot();
        login = Access.Renew(login)!;
        Assert.Equal(own.Name, login.User.Name);
        Change(new(MakeShared));
        Assert.Equal("root", Access.Renew(login)!.User.Name);
    }

    [Fact]
    public void Authentication_needs_a_root_user_which_then_cannot_be_lost()
    {
        Assert.Equal("root user does not exist", Refusal(new(EnableAuth)));
        Change(new(AddUser, "root"));
        Assert.Equal("root user does not have root role", Refusal(new(EnableAuth)));
        Change(new(GrantRole, "root", "root"));
        Change(new(EnableAuth));
        Assert.All(
            (SpaceAccessAction[])[DeleteUser, RevokeRole, DeleteRole],
            action => Assert.Equal("invalid auth management", Refusal(new(action, "root", "root"))));
    }

    [Fact]
    public void Malformed_and_oversized_changes_are_refused()
    {
        Change(new(AddRole, Role: "a"));
        string? Grant(string key, string end) => Refusal(
            new(GrantPermission, Role: "a", Permission: new(Encoding.UTF8.GetBytes(key), Encoding.UTF8.GetBytes(end), KeyAccess.Read)));
        Assert.Equal("invalid auth management", Grant("", "a"));
        Assert.Equal("invalid auth management", Grant("b", "a"));
        Assert.Contains("2 MiB", Grant(new string('k', 3 << 20), ""), StringComparison.Ordinal);
        Assert.Contains("no spaces", Refusal(new(AddUser, "a b")), StringComparison.Ordinal);
        Assert.Contains("malformed", Refusal(new(Restore, Restored: new("default", true, [null!]))), StringComparison.Ordinal);
        Assert.All(Enum.GetValues<SpaceAccessAction>().Except([MakePrivate, MakeShared]), action => Assert.NotNull(Refusal(new(action))));
    }

    private SpaceRules RulesOf(User user) => new(_users, user, SpaceName.Default);

    private User EnableWithRoot()
    {
        Change(new(AddUser, "root"));
        Change(new(GrantRole, "root", "root"));
        Change(new(EnableAuth));
        return _users.FindIn("default", "root")!;
    }

    private User AddClusterUser(string name, string rules)
    {
        User user = UserWords.Apply(new User(name), ["on", .. rules.Split(' ')]).User!;
        Store(user, settings: null);
        return user;
    }

    private string? Refusal(SpaceAccessChange change) => SpaceAccessChanges.Apply(_users, change.In("default")).Fault?.Detail;

    private void Change(SpaceAccessChange change, string keyspace = "default")
    {
        SpaceAccessEffect effect = SpaceAccessChanges.Apply(_users, change.In(keyspace));
        Assert.Null(effect.Fault);
        Store(effect.User, effect.Settings);
    }

    private void Store(User? user, SpaceAccess? settings) => _users = new UserDirectory(
        _users.Version + 1,
        _users.All.Prepend(user).OfType<User>().DistinctBy(static one => one.Name),
        default,
        _users.Spaces.Prepend(settings).OfType<SpaceAccess>().DistinctBy(static one => one.Keyspace));
}
