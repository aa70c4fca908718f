using System.Text.Json;
using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Control.Users;

public sealed class UserRequestsTests : IDisposable
{
    private readonly TestCluster _cluster = TestCluster.Formed(nodes: 3, partitions: 4, options => options with { ProvesPeers = true });
    private readonly RecordingSink _sink = new();
    private ulong _id;

    public UserRequestsTests() => _cluster.Until(() => _cluster.Nodes.All(node => node.Engine.BuildView().FeatureLevel?.Active == FeatureLevels.Newest));

    public void Dispose() => _cluster.Dispose();

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    public void Who_made_a_user_finds_it_at_once_and_all_nodes_soon(uint asked)
    {
        Answer(asked, Change(UserChangeKind.Add, "ada", "on", "+@read"));
        Assert.NotNull(_cluster[asked].Engine.Users.Find("ada"));
        _cluster.Until(() => _cluster.Nodes.All(node => node.Engine.Users.Find("ada") is { IsOn: true }));
        Assert.Equal(FaultCode.AlreadyExists, Answer((asked + 1) % 3, Change(UserChangeKind.Add, "ada")).Fault);
        Answer((asked + 1) % 3, Change(UserChangeKind.Remove, "ada"));
        _cluster.Until(() => _cluster.Nodes.All(node => node.Engine.Users.Find("ada") is null));
    }

    [Fact]
    public void Changes_that_are_asked_for_at_once_are_all_made()
    {
        IRequestSession[] sessions = [.. Enumerable.Range(0, 3).Select(node => _cluster[(uint)node].Engine.Open(_sink))];
        for (int i = 0; i < 30; i++)
        {
            Submit(sessions[i % 3], Change(UserChangeKind.Add, $"user{i}"));
        }

        _cluster.Until(() => _sink.Replies.Count == 30);
        Assert.All(_sink.Replies, reply => Assert.Equal(FaultCode.None, reply.Fault));
        _cluster.Until(() => _cluster.Nodes.All(node => node.Engine.Users.All.Count() == 31));
    }

    [Fact]
    public void Users_are_known_after_a_restart_before_any_partition_is_served()
    {
        Answer(0, Change(UserChangeKind.Add, "ada"));
        _cluster.Crash(0);
        TestNode node = _cluster.Restart(0);
        _cluster.Until(() => node.Engine.PartitionCount > 0);
        Assert.NotNull(node.Engine.Users.Find("ada"));
    }

    [Fact]
    public void A_new_node_serves_nothing_before_it_has_received_all_users()
    {
        // Each entry holds all of the user's rules, so that the entries don't fit into one message.
        for (int i = 0; i < 50; i++)
        {
            Assert.Equal(FaultCode.None, Answer(0, Change(UserChangeKind.Set, "ada", $"~{i}{new string('x', 400)}")).Fault);
        }

        _cluster.Network.Bandwidth = (_, _) => 1;
        EngineOptions options = _cluster.Options(3, 0, 4) with { Peers = [TestCluster.AddressOf(0)], Joins = true, ProvesPeers = true };
        TestNode node = _cluster.Start(3, options);
        _cluster.Until(() => node.Engine.PartitionCount > 0);
        Assert.Equal(50UL, node.Engine.Users.Version);
    }

    [Fact]
    public void A_mistyped_rule_is_refused_unless_it_is_an_old_one_which_the_status_then_shows()
    {
        UserChange change = Change(UserChangeKind.Add, "ada", "on", "+@all", "-flushal");
        Assert.Contains("'-flushal': Unknown command", Answer(0, change).Payload, StringComparison.Ordinal);
        Assert.Equal(FaultCode.None, Answer(0, change with { KeepsUnknownCommands = true }).Fault);
        Assert.Equal(FaultCode.None, Answer(1, Change(UserChangeKind.Update, "ada", "~a*")).Fault);

        ProblemView problem = Assert.Single(_cluster[1].Engine.BuildView().Problems, problem => problem.Code == "unknown-rule");
        Assert.Contains("'-flushal' of user 'ada'", problem.What, StringComparison.Ordinal);

        Answer(1, Change(UserChangeKind.Update, "ada", "+@all", "-flushall"));
        Assert.DoesNotContain(_cluster[1].Engine.BuildView().Problems, problem => problem.Code == "unknown-rule");
    }

    [Fact]
    public void A_change_that_was_planned_for_an_older_version_is_refused()
    {
        Assert.Equal(FaultCode.None, Answer(0, Change(UserChangeKind.Add, "ada") with { IfVersion = 0 }).Fault);
        Assert.Equal(FaultCode.ConditionFailed, Answer(1, Change(UserChangeKind.Add, "bob") with { IfVersion = 0 }).Fault);
    }

    [Fact]
    public void A_problem_in_the_configuration_of_one_node_shows_on_the_others()
    {
        _cluster[2].Engine.HostProblems = [new HostProblem("secret-ignored", "ignores its secret", "change it")];
        _cluster.Until(() => _cluster[0].Engine.BuildView().Problems.Any(problem => problem.What == "node 2 ignores its secret"));
    }

    [Fact]
    public void A_proxy_makes_users_and_knows_them()
    {
        TestProxy proxy = _cluster.StartProxy("proxy:1", join: 0);
        _cluster.Until(() => proxy.WaitingFor is null);
        Submit(proxy.Engine.Open(_sink), Change(UserChangeKind.Add, "ada"));
        _cluster.Until(() => _sink.Find(_id) is not null);
        Assert.Equal(FaultCode.None, _sink.Find(_id)!.Fault);
        Assert.NotNull(proxy.Engine.Users.Find("ada"));
        Answer(1, Change(UserChangeKind.Remove, "ada"));
        _cluster.Until(() => proxy.Engine.Users.Find("ada") is null);
    }

    [Fact]
    public void Where_nodes_prove_nothing_there_are_no_users()
    {
        using TestCluster open = TestCluster.Formed(nodes: 1, partitions: 1);
        open.Until(() => open[0].Engine.BuildView().FeatureLevel?.Active == FeatureLevels.Newest);
        Submit(open[0].Engine.Open(_sink), Change(UserChangeKind.Add, "ada"));
        open.Until(() => _sink.Find(_id) is not null);
        Assert.Contains("--cluster-secret-file", _sink.Find(_id)!.Payload, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1, false, FaultCode.None)]
    [InlineData(1, true, FaultCode.BadRequest)]
    [InlineData(2, false, FaultCode.BadRequest)]
    public void A_node_without_a_secret_gets_users_only_while_it_is_alone(int nodes, bool hasProxy, FaultCode expected)
    {
        using TestCluster open = TestCluster.Formed(nodes, partitions: 1, options => options with { IsStandalone = true });
        TestProxy? proxy = hasProxy ? open.StartProxy("proxy:1", join: 0) : null;
        open.Until(() => open[0].Engine.BuildView().FeatureLevel?.Active == FeatureLevels.Newest && proxy?.WaitingFor is null);
        Submit(open[0].Engine.Open(_sink), Change(UserChangeKind.Add, "ada"));
        open.Until(() => _sink.Find(_id) is not null);
        Assert.Equal(expected, _sink.Find(_id)!.Fault);
    }

    [Fact]
    public void A_logout_is_known_everywhere_at_its_reply_and_outlasts_a_restart_and_new_rules()
    {
        Answer(0, Change(UserChangeKind.Add, "ada", "on"));
        Assert.Equal(FaultCode.None, Answer(1, Change(UserChangeKind.LogOut, "ada") with { SessionBeganMs = 5 }).Fault);
        static void AssertEnded(TestNode node) =>
            Assert.Equal([true, false, true], Enumerable.Range(4, 3).Select(began => node.Engine.Users.Find("ada")!.HasSession(began)));
        Assert.All(_cluster.Nodes, AssertEnded);

        Answer(1, Change(UserChangeKind.Set, "ada", "reset", "on", "+@read"));
        _cluster.Crash(0);
        TestNode restarted = _cluster.Restart(0);
        _cluster.Until(() => restarted.Engine.Users.Version == _cluster[1].Engine.Users.Version);
        AssertEnded(restarted);
    }

    [Fact]
    public void Logouts_take_bounded_space_and_none_is_forgotten()
    {
        Answer(0, Change(UserChangeKind.Add, "ada", "on"));
        int[] ended = [.. Enumerable.Range(1, 100).Select(static i => 2 * (i * 37 % 101))];
        Assert.All(ended, began =>
            Assert.Equal(FaultCode.None, Answer(0, Change(UserChangeKind.LogOut, "ada") with { SessionBeganMs = began }).Fault));
        User user = _cluster[0].Engine.Users.Find("ada")!;
        Assert.DoesNotContain(ended, began => user.HasSession(began));
        Assert.Equal((UserSessions.MaxListed, true), (user.EndedSessions.Count, user.HasSession(101)));
    }

    [Fact]
    public void Until_all_nodes_are_upgraded_a_logout_also_ends_older_sessions()
    {
        using TestCluster old = TestCluster.Formed(1, 1, options => options with { ProvesPeers = true, MaxFeatureLevel = 18 });
        old.Until(() => old[0].Engine.BuildView().FeatureLevel?.Active == 18);
        Submit(old[0].Engine.Open(_sink), Change(UserChangeKind.LogOut, User.DefaultName) with { SessionBeganMs = 5 });
        old.Until(() => _sink.Find(_id) is not null);
        Assert.Equal((6, 0), (old[0].Engine.Users.Default.SessionsFromMs, old[0].Engine.Users.Default.EndedSessions.Count));
    }

    [Fact]
    public void Two_administrators_who_remove_each_other_at_once_leave_one()
    {
        Answer(0, Change(UserChangeKind.Add, "ada", "on", "cert", "+@all"));
        Answer(0, Change(UserChangeKind.Add, "bob", "on", "cert", "+@all"));
        Answer(0, Change(UserChangeKind.Update, User.DefaultName, "off"));
        _cluster.Until(() => _cluster.Nodes.All(node => node.Engine.Users.Version == 3));
        Submit(_cluster[1].Engine.Open(_sink), Change(UserChangeKind.Remove, "ada"));
        Submit(_cluster[2].Engine.Open(_sink), Change(UserChangeKind.Remove, "bob"));

        _cluster.Until(() => _sink.Replies.Count == 5);
        KeptReply refused = Assert.Single(_sink.Replies, reply => reply.Fault != FaultCode.None);
        Assert.Contains(UserChange.LockoutWarning, refused.Payload, StringComparison.Ordinal);
    }

    [Fact]
    public void The_session_key_is_rotated_once_however_many_nodes_ask_and_survives_a_restart()
    {
        const long nowMs = 1_700_000_000_000;
        Answer(0, Change(UserChangeKind.Add, "ada") with { SessionKey = KeyOf(9) });
        _cluster.Until(() => _cluster.Nodes.All(node => node.Engine.Users.Version == 1));
        for (byte node = 0; node < 3; node++)
        {
            UserChange rotation = Change(UserChangeKind.RotateSessionKey, "") with { AskedMs = nowMs, SessionKey = KeyOf(node) };
            Submit(_cluster[node].Engine.Open(_sink), rotation);
        }

        _cluster.Until(() => _sink.Replies.Count == 4);
        Assert.All(_sink.Replies, reply => Assert.Equal(FaultCode.None, reply.Fault));
        _cluster.Crash(0);
        TestNode restarted = _cluster.Restart(0);
        _cluster.Until(() => restarted.Engine.PartitionCount > 0);
        SessionKeys keys = restarted.Engine.Users.SessionKeys;
        Assert.Equal(2UL, restarted.Engine.Users.Version);
        Assert.Equal(KeyOf(9), keys.Previous.ToArray());
        Assert.Equal((false, true), (keys.IsDue(nowMs + 86_399_999), keys.IsDue(nowMs + 86_400_000)));

        Answer(1, Change(UserChangeKind.EndSessions, "") with { AskedMs = nowMs, SessionKey = KeyOf(7) });
        _cluster.Until(() => _cluster.Nodes.All(node => node.Engine.Users.SessionKeys.EndedSessions));
        Assert.Equal(KeyOf(7), restarted.Engine.Users.SessionKeys.Current.ToArray());
    }

    [Fact]
    public void Selectors_module_categories_and_nopass_reach_all_nodes()
    {
        Assert.Equal(FaultCode.None, Answer(0, Change(UserChangeKind.Add, "ada", "on", "nopass", "+@all", "-@JSON", "(~a", "+get)")).Fault);
        _cluster.Until(() => _cluster.Nodes.All(
            node => node.Engine.Users.Find("ada") is { NeedsNoSecret: true, Words: [.., "-@json", "(~a -@all +get)"] }));
    }

    [Fact]
    public void Concurrent_changes_of_a_keyspace_each_take_effect_once_and_are_known_everywhere_at_their_reply()
    {
        Answer(0, new SpaceAccessChange(SpaceAccessAction.AddUser, "ada").In("default"));
        IRequestSession[] sessions = [.. Enumerable.Range(0, 3).Select(node => _cluster[(uint)node].Engine.Open(_sink))];
        int CountSuccesses(Func<int, SpaceAccessChange> change)
        {
            int before = _sink.Replies.Count;
            for (int i = 0; i < 30; i++)
            {
                Submit(sessions[i % 3], change(i).In("default"));
            }

            _cluster.Until(() => _sink.Replies.Count == before + 30);
            return _sink.Replies.Skip(before).Count(reply => reply.Fault == FaultCode.None);
        }

        Assert.Equal(10, CountSuccesses(i => new(SpaceAccessAction.AddRole, Role: $"role{i / 3}")));
        Assert.Equal(30, CountSuccesses(i => new(SpaceAccessAction.GrantRole, "ada", $"role{i % 10}")));
        Assert.Equal(30, CountSuccesses(i => new(
            SpaceAccessAction.GrantPermission, Role: "role0", Permission: new(new[] { (byte)i }, default, KeyAccess.Read))));
        Assert.Equal(FaultCode.None, Answer(1, new SpaceAccessChange(SpaceAccessAction.DeleteRole, Role: "role9").In("default")).Fault);

        void AssertStored(UserDirectory users) => Assert.Equal(
            (9, 30), (users.FindIn("default", "ada")!.Member!.Roles.Count, users.AccessTo("default").Roles[0].Permissions.Count));
        Assert.All(_cluster.Nodes, node => AssertStored(node.Engine.Users));
        _cluster.Crash(0);
        TestNode restarted = _cluster.Restart(0);
        _cluster.Until(() => restarted.Engine.Users.Version == _cluster[1].Engine.Users.Version);
        AssertStored(restarted.Engine.Users);
    }

    [Fact]
    public void Nodes_take_turns_with_changes_of_a_keyspace_and_each_serves_its_oldest_first()
    {
        IRequestSession[] sessions = [.. Enumerable.Range(0, 3).Select(node => _cluster[(uint)node].Engine.Open(_sink))];
        for (int i = 0; i < 90; i++)
        {
            Submit(sessions[i % 3], new SpaceAccessChange(SpaceAccessAction.AddRole, Role: $"role{i}").In("default"));
        }

        _cluster.Until(() => _sink.Replies.Count >= 45);
        Assert.All(Enumerable.Range(1, 15), id => Assert.Equal(FaultCode.None, _sink.Find((ulong)id)?.Fault));
    }

    [Fact]
    public void Keyspaces_cannot_grow_the_users_beyond_one_frame_and_leave_room_for_an_administrator()
    {
        using TestCluster one = TestCluster.Formed(1, 1, options => options with { ProvesPeers = true });
        one.Until(() => one[0].Engine.BuildView().FeatureLevel?.Active == FeatureLevels.Newest);
        KeptReply Send(UserChange change)
        {
            Submit(one[0].Engine.Open(_sink), change);
            one.Until(() => _sink.Find(_id) is not null);
            return _sink.Find(_id)!;
        }

        SpaceRole large = new("large", [new(new byte[2_000_000], default, KeyAccess.Read)]);
        KeptReply Fill(string keyspace) =>
            Send(new SpaceAccessChange(SpaceAccessAction.Restore, Restored: new(keyspace, IsPrivate: false, [large])).In(keyspace));

        Assert.All(Enumerable.Range(0, 8), i => Assert.Equal(FaultCode.None, Fill($"tenant{i}").Fault));
        Assert.Contains("would exceed 16 MiB", Fill("another").Payload, StringComparison.Ordinal);
        Assert.Equal(FaultCode.None, Send(Change(UserChangeKind.Add, "ada", "on")).Fault);
        Assert.Equal(FaultCode.None, Send(new SpaceAccessChange(SpaceAccessAction.DeleteRole, Role: "large").In("tenant0")).Fault);
        Assert.Equal(FaultCode.None, Fill("another").Fault);
    }

    private static byte[] KeyOf(byte fill) => [.. Enumerable.Repeat(fill, SecretText.RandomBytes)];

    private static UserChange Change(UserChangeKind kind, string name, params string[] rules) => new() { Kind = kind, Name = name, Rules = rules };

    private KeptReply Answer(uint node, UserChange change)
    {
        Submit(_cluster[node].Engine.Open(_sink), change);
        _cluster.Until(() => _sink.Find(_id) is not null);
        return _sink.Find(_id)!;
    }

    private void Submit(IRequestSession session, UserChange change) => session.Submit(Fakes.Requests.Encode(new Request
    {
        Id = ++_id, Operation = Operation.SetUser, Value = JsonSerializer.SerializeToUtf8Bytes(change, UserJson.Default.UserChange),
    }));
}
