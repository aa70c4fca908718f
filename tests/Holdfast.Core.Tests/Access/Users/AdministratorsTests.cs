using Holdfast.Api;

namespace Holdfast.Access.Tests.Users;

public sealed class AdministratorsTests
{
    private const long NowMs = 1000;

    private static readonly User Closed = User.Open with { IsOn = false };
    private static readonly User Ops = Administrator("ops");

    [Theory]
    [InlineData("off")]
    [InlineData("reset")]
    [InlineData("resetpass")]
    [InlineData("nocommands")]
    [InlineData("-@admin")]
    [InlineData("-@dangerous")]
    [InlineData("-acl")]
    [InlineData("-acl|setuser")]
    public void The_last_administrator_keeps_that_role_unless_the_change_is_forced(string rule)
    {
        UserChange change = Update with { Rules = [rule] };

        Assert.Contains(UserChange.LockoutWarning, Refusal(change, Closed, Ops), StringComparison.Ordinal);
        Assert.Null(Refusal(change with { Force = true }, Closed, Ops));
        Assert.Null(Refusal(change, Closed, Ops, Administrator("other")));
        Assert.Null(Refusal(change, Ops));
    }

    [Fact]
    public void The_last_administrator_is_not_removed_nor_left_without_a_way_to_log_in()
    {
        Assert.NotNull(Refusal(Update with { Kind = UserChangeKind.Remove }, Closed, Ops));
        Assert.NotNull(Refusal(Update with { RemoveSecrets = ["main"] }, Closed, Ops));
        Assert.NotNull(Refusal(Update with { Password = "" }, Closed, Ops with { Secrets = [], Password = PasswordHash.OfNobody }));
        Assert.NotNull(Refusal(Update with { Rules = ["nocert"] }, Closed, Ops with { Secrets = [], TakesCertificate = true }));
        Assert.NotNull(Refusal(Update with { Name = User.DefaultName, Rules = ["off"] }));
    }

    [Fact]
    public void An_administrator_whose_secret_has_expired_does_not_count() =>
        Assert.NotNull(Refusal(Update with { Rules = ["off"] }, Closed, Ops, Administrator("other", endsMs: NowMs)));

    [Fact]
    public void Changes_that_lose_no_administrator_are_made()
    {
        Assert.Null(Refusal(Update with { Rules = ["-flushall", "resetpass", "#" + SecretText.Hash("next")] }, Closed, Ops));
        Assert.Null(Refusal(Update with { Kind = UserChangeKind.Add, Name = "reader" }, Closed, Ops));
        Assert.Null(Refusal(Update with { Kind = UserChangeKind.Remove }, Closed, Administrator("ops", endsMs: NowMs)));
    }

    private static UserChange Update => new() { Kind = UserChangeKind.Update, Name = "ops", AskedMs = NowMs };

    private static User Administrator(string name, long endsMs = 0) =>
        new(name) { IsOn = true, Permissions = User.Open.Permissions, Secrets = [new Secret("main", SecretText.Hash(name), 0, endsMs)] };

    private static string? Refusal(UserChange change, params User[] users) =>
        UserChanges.Apply(new UserDirectory(1, users, default), change).Fault?.Detail;
}
