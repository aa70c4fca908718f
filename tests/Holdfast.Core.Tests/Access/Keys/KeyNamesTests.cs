using System.Text;
using Holdfast.Api;

namespace Holdfast.Access.Tests.Keys;

public sealed class KeyNamesTests
{
    private static readonly User Shop = UserWords.Apply(new User("shop"), ["~shop/*", "%W~log/*"]).User!;
    private static readonly Caller Someone = new("127.0.0.1:1", true, "resp");

    [Theory]
    [InlineData("shop/", true)]
    [InlineData("shop/carts/with/a/name/that/is/too/long/to/be/quoted/in/full/by/an/event/", true)]
    [InlineData("shop/o'brien", true)]
    [InlineData("shop", false)]
    [InlineData("log/", false)]
    [InlineData("hr/o'brien", false)]
    public void A_deleted_prefix_is_shown_only_to_users_who_may_read_it(string prefix, bool isShown)
    {
        Deed deed = RequestAudit.DescribeClear(Encoding.UTF8.GetBytes(prefix));
        ClusterEvent happened = EventOf(access => access.Note(deed, access.Begin(Someone), AccessEvent.IsDone, keys: 7));
        string text = deed.Done + ": 7";

        Assert.Equal(isShown ? text : "All keys with the prefix (hidden) were deleted: 7", KeyNames.Show(happened, Shop));
        Assert.Equal(text, KeyNames.Show(happened, User.Open));
    }

    [Theory]
    [InlineData("key", "hr/pay", 1, "User 'default' was refused (hidden): no right to the key")]
    [InlineData("key", "hr/pay", 2, "User 'default' was refused 2 times, first (hidden): no right to the key")]
    [InlineData("channel", "__keyspace@0__:hr/pay", 1, "User 'default' was refused (hidden): no right to the channel")]
    [InlineData("channel", "__subkeyspace@0__:hr/pay", 1, "User 'default' was refused (hidden): no right to the channel")]
    [InlineData("command", "flushall", 1, "User 'default' was refused 'flushall': no right to the command")]
    public void A_refusal_names_no_key_to_a_user_with_limited_keys(string reason, string what, int times, string shown)
    {
        ClusterEvent happened = EventOf(access =>
        {
            for (int i = 0; i < times; i++)
            {
                access.Refused(access.Begin(Someone), reason, what);
            }
        });

        Assert.Equal(shown, KeyNames.Show(happened, Shop));
        Assert.Contains($"'{what}'", KeyNames.Show(happened, User.Open), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(EventKind.Data, "(hidden)")]
    [InlineData(EventKind.Access, "(hidden)")]
    [InlineData(EventKind.Cluster, "Any text")]
    public void An_event_of_an_older_version_is_hidden_whole_if_its_kind_can_name_keys(EventKind kind, string shown)
    {
        var happened = new ClusterEvent(1, kind, EventLevel.Info, "Any text");

        Assert.Equal(shown, KeyNames.Show(happened, Shop));
        Assert.Equal("Any text", KeyNames.Show(happened, User.Open));
    }

    private static ClusterEvent EventOf(Action<AccessControl> act)
    {
        var story = new AccessStory(null, AccessControl.Open.Clock);
        act(new AccessControl(static () => UserDirectory.Open, AccessControl.Open.Clock, story) { TakesStrangers = true });
        SeenEvent seen = Assert.Single(story.Take());
        return new ClusterEvent(1, seen.Kind, seen.Level, seen.What) { Key = seen.Key };
    }
}
