using System.Text.Json;
using Holdfast.Api;

namespace Holdfast.Access.Tests.Audit;

public sealed class AccessStoryTests : IAccessClock, IAccessLog
{
    private readonly List<AccessEvent> _audited = [];
    private readonly AccessStory _story;
    private readonly AccessControl _access;

    public AccessStoryTests()
    {
        _story = new AccessStory(this, this);
        _access = new AccessControl(static () => UserDirectory.Open, this, _story);
    }

    public long UnixMs => MonotonicMs;

    public long MonotonicMs { get; private set; } = 1_000_000;

    private Login Login => _access.Begin(new Caller("10.0.4.7:5123", true, "http"));

    void IAccessLog.Note(AccessEvent happened) => _audited.Add(happened);

    [Fact]
    public void What_was_done_is_told_in_a_sentence_with_who_did_it_from_where()
    {
        _access.Note(RequestAudit.DescribeClear("shop/"u8), Login, AccessEvent.IsDone, keys: 1204);
        MonotonicMs += 70;
        SeenEvent seen = Assert.Single(_story.Take());
        Assert.Equal(
            (EventKind.Data, EventLevel.Info, "All keys with the prefix 'shop/' were deleted: 1,204", "default", "10.0.4.7", 70L),
            (seen.Kind, seen.Level, seen.What, seen.User, seen.From, seen.AgoMs));
        Assert.Equal("shop/", Assert.Single(_audited).What);
        Assert.Empty(_story.Take());
    }

    [Fact]
    public void What_changed_nothing_is_no_event()
    {
        _access.Note(RequestAudit.DescribeClear("shop/"u8), Login, "no-leader");
        _access.Note(Describe(new PlacementChange { Kind = PlacementChangeKind.DrainNode, Node = 2, IsDryRun = true }), Login, AccessEvent.IsDone);
        _access.Note(RequestAudit.DescribeClear("shop/"u8), Login, AccessEvent.IsDone, keys: 0);
        Assert.Empty(_story.Take());
        Assert.Equal(3, _audited.Count);
    }

    [Theory]
    [InlineData(PlacementChangeKind.AddNode, "A node at 'd:8003' was allowed to join")]
    [InlineData(PlacementChangeKind.RemoveNode, "Permanent removal of node 3 was requested")]
    [InlineData(PlacementChangeKind.DrainNode, "Draining of node 3 was requested")]
    [InlineData(PlacementChangeKind.KeepNode, "Node 3 was returned to service, so it can hold replicas")]
    [InlineData(PlacementChangeKind.ReplaceNode, "Replacement of node 3 with an empty data directory was allowed")]
    [InlineData(PlacementChangeKind.UpdateNode, "The zone or weight of node 3 was changed")]
    [InlineData(PlacementChangeKind.Pause, "Replica moves were paused")]
    [InlineData(PlacementChangeKind.Resume, "Replica moves were resumed")]
    [InlineData(PlacementChangeKind.NameCluster, "The cluster was named 'shop'")]
    public void Each_change_of_the_cluster_has_its_sentence(PlacementChangeKind kind, string sentence) =>
        Assert.Equal(sentence, Describe(new PlacementChange { Kind = kind, Node = 3, Address = "d:8003", Name = "shop" }).Done);

    [Fact]
    public void Changes_of_users_and_secrets_are_told_without_what_is_secret()
    {
        var change = new UserChange { Kind = UserChangeKind.Update, Name = "ada", AddSecrets = [new SecretRecord("next", "00ff", 1)] };
        string[] told =
        [
            .. new[] { change, change with { AddSecrets = [], RemoveSecrets = ["main"] }, change with { AddSecrets = [], Password = "hash" }, change with { Kind = UserChangeKind.Remove } }
                .Select(each => RequestAudit.Describe(each).Done!),
        ];
        Assert.Equal(
            ["User 'ada' was given a new secret", "A secret of user 'ada' was revoked",
                "The console password of user 'ada' was changed or removed", "User 'ada' was removed"], told);
    }

    [Fact]
    public void What_users_wrote_is_short_and_can_not_pass_for_anything_else()
    {
        Assert.Equal("'a\uFFFDb\uFFFDc'", Deed.Quote("a\nb\u202Ec"));
        Assert.Equal(67, Deed.Quote(new string('x', 500)).Length);
    }

    [Fact]
    public void A_run_of_refusals_is_one_event_that_counts_them()
    {
        Refuse(1, "flushall");
        SeenEvent first = Assert.Single(_story.Take());
        Assert.Equal("User 'default' was refused 'flushall': no right to the command", first.What);

        // The same one again and again is on the audit log once, and counted here all the same.
        Refuse(200, "flushall");
        Refuse(13, "set");
        Assert.Empty(_story.Take());
        MonotonicMs += 10_000;
        SeenEvent again = Assert.Single(_story.Take());
        Assert.Same(first, again);
        Assert.Equal(("User 'default' was refused 214 times, first 'flushall': no right to the command", 214L), (again.What, again.Count));
        Assert.Equal(2, _audited.Count);
    }

    [Fact]
    public void Whoever_tries_all_names_makes_few_events()
    {
        int told = 0;
        for (int i = 0; i < 36_000; i++)
        {
            // Ten a second for an hour.
            MonotonicMs += 100;
            _access.RefuseLogin($"user{i}", new Caller("10.0.4.7:5123", false, "http"), LoginKind.Secret, "refused");
            told += _story.Take().Count;
        }

        Assert.InRange(told, 17, 150);
        MonotonicMs += 3_600_000;
        Assert.Contains(_story.Take(), seen => seen is { User: null, Count: > 1_000 }
            && seen.What.Contains("more requests from other users and addresses were refused", StringComparison.Ordinal));
    }

    private static Deed Describe(PlacementChange change) => RequestAudit.Describe(new Request
    {
        Operation = Operation.Place,
        Value = JsonSerializer.SerializeToUtf8Bytes(change, PlacementJson.Default.PlacementChange),
    })!.Value;

    private void Refuse(int times, string command)
    {
        for (int i = 0; i < times; i++)
        {
            _access.Refused(Login, "command", command);
        }
    }
}
