namespace Holdfast.Access.Tests.Users;

public sealed class RolesTests
{
    [Theory]
    [InlineData("reader")]
    [InlineData("writer", "app1/")]
    [InlineData("admin", "a*b?[c]\\\\", "\\", "ü/")]
    public void A_role_is_recognized_by_its_rules(string role, params string[] prefixes)
    {
        User user = Made([.. Roles.Find(role, prefixes)!]);

        Assert.Equal(role, Roles.Recognize(user)?.Role);
        Assert.Equal(prefixes, Roles.Recognize(user with { IsOn = false, TakesCertificate = true })?.Prefixes);
    }

    [Theory]
    [InlineData("reader", "on %R~a/* &a/* +@read")]
    [InlineData("writer", "on ~a/* &a/* +@read +@write")]
    [InlineData("reader", "on %R~a/* &a/* +@read +@pubsub -publish -spublish")]
    [InlineData("writer", "on ~a/* &a/* +@read +@write +@pubsub")]
    public void A_role_is_recognized_by_the_rules_that_it_had_before_there_were_channels_or_scripts(string role, string words) =>
        Assert.Equal(role, Roles.Recognize(Made([.. words.Split(' '), "+@connection", "+@transaction", "+info", "+time", "+cluster", "+acl|whoami", "-@admin"]))?.Role);

    [Fact]
    public void The_default_user_of_an_open_cluster_is_an_administrator_of_all_keys() => Assert.Equal(("admin", 0), (Roles.Recognize(User.Open)?.Role, Roles.Recognize(User.Open)?.Prefixes.Count));

    [Theory]
    [InlineData("-del")]
    [InlineData("~shared")]
    [InlineData("%R~other/*")]
    [InlineData("&other*")]
    [InlineData("nocommands")]
    public void One_rule_more_makes_them_rules_of_its_own(string rule) => Assert.Null(Roles.Recognize(Made([.. Roles.Find("writer", ["app1/"])!, rule])));

    private static User Made(string[] words) => UserWords.Apply(new User("ada"), words).User!;
}
