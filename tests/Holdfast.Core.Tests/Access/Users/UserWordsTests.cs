namespace Holdfast.Access.Tests.Users;

public sealed class UserWordsTests
{
    [Theory]
    [InlineData("on ~app1/* +@read", "on ~app1/* -@all +@read")]
    [InlineData("on allkeys allcommands", "on ~* +@all")]
    [InlineData("+@read -get +GET", "off -@all +@read +get")]
    [InlineData("+get +@all -flushall", "off +@all -flushall")]
    [InlineData("%R~a* %w~b* %RW~c* %wr~c*", "off %R~a* %W~b* ~c* -@all")]
    [InlineData("~a* resetkeys ~b* &news resetchannels &chat", "off ~b* &chat -@all")]
    [InlineData("on cert reset", "off -@all")]
    [InlineData("+@all -SHUTDOWN -module|load -cluster -etcd|write -clear", "off +@all -shutdown -module|load -cluster -etcd|write -clear")]
    [InlineData("(~a* +get) +ping ( &c allkeys alldbs ) ()", "off -@all +ping (~a* -@all +get) (~* &c -@all) (-@all)")]
    [InlineData("(+get) clearselectors alldbs (+set)", "off -@all (-@all +set)")]
    [InlineData("+@Bloom -@array (+@timeseries)", "off -@all +@bloom -@array (-@all +@timeseries)")]
    [InlineData("-ft.config +ts.add +vsim +commandlog|get +select|0", "off -@all -ft.config +ts.add +vsim +commandlog|get +select|0")]
    [InlineData("(+get) reset", "off -@all")]
    public void Words_change_a_user_in_their_order(string words, string expected) =>
        Assert.Equal(expected, string.Join(' ', Apply(words).Words));

    [Theory]
    [InlineData("+@nonsense")]
    [InlineData("-flushal")]
    [InlineData("-config|sett")]
    [InlineData("-get|x")]
    [InlineData("+config|sett")]
    [InlineData("+@blom")]
    [InlineData("+ts.ad")]
    [InlineData("-ft.serch")]
    [InlineData("-client|")]
    [InlineData("~")]
    [InlineData("%X~a*")]
    [InlineData("%RR~a*")]
    [InlineData("#abc")]
    [InlineData("(+@read ~a*")]
    [InlineData("(on)")]
    [InlineData("((+get))")]
    [InlineData("(+flushal)")]
    [InlineData("(+get ~\"a\")")]
    [InlineData("db=0")]
    [InlineData("resetdbs")]
    [InlineData("(+get DB=1,2)")]
    [InlineData("hello")]
    public void A_word_that_is_none_changes_nothing_and_is_named(string word)
    {
        (User? user, string problem) = UserWords.Apply(new User("ada"), ["on", word]);
        Assert.Null(user);
        Assert.StartsWith($"'{word}': ", problem, StringComparison.Ordinal);
    }

    [Fact]
    public void The_words_of_a_user_make_the_same_user()
    {
        User user = Apply("on ~app1/* %R~shared/* &news +@read +@write -del +client|id");
        Assert.True(Apply(string.Join(' ', user.Words)).HasRightsOf(user));
    }

    [Fact]
    public void A_user_that_needs_no_secret_has_none()
    {
        string hash = SecretText.Hash("secret").ToString();
        User user = UserWords.Apply(User.Open, ["#" + hash]).User!;
        Assert.False(user.NeedsNoSecret);
        Assert.Single(user.Secrets);
        Assert.Empty(UserWords.Apply(user, ["nopass"]).User!.Secrets);
        Assert.Empty(UserWords.Apply(user, ["!" + hash]).User!.Secrets);
    }

    [Fact]
    public void A_user_has_no_more_rules_than_can_be_looked_through() =>
        Assert.Null(UserWords.Apply(new User("ada"), Enumerable.Range(0, UserWords.MaxRules + 1).Select(i => $"~{i}*")).User);

    [Fact]
    public void Selectors_share_the_limit_on_rules() =>
        Assert.Null(UserWords.Apply(new User("ada"), Enumerable.Repeat("()", UserWords.MaxRules)).User);

    [Fact]
    public void A_selector_is_stored_as_one_word_so_that_an_older_version_skips_all_of_it()
    {
        string[] stored = [.. Apply("on ~a (~b)* +get +@write)").Words];
        Assert.Equal(["on", "~a", "-@all", "(~b)* -@all +get +@write)"], stored);
        Assert.Equal(stored, stored.Aggregate(new User("ada"), (user, word) => UserWords.Apply(user, [word]).User!).Words);
    }

    private static User Apply(string words) => UserWords.Apply(new User("ada"), words.Split(' ')).User!;
}
