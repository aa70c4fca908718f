using System.Text;
using Holdfast.Api;

namespace Holdfast.Access.Tests.Keys;

public sealed class KeyNamesTests
{
    private static readonly User Shop = UserWords.Apply(new User("shop"), ["~shop/*", "%W~log/*"]).User!;

    [Theory]
    [InlineData("shop/", true)]
    [InlineData("shop/carts/with/a/name/that/is/too/long/to/be/quoted/in/full/by/an/event/", true)]
    [InlineData("shop", false)]
    [InlineData("log/", false)]
    [InlineData("hr/o'brien", false)]
    [InlineData("shop/' and 'hr/", false)]
    public void A_deleted_prefix_is_shown_only_to_users_who_may_read_it(string prefix, bool isShown)
    {
        string text = RequestAudit.DescribeClear(Encoding.UTF8.GetBytes(prefix)).Done + ": 7";
        var happened = new ClusterEvent(1, EventKind.Data, EventLevel.Info, text);

        Assert.Equal(isShown ? text : "All keys with the prefix (hidden) were deleted: 7", KeyNames.Show(happened, Shop));
        Assert.Equal(text, KeyNames.Show(happened, User.Open));
    }

    [Theory]
    [InlineData("key", "hr/pay", 1, "User 'o'k' was refused (hidden): no right to the key")]
    [InlineData("key", "hr/pay", 2, "User 'o'k' was refused 2 times, first (hidden): no right to the key")]
    [InlineData("channel", "__keyspace@0__:hr/pay", 1, "User 'o'k' was refused (hidden): no right to the channel")]
    [InlineData("command", "flushall", 1, "User 'o'k' was refused 'flushall': no right to the command")]
    public void A_refusal_names_no_key_to_a_user_with_limited_keys(string reason, string what, int times, string shown)
    {
        var story = new AccessStory(null, AccessControl.Open.Clock);
        for (int i = 0; i < times; i++)
        {
            story.Note(new AccessEvent("refusal", "o'k", null, LoginKind.Secret, what, $"no right to the {reason}"));
        }

        SeenEvent seen = Assert.Single(story.Take());
        Assert.Equal(shown, KeyNames.Show(new ClusterEvent(1, seen.Kind, seen.Level, seen.What), Shop));
    }
}
