using System.Text.Json;
using System.Text.Json.Nodes;
using Holdfast.EndToEnd.Harness;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Holdfast.EndToEnd.WebConsole;

[Collection(nameof(ConsoleTests))]
[Trait("Tier", "Extended")]
public sealed class CollectionsTests(SteadyCluster steady, Browser browser) : IAsyncLifetime
{
    private IPage? _page;

    private IPage Page => _page ?? throw new InvalidOperationException("No page is open.");

    private ILocator Dialog => Page.GetByRole(AriaRole.Dialog);

    private ILocator Rows => Page.GetByRole(AriaRole.Table, new() { Name = "Elements" }).Locator("tbody tr");

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _page?.CloseAsync() ?? Task.CompletedTask;

    [FactNeeding(Browser.Program)]
    public async Task A_field_is_saved_unless_it_has_changed_and_the_input_is_never_lost()
    {
        await RunAsync("HSET", "edited/cart", "apples", "3", "pears", "4", new { base64 = "/wA=" }, new { base64 = "gA0K" });
        await RunAsync("HEXPIRE", "edited/cart", 9000, "FIELDS", 1, "apples");
        await OpenAsync("keys?key=edited/cart");
        await Expect(Rows).ToHaveCountAsync(3);
        await ExpectAccessibleAsync("A hash");

        await ClickAsync("Edit apples…");
        await FillAsync("Value", "mine");
        await ExpectAccessibleAsync("The editor");
        await RunAsync("HINCRBY", "edited/cart", "apples", 1);
        await ClickAsync("Save");
        await Expect(Dialog.GetByRole(AriaRole.Region)).ToContainTextAsync(["4", "mine"]);
        await ExpectAccessibleAsync("A conflict");
        Assert.Equal("4", await RunAsync("HGET", "edited/cart", "apples"));

        // The draft survives a reload, and a change to another field is no conflict.
        await ClickAsync("Continue editing");
        await ClickAsync("Cancel");
        Page.Dialog += (_, question) => _ = question.AcceptAsync();
        await Page.ReloadAsync();
        await ClickAsync("Continue editing");
        await RunAsync("HINCRBY", "edited/cart", "pears", 1);
        await SubmitAsync("Save");
        Assert.Equal("mine 5", await RunAsync("HMGET", "edited/cart", "apples", "pears"));
        Assert.InRange(await NumberAsync("HTTL", "edited/cart", "FIELDS", 1, "apples"), 8000, 9000);

        await ClickAsync(@"Edit \xFF\x00…");
        await Dialog.GetByLabel("Expires").SelectOptionAsync("In 1 hour");
        await SubmitAsync("Save");
        Assert.Equal("gA0K", await RunAsync("HGET", "edited/cart", new { base64 = "/wA=" }));
        Assert.InRange(await NumberAsync("HTTL", "edited/cart", "FIELDS", 1, new { base64 = "/wA=" }), 3000, 3600);

        await ClickAsync("Add field…");
        await FillAsync("Field", "pears");
        await FillAsync("Value", "9");
        await ClickAsync("Add");
        await Expect(Dialog.GetByText("This field already exists.")).ToBeVisibleAsync();
        await FillAsync("Field", "plums");
        await SubmitAsync("Add");

        await ClickAsync("Remove plums…");
        await RunAsync("HINCRBY", "edited/cart", "plums", 1);
        await ClickAsync("Remove");
        await Expect(Dialog.GetByText("This field has changed since it was loaded.")).ToBeVisibleAsync();
        Assert.Equal("10", await RunAsync("HGET", "edited/cart", "plums"));
        await SubmitAsync("Remove");
        Assert.Equal("0", await RunAsync("HEXISTS", "edited/cart", "plums"));
    }

    [FactNeeding(Browser.Program)]
    public async Task A_JSON_document_is_edited_without_losing_digits_its_TTL_or_another_change()
    {
        const string Key = "edited/document";
        const string Mine = """{"id":9007199254740993,"price":1.0,"tags":["<b>é</b>"]}""";
        await RunAsync("SET", "edited/a-string", "1");
        await OpenAsync("keys?prefix=edited/");
        await ClickAsync("New key");
        await FillAsync("Key", Key);
        await Dialog.GetByLabel("Type").SelectOptionAsync("JSON");
        await Dialog.GetByLabel("Expires").SelectOptionAsync("In 1 hour");
        await FillAsync("Value", """{"id":1}""");
        await SubmitAsync("Create");
        await Page.GetByLabel("Filter by type").SelectOptionAsync("JSON");
        await Expect(Page.Locator(".rows .badge")).ToHaveTextAsync(["JSON"]);

        await ClickAsync("Edit…");
        await FillAsync("Value", "{");
        await ClickAsync("Save");
        await Expect(Dialog.GetByRole(AriaRole.Alert)).ToContainTextAsync("line 1");
        await FillAsync("Value", Mine);
        await ClickAsync("Cancel");
        await RunAsync("JSON.SET", Key, "$.id", "777");
        await ClickAsync("Continue editing");
        await ClickAsync("Save");
        await Expect(Dialog.GetByRole(AriaRole.Region)).ToContainTextAsync(["777", "price"]);
        await SubmitAsync("Overwrite with yours");
        ILocator value = Page.GetByRole(AriaRole.Region, new() { Name = "Value" });
        await Expect(value).ToHaveTextAsync("""{ "id": 9007199254740993, "price": 1.0, "tags": [ "<b>é</b>" ] }""");
        await ExpectAccessibleAsync("A document");
        Assert.Equal(Mine, await RunAsync("JSON.GET", Key));

        await RunAsync("JSON.SET", Key, "$.long", $"\"{new string('x', 1 << 20)}\"");
        await SearchAsync("Path", "$");
        await Expect(Page.GetByText("Too large to show", new() { Exact = true })).ToBeVisibleAsync();
        await SearchAsync("Path", "$[");
        await Expect(Page.GetByLabel("Path")).ToHaveAttributeAsync("aria-invalid", "true");
        await SearchAsync("Path", "$.tags");
        await ClickAsync("Edit…");
        await FillAsync("Value", "[2.0]");
        await RunAsync("JSON.SET", Key, "$.id", "8");
        await SubmitAsync("Save");
        await Expect(value).ToHaveTextAsync("[ 2.0 ]");
        Assert.Equal("8", await RunAsync("JSON.GET", Key, ".id"));
        Assert.InRange(await NumberAsync("TTL", Key), 3000, 3600);

        await ClickAsync("Rename…");
        await FillAsync("New name", "edited/moved");
        await SubmitAsync("Rename");
        await Expect(Page.Locator(".keyname h1")).ToHaveTextAsync("edited/moved");
        await ClickAsync("Delete…");
        await SubmitAsync("Delete");
        Assert.Equal("0", await RunAsync("EXISTS", Key, "edited/moved"));
    }

    [FactNeeding(Browser.Program)]
    public async Task A_deleted_JSON_value_is_recreated_if_its_parent_exists_and_otherwise_stays_a_draft()
    {
        const string Key = "recreated/document";
        await RunAsync("JSON.SET", Key, "$", """{"a":{"b":1}}""");
        await OpenAsync($"keys?key={Key}");
        await SearchAsync("Path", "$.a.b");
        ILocator value = Page.GetByRole(AriaRole.Region, new() { Name = "Value" });
        async Task SaveAfterDeletionAsync(string seen, string text, string deleted)
        {
            await Expect(value).ToHaveTextAsync(seen);
            await ClickAsync("Edit…");
            await FillAsync("Value", text);
            await RunAsync("JSON.DEL", Key, deleted);
            await ClickAsync("Save");
        }

        await SaveAfterDeletionAsync("1", "2", "$.a.b");
        await SubmitAsync("Recreate it with your version");
        Assert.Equal("""{"a":{"b":2}}""", await RunAsync("JSON.GET", Key));

        await SaveAfterDeletionAsync("2", "3", "$");
        await Expect(Dialog.GetByRole(AriaRole.Button)).ToHaveTextAsync(["Leave it deleted", "Copy your version", "Keep the draft"]);
        await Expect(Dialog.GetByLabel("Value")).ToHaveValueAsync("3");
        await SubmitAsync("Keep the draft");
        await Page.EvaluateAsync("location.hash = '#/keys?prefix=recreated/'");
        await Expect(Page.Locator(".panel", new() { HasText = "Unsaved drafts" })).ToContainTextAsync(Key);
    }

    [FactNeeding(Browser.Program)]
    public async Task A_missing_key_is_created_with_its_own_name_and_other_input_is_kept()
    {
        await OpenAsync("keys?key=missing/key");
        ILocator name = Dialog.GetByLabel("Key", new() { Exact = true });
        await ClickAsync("New key");
        await FillAsync("Key", "missing/canceled");
        await FillAsync("Value", "kept");
        await SubmitAsync("Cancel");

        await ClickAsync("Create it");
        await Expect(name).ToHaveValueAsync("missing/key");
        await SubmitAsync("Create");

        await ClickAsync("New key");
        await Expect(name).ToHaveValueAsync("missing/canceled");
    }

    [FactNeeding(Browser.Program)]
    public async Task Keys_with_binary_names_or_backslashes_are_found_by_the_names_that_are_shown()
    {
        var binary = new { base64 = (byte[])[.. "found/"u8, 0xFF] };
        await RunAsync("MSET", binary, "binary", "found/a\nb", "two lines", @"found/a\root", "plain");
        await OpenAsync("keys");
        (string, string)[] keys = [(@"found/\xFF", "binary"), (@"found/a\root", "plain"), (@"found/a\nb", "two lines")];
        foreach ((string name, string value) in keys)
        {
            await SearchAsync("Prefix or key", name);
            await Expect(Page.GetByRole(AriaRole.Region, new() { Name = "Value" })).ToHaveTextAsync(value);
        }
    }

    [FactNeeding(Browser.Program)]
    public async Task An_element_is_followed_when_its_list_shifts_and_never_mistaken_for_another()
    {
        await RunAsync("RPUSH", "edited/queue", "a", "b", "c", "x", "x", "d");
        await OpenAsync("keys?key=edited/queue");
        await ClickAsync("Edit element 2…");
        await FillAsync("Element", "C");
        await RunAsync("LPOP", "edited/queue");
        await SubmitAsync("Save");
        await Expect(Rows).ToHaveTextAsync(["0b", "1C", "2x", "3x", "4d"]);

        await ClickAsync("Edit element 2…");
        await FillAsync("Element", "mine");
        await RunAsync("LSET", "edited/queue", 2, "theirs");
        await ClickAsync("Save");
        await Expect(Dialog.GetByRole(AriaRole.Region)).ToContainTextAsync(["theirs", "mine"]);
        await SubmitAsync("Overwrite with yours");
        await Expect(Rows).ToHaveTextAsync(["0b", "1C", "2mine", "3x", "4d"]);

        await ClickAsync("Edit element 0…");
        await FillAsync("Element", "x");
        await RunAsync("LPOP", "edited/queue");
        await ClickAsync("Save");
        await SubmitAsync("Add yours at the tail");
        await Expect(Rows).ToHaveTextAsync(["0C", "1mine", "2x", "3d", "4x"]);

        await ClickAsync("Remove element 4…");
        await SubmitAsync("Remove");
        Assert.Equal("C mine x d", await RunAsync("LRANGE", "edited/queue", 0, -1));
    }

    [FactNeeding(Browser.Program)]
    public async Task Keys_of_every_type_are_created_changed_and_renamed_in_another_database()
    {
        await OpenAsync("keys");
        await Page.GetByLabel("Database").SelectOptionAsync("5");
        await Expect(Page.GetByText("No keys in database 5")).ToBeVisibleAsync();
        await CreateAsync("hash", ("Field", "f"), ("Value", "v"));
        await CreateAsync("list", ("Element", "e"));
        await CreateAsync("set", ("Member", "m"));
        await ClickAsync("Edit m…");
        await FillAsync("Member", "n");
        await SubmitAsync("Save");
        await CreateAsync("zset", ("Member", "m"), ("Score", "0.1"));
        await ClickAsync("Edit m…");
        await FillAsync("Member", "n");
        await SubmitAsync("Save");
        await Expect(Rows).ToHaveTextAsync(["0n0.1"]);
        await CreateAsync("stream", ("Field", "f"), ("Value", "v"));

        await ClickAsync("Change…");
        await Dialog.GetByLabel("Expires").SelectOptionAsync("In 1 hour");
        await SubmitAsync("Change");
        await ClickAsync("Rename…");
        await FillAsync("New name", "new-set");
        await ClickAsync("Rename");
        await Expect(Dialog.GetByText("A key with this name already exists.")).ToBeVisibleAsync();
        await FillAsync("New name", "renamed");
        await SubmitAsync("Rename");
        await Expect(Page.Locator(".keyname h1")).ToHaveTextAsync("renamed");
        Assert.EndsWith("#/keys?db=5&key=renamed", Page.Url, StringComparison.Ordinal);

        await Page.GetByLabel("Database").SelectOptionAsync("0");
        await Expect(Page.GetByText("settled/")).ToBeVisibleAsync();
        await Expect(Page.Locator(".keys .rows")).Not.ToContainTextAsync("db5");
        string stored = await steady.Nodes.Clients[1].CommandAsync(
            """
            [["SELECT",5],["HGETALL","new-hash"],["LRANGE","new-list",0,-1],["SMEMBERS","new-set"],["ZRANGE","new-zset",0,-1],
             ["XLEN","renamed"],["PERSIST","renamed"],["DEL","new-hash","new-list","new-set","new-zset","new-stream","renamed"]]
            """,
            "/v1/command/pipeline");
        Assert.Equal("OK f v e n n 1 1 5", Flatten(JsonNode.Parse(stored)));
    }

    [FactNeeding(Browser.Program)]
    public async Task A_large_collection_is_paged_and_its_search_can_be_stopped()
    {
        await RunAsync(["RPUSH", "edited/long", .. Enumerable.Range(0, 30_000).Select(static i => $"job-{i}")]);
        await RunAsync(["SADD", "edited/wide", "*9", .. Enumerable.Range(0, 30_000).Select(static i => $"user-{i}")]);
        await OpenAsync("keys?key=edited/long");
        await Expect(Rows).ToHaveCountAsync(100);
        await ClickAsync("Last");
        await Expect(Rows.Last).ToHaveTextAsync("29,999job-29999");

        // The steps after the first are held back, so the search is still running when it is stopped.
        await Page.RouteAsync("**/v1/command/pipeline*", static route =>
            route.Request.PostData!.Contains("""["LRANGE","edited/long","3",""", StringComparison.Ordinal)
                ? Task.CompletedTask
                : route.ContinueAsync());
        await SearchAsync("Search elements", "job-2999");
        await Expect(Page.GetByText("Searching: 0 matches in 4 of 30,000 elements.")).ToBeVisibleAsync();
        await ClickAsync("Stop");
        await Page.UnrouteAllAsync();
        await ClickAsync("Continue");
        await Expect(Page.GetByText("11 matches in 30,000 elements.")).ToBeVisibleAsync();
        await Expect(Rows.First).ToHaveTextAsync("2,999job-2999");
        await ExpectAccessibleAsync("A search");

        await Page.GetByRole(AriaRole.Link, new() { Name = "edited/wide" }).ClickAsync();
        await SearchAsync("Search members", "user-2999");
        await Expect(Page.GetByText("11 matches in 30,001 members.")).ToBeVisibleAsync();
        await Expect(Rows.First).ToHaveTextAsync("user-2999");
        await SearchAsync("Search members", "*");
        await Expect(Page.GetByText("1 match in 30,001 members.")).ToBeVisibleAsync();
        await ClickAsync("Remove *9…");
        await SubmitAsync("Remove");
        Assert.Equal("30000", await RunAsync("SCARD", "edited/wide"));
        await RunAsync("DEL", "edited/long", "edited/wide");
    }

    [FactNeeding(Browser.Program)]
    public async Task A_user_sees_only_the_controls_that_the_rules_allow()
    {
        await RunAsync("HSET", "edited/guarded", "f", "v");
        await OpenAsync("keys?key=edited/guarded");
        foreach ((string rules, string rights, string[] buttons) in new (string, string, string[])[]
        {
            ("%R~* +@read +info", "read see", ["f"]),
            ("%R~* ~edited/*/own +@all", "read write delete see", ["f"]),
            ("~* +@all -eval -renamenx", "read write delete see", ["Change…", "Delete…", "Add field…", "f"]),
        })
        {
            // This cluster has no secret, and so can't have users of its own.
            var session = new { user = "ada", rules = rules.Split(' '), may = rights.Split(' '), logged_in = false };
            await Page.RouteAsync("**/v1/session", route => route.FulfillAsync(new() { Json = session }));
            await Page.ReloadAsync();
            await Expect(Page.GetByText("You don’t have permission to")).ToBeVisibleAsync();
            await Expect(Page.Locator(".detail button:not(.segs *, [title='Copy the key'])")).ToHaveTextAsync(buttons);
        }
    }

    private static string Flatten(JsonNode? reply) => reply switch
    {
        JsonArray items => string.Join(' ', items.Select(Flatten)),
        JsonObject one => Flatten(one["result"] ?? one["error"]),
        _ => reply?.ToString() ?? "null",
    };

    private async Task<string> RunAsync(params object[] command) =>
        Flatten(JsonNode.Parse(await steady.Nodes.Clients[1].CommandAsync(JsonSerializer.Serialize(command))));

    private async Task<int> NumberAsync(params object[] command) => (int)JsonNode.Parse(await RunAsync(command))!;

    private async Task OpenAsync(string screen) => _page = await browser.OpenAsync(steady.Nodes, 0, screen);

    private Task ClickAsync(string button) => Page.GetByRole(AriaRole.Button, new() { Name = button, Exact = true }).First.ClickAsync();

    private Task FillAsync(string label, string text) => Dialog.GetByLabel(label, new() { Exact = true }).FillAsync(text);

    private async Task SubmitAsync(string button)
    {
        await ClickAsync(button);
        await Expect(Dialog).ToHaveCountAsync(0);
    }

    private async Task SearchAsync(string label, string text)
    {
        await Page.GetByLabel(label).FillAsync(text);
        await Page.GetByLabel(label).PressAsync("Enter");
    }

    private async Task CreateAsync(string type, params (string Label, string Text)[] fields)
    {
        await ClickAsync("New key");
        await FillAsync("Key", $"new-{type}");
        await Dialog.GetByLabel("Type").SelectOptionAsync(type);
        foreach ((string label, string text) in fields)
        {
            await FillAsync(label, text);
        }

        await SubmitAsync("Create");
        await Expect(Page.Locator(".keyname h1")).ToHaveTextAsync($"new-{type}");
    }

    private async Task ExpectAccessibleAsync(string title)
    {
        await ScreensTests.ExpectFitAsync(Page, title, ColorScheme.Light);
        await ScreensTests.ExpectFitAsync(Page, title, ColorScheme.Dark, "color-contrast", "link-in-text-block");
    }
}
