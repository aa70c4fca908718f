using Holdfast.Rest.Tests.Fakes;
using Holdfast.Rest.Tests.Hosting;

namespace Holdfast.Rest.Tests.Watching;

public sealed class WatchRightsTests : WatchTest
{
    [Theory]
    [InlineData("")]
    [InlineData("?prefix=a")]
    public async Task Only_what_the_user_may_read_is_told(string query)
    {
        Users.SetRole("ada", "reader", "app1/");
        using WatchClient client = await WatchClient.StartAsync(Host, query, FakeUsers.As("ada"));
        await JoinedAsync(client, "app1/joined");
        Changes.Put(0, "app2/a", "hidden");
        Changes.Delete(1, "app2/b");
        Changes.Expire(1, "ap");
        Changes.Put(0, "app1/a", "1");

        Assert.Equal("app1/a", (await client.NextChangeAsync()).Key);
    }

    [Fact]
    public async Task The_keys_of_a_selector_that_may_not_watch_are_left_out()
    {
        Users.Set("ada", "on ~app2/* +set (~app1/* +@read)");
        using WatchClient client = await WatchClient.StartAsync(Host, "", FakeUsers.As("ada"));
        await JoinedAsync(client, "app1/joined");
        Changes.Put(0, "app2/a", "hidden");
        Changes.Put(0, "app1/a", "1");

        Assert.Equal("app1/a", (await client.NextChangeAsync()).Key);
    }

    [Fact]
    public async Task Neither_does_the_history_tell_more()
    {
        Users.SetRole("ada", "reader", "app1/");
        for (int i = 0; i < 20; i++)
        {
            Changes.Put(0, $"app{i % 3}/{i}", "1");
        }

        Changes.PageItems = 4;
        using WatchClient client = await WatchClient.StartAsync(Host, "?from=" + Token16(), FakeUsers.As("ada"));

        Assert.Equal([1, 4, 7, 10, 13, 16, 19], (await client.NextChangesAsync(7)).Select(told => int.Parse(told.Key!["app1/".Length..])));
    }

    [Theory]
    [InlineData("?prefix=app2/")]
    [InlineData("?prefix=b")]
    public async Task A_prefix_of_which_nothing_may_be_read_is_refused(string query)
    {
        Users.SetRole("ada", "reader", "app1/");
        Answer answer = await Host.SendAsync("GET", "/v1/watch" + query, FakeUsers.As("ada"));

        Assert.Equal(403, answer.Status);
        Assert.Contains("User 'ada' may not read keys with this prefix.", answer.Text);
    }

    [Fact]
    public async Task A_watch_goes_by_the_users_as_they_are()
    {
        Users.SetRole("ada", "reader", "app1/", "app2/");
        using WatchClient client = await WatchClient.StartAsync(Host, "", FakeUsers.As("ada"));
        await JoinedAsync(client, "app1/joined");
        Users.SetRole("ada", "reader", "app2/");
        Changes.Put(0, "app1/a", "hidden");
        Changes.Put(0, "app2/a", "1");

        Assert.Equal("app2/a", (await client.NextChangeAsync()).Key);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_watch_ends_once_its_user_may_read_nothing_of_it(bool isRemoved)
    {
        Users.SetRole("ada", "reader", "app1/");
        using WatchClient client = await WatchClient.StartAsync(Host, "?prefix=app1/", FakeUsers.As("ada"));
        await JoinedAsync(client, "app1/joined");
        if (isRemoved)
        {
            Users.Remove("ada");
        }
        else
        {
            Users.SetRole("ada", "reader", "app2/");
        }

        Changes.Put(0, "app1/a", "hidden");
        Assert.Null(await AdvanceUntilAsync(client.NextAsync()));
    }
}
