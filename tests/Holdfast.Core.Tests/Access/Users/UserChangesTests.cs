using Holdfast.Api;

namespace Holdfast.Access.Tests.Users;

public sealed class UserChangesTests
{
    private static readonly string Hash = SecretText.Hash("one").ToString();
    private readonly UserDirectory _users = new(1, [new User("ada") { IsOn = true, Secrets = [new Secret("first", SecretText.Hash("one"), 5, 0)] }], default);

    [Theory]
    [InlineData(UserChangeKind.Add, "ada", FaultCode.AlreadyExists)]
    [InlineData(UserChangeKind.Update, "bob", FaultCode.NotFound)]
    [InlineData(UserChangeKind.Remove, "bob", FaultCode.NotFound)]
    [InlineData(UserChangeKind.Remove, "default", FaultCode.BadRequest)]
    [InlineData(UserChangeKind.Set, "", FaultCode.BadRequest)]
    [InlineData(UserChangeKind.Set, "a b", FaultCode.BadRequest)]
    public void A_change_that_does_not_fit_the_users_is_refused(UserChangeKind kind, string name, FaultCode fault) =>
        Assert.Equal(fault, UserChanges.Apply(_users, new UserChange { Kind = kind, Name = name }).Fault?.Code);

    [Theory]
    [InlineData(true, true, null)]
    [InlineData(true, false, FaultCode.AlreadyExists)]
    [InlineData(false, true, FaultCode.AlreadyExists)]
    public void A_first_definition_does_not_replace_a_protected_user(bool isOn, bool needsNoSecret, FaultCode? fault)
    {
        UserDirectory users = new(1, [new User(User.DefaultName) { IsOn = isOn, NeedsNoSecret = needsNoSecret }], default);
        UserChange change = new() { Kind = UserChangeKind.Set, Name = User.DefaultName, Rules = ["on", "#" + Hash], Force = true };
        Assert.Equal(fault, UserChanges.Apply(users, change with { OnlyIfUnprotected = true }).Fault?.Code);
    }

    [Fact]
    public void A_generated_secret_of_another_user_is_refused_so_that_it_keeps_working_as_a_token() =>
        Assert.Equal(FaultCode.AlreadyExists, Apply(new UserChange { Kind = UserChangeKind.Set, Name = "bob", Rules = ["#" + Hash] }).Fault?.Code);

    [Fact]
    public void A_secret_takes_the_place_of_the_one_with_its_name()
    {
        User user = Apply(new UserChange { Kind = UserChangeKind.Update, Name = "ada", AddSecrets = [new SecretRecord("first", SecretText.Hash("two").ToString(), 7, 9)] }).User!;
        Assert.Equal([new Secret("first", SecretText.Hash("two"), 7, 9)], user.Secrets);
    }

    [Theory]
    [InlineData(true, "off")]
    [InlineData(true, "resetpass")]
    [InlineData(false, "+get")]
    public void Sessions_of_browsers_end_with_what_was_good_for_a_login(bool ends, string word) =>
        Assert.Equal(ends ? 50 : 0, Apply(new UserChange { Kind = UserChangeKind.Update, Name = "ada", Rules = [word], AskedMs = 50 }).User!.SessionsFromMs);

    [Theory]
    [InlineData("new", "on")]
    [InlineData(User.DefaultName, "resetpass")]
    public void Sessions_are_not_those_of_a_new_user_with_an_old_name_nor_of_the_default_user_once_it_has_a_secret(string name, string word) =>
        Assert.Equal(50, Apply(new UserChange { Kind = UserChangeKind.Set, Name = name, Rules = [word], AskedMs = 50, Force = true })
            .User!.SessionsFromMs);

    [Fact]
    public void That_a_secret_was_used_changes_nothing_else()
    {
        User user = Apply(new UserChange { Kind = UserChangeKind.Update, Name = "ada", AskedMs = 50, UsedSecrets = new Dictionary<string, long> { ["first"] = 40, ["gone"] = 41 } }).User!;
        Assert.Equal((40L, 0L), (Assert.Single(user.Secrets).UsedMs, user.SessionsFromMs));
    }

    private (User? User, Fault? Fault) Apply(UserChange change) => UserChanges.Apply(_users, change);
}
