using System.Globalization;
using Holdfast.EndToEnd.Harness;
using Microsoft.Playwright;
using Xunit.Abstractions;
using static Microsoft.Playwright.Assertions;

namespace Holdfast.EndToEnd.WebConsole;

/// <summary>The console stays right while other clients, time or operators change what it shows.</summary>
[Collection(nameof(ConsoleTests))]
[Trait("Tier", "Extended")]
public sealed class ConcurrentChangeTests(SteadyCluster steady, Browser browser, ITestOutputHelper output)
{
    private NodeClient Other => steady.Nodes.Clients[1];

    [FactNeeding(Browser.Program)]
    public async Task A_change_of_subscriptions_neither_loses_nor_repeats_a_message()
    {
        IPage page = await browser.OpenAsync(steady.Nodes, 0, "channels");
        async Task SubscribeAsync(string name)
        {
            await page.GetByLabel("Name to subscribe to").FillAsync(name);
            await PressAsync(page, "Subscribe");
            await Expect(page.GetByText("Live, ")).ToBeVisibleAsync();
        }

        await SubscribeAsync("busy");
        const int Count = 450;
        Task publishing = Task.Run(async () =>
        {
            // The page keeps few messages, so they are spread over the time that the changes take.
            using var rate = new PeriodicTimer(TimeSpan.FromMilliseconds(5));
            for (int i = 0; i < Count && await rate.WaitForNextTickAsync(); i++)
            {
                await Other.CommandAsync($"""["PUBLISH","busy","{i}"]""");
            }
        });
        await SubscribeAsync("quiet");
        await PressAsync(page, "Unsubscribe from quiet");
        await publishing;

        await Expect(page.Locator(".tail li:not(.cols)").GetByRole(AriaRole.Button))
            .ToHaveTextAsync(Enumerable.Range(0, Count).Reverse().Select(static i => i.ToString(CultureInfo.InvariantCulture)));
    }

    [FactNeeding(Browser.Program)]
    public async Task Deleting_a_prefix_counts_again_and_is_not_offered_with_a_type_filter()
    {
        await Other.CommandAsync("""["SET","growing/a","1"]""");
        IPage page = await browser.OpenAsync(steady.Nodes, 0, "keys?prefix=growing/");
        await page.GetByLabel("Filter by type").SelectOptionAsync("hash");
        await Expect(page.GetByText("remove the type filter")).ToBeVisibleAsync();
        await page.GetByLabel("Filter by type").SelectOptionAsync("");

        await Other.CommandAsync("""["MSET","growing/b","1","growing/c","1"]""");
        await PressAsync(page, "Delete them all…");
        await Expect(page.GetByRole(AriaRole.Dialog, new() { Name = "Delete 3 keys?" })).ToBeVisibleAsync();
    }

    [FactNeeding(Browser.Program)]
    public async Task A_new_key_is_refused_if_it_exists_with_the_same_value()
    {
        await Other.CommandAsync("""["SET","twice/key","same"]""");
        IPage page = await browser.OpenAsync(steady.Nodes, 0, "keys?prefix=twice/");
        await PressAsync(page, "New key");
        ILocator dialog = page.GetByRole(AriaRole.Dialog);
        await dialog.GetByLabel("Key", new() { Exact = true }).FillAsync("twice/key");
        await dialog.GetByLabel("Value").FillAsync("same");
        await PressAsync(page, "Create");
        await Expect(dialog).ToContainTextAsync("already exists");
    }

    [FactNeeding(Browser.Program)]
    public async Task A_document_is_deleted_only_as_it_was_seen()
    {
        await Other.CommandAsync("""["JSON.SET","replaced/doc","$","1234"]""");
        IPage page = await browser.OpenAsync(steady.Nodes, 0, "keys?key=replaced/doc");
        await PressAsync(page, "Delete…");
        await Other.CommandAsync("""["JSON.SET","replaced/doc","$","5678"]""");
        await PressAsync(page, "Delete");
        await Expect(page.GetByRole(AriaRole.Dialog)).ToContainTextAsync("The key has changed");

        await PressAsync(page, "Cancel");
        await Expect(page.GetByRole(AriaRole.Main)).ToContainTextAsync("5678");
        await PressAsync(page, "Delete…");
        await PressAsync(page, "Delete");
        await Expect(page.GetByText("Deleted replaced/doc")).ToBeVisibleAsync();
    }

    [FactNeeding(Browser.Program)]
    public async Task A_deletion_is_not_undone_after_the_key_has_expired()
    {
        await Other.CommandAsync("""["SET","brief/key","1","EX","3600"]""");
        IPage page = await browser.OpenAsync(steady.Nodes, 0, "keys?key=brief/key");
        await PressAsync(page, "Delete…");
        await PressAsync(page, "Delete");
        await Expect(page.GetByText("Deleted brief/key")).ToBeVisibleAsync();

        await page.EvaluateAsync("() => { const later = Date.now() + 7200e3; Date.now = () => later; }");
        await PressAsync(page, "Undo");
        await Expect(page.GetByText("brief/key has expired")).ToBeVisibleAsync();
    }

    [FactNeeding(Browser.Program)]
    public async Task The_page_reaches_a_new_node_and_links_to_it_once_its_own_node_is_removed()
    {
        await using Cluster cluster = await Cluster.StartAsync(output, nodes: 1, "--partitions", "2", "--replicas", "1");
        IPage page = await browser.OpenAsync(cluster, 0, "slow");
        int port = FreePorts.Take(1);
        using var data = new TemporaryFolder();
        await using var added =
            NodeProcess.Start(["server", "--port", $"{port}", "--data", data["new"], "--join", cluster.AddressOf(0)]);
        await page.WaitForResponseAsync(response => response.Url.Contains($":{port}/v1/slow", StringComparison.Ordinal));

        await cluster.HoldfastAsync(0, ["node", "remove", "0", "--wait"]);
        await page.Locator(".notes").GetByRole(AriaRole.Link, new() { Name = "node 1" }).ClickAsync();
        await Expect(page.GetByText("connected to node 1")).ToBeVisibleAsync();
    }

    [FactNeeding(Browser.Program)]
    public async Task The_number_of_replicas_is_raised_after_a_preview()
    {
        await using Cluster cluster = await Cluster.StartAsync(output, nodes: 3, "--partitions", "2", "--replicas", "1");
        IPage page = await browser.OpenAsync(cluster, 0, "nodes");
        await page.GetByRole(AriaRole.Link, new() { Name = "Change the replicas…" }).ClickAsync();
        await page.GetByLabel("Replicas", new() { Exact = true }).FillAsync("5");
        await Expect(page.GetByText("The number rises to 5 as nodes are added.")).ToBeVisibleAsync();

        await PressAsync(page, "Change the replicas");
        await Expect(page.GetByText("Each partition has 3 replicas.")).ToBeVisibleAsync();
    }

    [FactNeeding(Browser.Program)]
    public async Task Partitions_are_merged_after_a_preview()
    {
        await using Cluster cluster = await Cluster.StartAsync(output, nodes: 1, "--partitions", "4");
        IPage page = await browser.OpenAsync(cluster, 0, "nodes");
        await page.GetByRole(AriaRole.Link, new() { Name = "Change the partitions…" }).ClickAsync();
        await page.GetByRole(AriaRole.Textbox, new() { Name = "Partitions", Exact = true }).FillAsync("auto");
        await Expect(page.GetByText("Resize from 4 to 1 partition")).ToBeVisibleAsync();

        await PressAsync(page, "Change the partitions");
        await Expect(page.GetByText("1 partition has 1 replica").First).ToBeVisibleAsync();
    }

    [FactNeeding(Browser.Program)]
    public async Task A_pattern_or_a_list_with_commas_is_refused_as_a_prefix()
    {
        IPage page = await browser.OpenAsync(steady.Nodes, 0, "users");
        await page.GetByRole(AriaRole.Button, new() { Name = "New user…" }).First.ClickAsync();
        foreach (string mistake in new[] { "shop/*", "shop/, stock/" })
        {
            await page.GetByLabel("Only keys with prefix").FillAsync(mistake);
            await Expect(page.GetByText("Write prefixes without")).ToBeVisibleAsync();
            await page.GetByLabel("Only keys with prefix").FillAsync("shop/");
            await Expect(page.GetByText("~shop/*")).ToBeVisibleAsync();
        }
    }

    private static Task PressAsync(IPage page, string name) =>
        page.GetByRole(AriaRole.Button, new() { Name = name, Exact = true }).ClickAsync();
}
