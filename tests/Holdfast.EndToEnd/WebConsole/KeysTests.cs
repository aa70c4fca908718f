using Holdfast.EndToEnd.Harness;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Holdfast.EndToEnd.WebConsole;

[Collection(nameof(ConsoleTests))]
[Trait("Tier", "Extended")]
public sealed class KeysTests(SteadyCluster steady, Browser browser)
{
    private const int LargeBytes = 16 * 1024 * 1024;

    private Cluster Cluster => steady.Nodes;

    [FactNeeding(Browser.Program)]
    public async Task A_key_is_created_read_changed_and_deleted()
    {
        IPage page = await browser.OpenAsync(Cluster, 0, "keys?prefix=made/");
        await Button(page, "New key").ClickAsync();
        ILocator dialog = page.GetByRole(AriaRole.Dialog, new() { Name = "New key" });
        await dialog.GetByLabel("Key", new() { Exact = true }).FillAsync("made/here");
        await dialog.GetByLabel("Value").FillAsync("""{"count":1}""");
        await Button(dialog, "Create").ClickAsync();

        await Expect(Value(page)).ToHaveTextAsync("""{ "count": 1 }""");
        Assert.Equal("""{"count":1}""", await Cluster.Clients[1].GetAsync("made/here"));

        await Button(page, "Edit").ClickAsync();
        await page.GetByRole(AriaRole.Textbox, new() { Name = "Value" }).FillAsync("""{"count":2}""");
        await Button(page, "Save").ClickAsync();
        await Expect(page.GetByText("Saved as revision")).ToBeVisibleAsync();
        Assert.Equal("""{"count":2}""", await Cluster.Clients[2].GetAsync("made/here"));

        await Button(page, "Delete…").ClickAsync();
        await Button(page.GetByRole(AriaRole.Dialog), "Delete").ClickAsync();
        await Expect(page.GetByText("Deleted made/here")).ToBeVisibleAsync();
        Assert.Null(await Cluster.Clients[0].GetAsync("made/here"));
        await Button(page, "Undo").ClickAsync();
        await Expect(page.GetByText("Restored made/here")).ToBeVisibleAsync();
        Assert.Equal("""{"count":2}""", await Cluster.Clients[0].GetAsync("made/here"));
    }

    [FactNeeding(Browser.Program)]
    public async Task What_a_list_set_sorted_set_or_hash_holds_is_shown()
    {
        foreach (string command in new[] { """["RPUSH","kinds/queue","a","<b>b</b>"]""", """["HSET","kinds/cart","apples","3"]""", """["ZADD","kinds/board","7.5","ada"]""", """["SADD","kinds/tags","red"]""" })
        {
            await Cluster.Clients[1].CommandAsync(command);
        }

        IPage page = await browser.OpenAsync(Cluster, 0, "keys?prefix=kinds/");
        ILocator elements = page.GetByRole(AriaRole.Table, new() { Name = "Elements" });
        foreach ((string key, string type, string shown) in new[] { ("queue", "list", "0a1<b>b</b>"), ("cart", "hash", "apples3"), ("board", "sorted set", "0ada7.5"), ("tags", "set", "red") })
        {
            await page.GetByRole(AriaRole.Link, new() { Name = $"kinds/{key}" }).ClickAsync();
            await Expect(page.Locator(".facts")).ToContainTextAsync(type);
            await Expect(elements.Locator("tbody")).ToHaveTextAsync(shown);
        }

        await Button(page, "Delete…").ClickAsync();
        await Button(page.GetByRole(AriaRole.Dialog), "Delete").ClickAsync();
        await Expect(page.GetByText("Deleted kinds/tags")).ToBeVisibleAsync();
    }

    [FactNeeding(Browser.Program)]
    public async Task A_hash_shows_when_its_fields_expire()
    {
        await Cluster.Clients[1].CommandAsync("""["HSET","expiring/cart","apples","3","pears","4"]""");
        await Cluster.Clients[1].CommandAsync("""["HEXPIRE","expiring/cart","9000","FIELDS","1","pears"]""");

        IPage page = await browser.OpenAsync(Cluster, 0, "keys?key=expiring/cart");
        ILocator rows = page.GetByRole(AriaRole.Table, new() { Name = "Elements" }).Locator("tbody tr");
        await Expect(rows.Filter(new() { HasText = "apples" })).ToHaveTextAsync("apples3never");
        await Expect(rows.Filter(new() { HasText = "pears" })).ToContainTextAsync("pears4in 2");
    }

    [FactNeeding(Browser.Program)]
    public async Task A_stream_is_read_edited_and_watched_with_its_groups()
    {
        foreach (string command in new[]
        {
            """["XADD","events/orders","1-1","item","<b>tea</b>"]""", """["XADD","events/orders","2-1","item","rice"]""", """["XADD","events/orders","3-1","item","salt"]""",
            """["XGROUP","CREATE","events/orders","<i>billing</i>","0"]""", """["XREADGROUP","GROUP","<i>billing</i>","ada","COUNT","2","STREAMS","events/orders",">"]""",
        })
        {
            await Cluster.Clients[1].CommandAsync(command);
        }

        IPage changes = await browser.OpenAsync(Cluster, 1, "changes?prefix=events/");
        IPage page = await browser.OpenAnotherAsync(Cluster, 0, "keys?key=events/orders");
        ILocator dialog = page.GetByRole(AriaRole.Dialog);
        await Expect(page.Locator("a.key .badge")).ToHaveTextAsync("stream");
        await Expect(Rows(page, "Entries")).ToHaveTextAsync(["3-1itemsalt", "2-1itemrice", "1-1item<b>tea</b>"]);
        await Expect(changes.GetByText("Live, showing the last")).ToBeVisibleAsync();

        await Button(page, "Groups").ClickAsync();
        await Expect(Rows(page, "Groups").Locator("td")).ToHaveTextAsync(["<i>billing</i>", "1", "2", "1", "2-1"]);
        await Expect(Rows(page, "Consumers")).ToContainTextAsync(["ada2"]);
        await Button(page, "Acknowledge 1-1…").ClickAsync();
        await Button(dialog, "Acknowledge").ClickAsync();
        await Expect(Rows(page, "Pending entries").Locator(".pick")).ToHaveTextAsync(["2-1"]);

        await Button(page, "Entries").ClickAsync();
        await Button(page, "Add an entry…").ClickAsync();
        await dialog.GetByLabel("Field").FillAsync("item");
        await dialog.GetByLabel("Value").FillAsync("milk");
        await dialog.GetByLabel("ID").FillAsync("4-1");
        await Button(dialog, "Add").ClickAsync();
        await Button(page, "Delete entry 3-1…").ClickAsync();
        await Button(dialog, "Delete").ClickAsync();
        await Button(page, "Trim…").ClickAsync();
        await dialog.GetByLabel("Entries to keep").FillAsync("2");
        await Button(dialog, "Trim").ClickAsync();

        await Expect(Rows(page, "Entries")).ToHaveTextAsync(["4-1itemmilk", "2-1itemrice"]);
        await Expect(changes.Locator(".told")).ToHaveTextAsync(["trimmed up to 1-1", "deleted 3-1", "added 4-1 with item = milk", "1-1 no longer pending in <i>billing</i>"]);
    }

    [FactNeeding(Browser.Program)]
    public async Task A_save_never_overwrites_what_its_writer_has_not_seen()
    {
        await Cluster.PutAsync(0, "shared/note", "first");
        IPage page = await browser.OpenAsync(Cluster, 0, "keys?prefix=shared/&key=shared/note");
        await Button(page, "Edit").ClickAsync();
        await page.GetByRole(AriaRole.Textbox, new() { Name = "Value" }).FillAsync("mine");
        await Cluster.PutAsync(1, "shared/note", "theirs");
        await Button(page, "Save").ClickAsync();

        await Expect(page.GetByText("This key was changed while you edited it.")).ToBeVisibleAsync();
        await Expect(page.GetByRole(AriaRole.Region, new() { Name = "In the cluster" })).ToContainTextAsync("theirs");
        await Expect(page.GetByRole(AriaRole.Region, new() { Name = "Yours" })).ToContainTextAsync("mine");
        Assert.Equal("theirs", await Cluster.Clients[0].GetAsync("shared/note"));

        await Button(page, "Overwrite with yours").ClickAsync();
        await Expect(page.GetByText("Saved as revision")).ToBeVisibleAsync();
        Assert.Equal("mine", await Cluster.Clients[0].GetAsync("shared/note"));
    }

    [FactNeeding(Browser.Program)]
    public async Task All_keys_with_a_prefix_are_deleted_once_it_was_typed()
    {
        foreach (int i in Enumerable.Range(0, 30))
        {
            await Cluster.PutAsync(0, $"many/{i}", "x");
        }

        await Cluster.PutAsync(0, "many-more", "x");
        IPage page = await browser.OpenAsync(Cluster, 1, "keys?prefix=many/");
        await Button(page, "Delete them all…").ClickAsync();
        ILocator dialog = page.GetByRole(AriaRole.Dialog, new() { Name = "Delete 30 keys?" });
        ILocator final = Button(dialog, "Delete 30 keys");
        await Expect(final).ToBeDisabledAsync();
        await dialog.GetByRole(AriaRole.Textbox).FillAsync("many/");
        await final.ClickAsync();

        await Expect(page.GetByText("30 keys under many/ deleted")).ToBeVisibleAsync();
        Assert.Equal((null, "x"), (await Cluster.Clients[0].GetAsync("many/7"), await Cluster.Clients[0].GetAsync("many-more")));
    }

    [FactNeeding(Browser.Program)]
    public async Task Of_a_large_value_the_beginning_is_shown()
    {
        await Cluster.PutAsync(0, "large/one", new string('a', LargeBytes));
        IPage page = await browser.OpenAsync(Cluster, 0, "keys?prefix=large/&key=large/one");

        await Expect(page.GetByText("Showing the first 64.0 KiB of 16.0 MiB")).ToBeVisibleAsync();
        Assert.InRange((await Value(page).TextContentAsync())!.Length, 65_536, 70_000);
    }

    [FactNeeding(Browser.Program)]
    public async Task A_million_keys_are_scrolled_through()
    {
        // On the shared cluster, the keys would be written three times, and deleted again.
        await using Cluster alone = await Cluster.StartAsync(nodes: 1);
        await alone.FillAsync(0, "endless/", commands: 1000, keysEach: 1000);
        IPage page = await browser.OpenAsync(alone, 0, "keys?prefix=endless/");
        ILocator list = page.Locator(".keys .rows");
        ILocator rows = list.Locator("a.key");
        await Expect(rows.First).ToContainTextAsync("endless/{0}0");
        for (int leap = 0; leap < 10; leap++)
        {
            string last = (await rows.Last.TextContentAsync())!;
            await list.EvaluateAsync("list => { list.scrollTop = list.scrollHeight; }");
            await Expect(rows.Last).Not.ToHaveTextAsync(last);
            await Expect(rows.Last).ToContainTextAsync("endless/");
            Assert.InRange(await rows.CountAsync(), 1, 200);
        }

        await list.EvaluateAsync("list => { list.scrollTop = 0; }");
        await Expect(rows.First).ToContainTextAsync("endless/{0}0");
    }

    private static ILocator Button(IPage page, string name) => page.GetByRole(AriaRole.Button, new() { Name = name, Exact = true });

    private static ILocator Button(ILocator place, string name) => place.GetByRole(AriaRole.Button, new() { Name = name, Exact = true });

    private static ILocator Rows(IPage page, string table) => page.GetByRole(AriaRole.Table, new() { Name = table, Exact = true }).Locator("tbody tr");

    private static ILocator Value(IPage page) => page.GetByRole(AriaRole.Region, new() { Name = "Value" });
}
