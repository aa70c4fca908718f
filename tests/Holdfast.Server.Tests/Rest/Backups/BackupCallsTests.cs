using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Backup.Restoring;
using Holdfast.Rest.Backups;
using Holdfast.Rest.Tests.Hosting;

namespace Holdfast.Rest.Tests.Backups;

public sealed class BackupCallsTests : HostedTest
{
    [Theory]
    [InlineData("GET", "/v1/backups", "")]
    [InlineData("POST", "/v1/backups", "")]
    [InlineData("POST", "/v1/restore", "{}")]
    public async Task Without_a_place_for_backups_the_answer_names_the_option(string method, string path, string body)
    {
        Answer answer = await Host.SendAsync(method, path, Bytes(body));
        Assert.Equal(404, answer.Status);
        Assert.Contains("--backups", answer.Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("clear", "shop/carts/", "shop/carts/")]
    [InlineData("clear", "hr/fired/", "(hidden)")]
    [InlineData("clear", "", "")]
    [InlineData("flushdb", "3", "3")]
    public void A_restore_point_shows_its_prefix_only_to_users_who_may_read_it(string cause, string scope, string shown)
    {
        var point = new RestorePoint("name", cause, scope, DateTimeOffset.UnixEpoch, 1, IsExact: true);
        User shop = UserWords.Apply(new User("shop"), ["~shop/*", "+save"]).User!;
        Assert.Equal((shown, scope), (BackupCalls.Describe(point, shop).Scope, BackupCalls.Describe(point, User.Open).Scope));
    }

    [Theory]
    [InlineData("~shop/*", false)]
    [InlineData("%R~*", false)]
    [InlineData("~*", true)]
    [InlineData("resetkeys", true)]
    public void A_user_who_is_limited_to_some_keys_may_not_restore(string keys, bool isAllowed) =>
        Assert.Equal(isAllowed, BackupCalls.CheckKeyRights(UserWords.Apply(new User("ops"), [keys, "+save"]).User!) is null);

    [Theory]
    [InlineData("""{"pattern":"","replace":true}""", "'pattern' is empty")]
    [InlineData("""{"database":16}""", "'database'")]
    [InlineData("""{"database":-1}""", "'database'")]
    [InlineData("""{"at":"-1w"}""", "-1d")]
    [InlineData("""{"at":"03/04"}""", "'at'")]
    [InlineData("""{"at":"-1d","point":"before-clear"}""", "not both")]
    [InlineData("""{"missing":true,"replace":true}""", "not both")]
    [InlineData("""{"pattern":"*","encoding":"base64"}""", "'pattern'")]
    [InlineData("""{"keyspace":"default","database":0}""", "be combined")]
    public async Task An_invalid_restore_is_refused_with_its_cause(string body, string cause)
    {
        Answer answer = await Host.SendAsync("POST", "/v1/restore", Bytes(body));
        Assert.Equal(400, answer.Status);
        Assert.Contains(cause, answer.Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("-1d", 24 * 60)]
    [InlineData("-90m", 90)]
    [InlineData("1970-01-01T01:00:00+02:00", 60)]
    [InlineData("1969-12-31T23:59:00", 1)]
    public void The_time_of_a_restore_is_relative_or_absolute(string at, int minutesAgo)
    {
        Assert.Null(RestoreRequest.Read(new RestoreBody(null, at, null, null, null), DateTimeOffset.UnixEpoch, out RestoreOptions options));
        Assert.Equal(DateTimeOffset.UnixEpoch.AddMinutes(-minutesAgo), options.At);
    }

    [Fact]
    public async Task A_change_of_the_schedule_keeps_what_it_does_not_name()
    {
        Answer answer = await Host.SendAsync("PATCH", "/v1/backups", Bytes("""{"every":"30s","paused":true}"""));
        Assert.Equal("""{"every":"30s","copy_every":"1d","keep":"14d","paused":true}""", answer.Text);
        PlacementChange change = Assert.Single(Gate.Placed);
        Assert.Equal((PlacementChangeKind.ScheduleBackups, "30 86400 1209600 paused"), (change.Kind, change.Backups));
    }

    [Theory]
    [InlineData("""{"every":"0s"}""", "every")]
    [InlineData("""{"every":"1500ms"}""", "every")]
    [InlineData("""{"copy_every":"5s"}""", "copy_every")]
    [InlineData("""{"keep":"long"}""", "keep")]
    public async Task A_time_that_can_not_be_is_refused_by_its_name(string body, string name)
    {
        Answer answer = await Host.SendAsync("PATCH", "/v1/backups", Bytes(body));
        Assert.Equal(400, answer.Status);
        Assert.Contains($"'{name}'", answer.Text, StringComparison.Ordinal);
    }
}
