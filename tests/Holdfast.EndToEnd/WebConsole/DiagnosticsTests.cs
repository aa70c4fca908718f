using Holdfast.EndToEnd.Harness;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Holdfast.EndToEnd.WebConsole;

[Collection(nameof(ConsoleTests))]
[Trait("Tier", "Extended")]
public sealed class DiagnosticsTests(SteadyCluster steady, Browser browser)
{
    private const string Markup = "<img src=x>";

    private Cluster Cluster => steady.Nodes;

    [FactNeeding(Browser.Program)]
    public async Task The_performance_screen_shows_what_clients_do_on_another_node_and_names_a_node_that_is_missing()
    {
        const string Commands = $"""
            [["MSET","costly:{Markup}:a","1","costly:{Markup}:b","1","costly:{Markup}:c","1"],["KEYS","costly:*"]]
            """;
        using var stop = new CancellationTokenSource();
        Task load = Task.Run(async () =>
        {
            while (!stop.IsCancellationRequested)
            {
                await Cluster.Clients[2].CommandAsync(Commands, "/v1/command/pipeline");
            }
        });
        IPage page = await browser.OpenAsync(Cluster, 0, "slow");
        try
        {
            await page.GetByRole(AriaRole.Button, new() { Name = "Measure for" }).ClickAsync();
            await Expect(page.GetByRole(AriaRole.Cell, new() { Name = "MSET", Exact = true })).ToBeVisibleAsync();
            await Expect(page.GetByRole(AriaRole.Heading, new() { Name = "Clients call KEYS" })).ToBeVisibleAsync();
            await Expect(page.GetByRole(AriaRole.Cell, new() { Name = $"costly:{Markup}:a" })).ToBeVisibleAsync();
            await Expect(page.GetByRole(AriaRole.Article).Filter(new() { HasText = "calls of MSET" })).ToContainTextAsync("node 2");
            await Expect(page.GetByRole(AriaRole.Button, new() { Name = "Start monitoring" })).ToBeVisibleAsync();
        }
        finally
        {
            await stop.CancelAsync();
            await load;
        }

        await page.RouteAsync(url => url.Contains($":{Cluster.PortOf(1)}/v1/", StringComparison.Ordinal), route => route.AbortAsync());
        await Expect(page.GetByText("Not included: node 1.")).ToBeVisibleAsync();
        await ExpectFitAsync(page, "Performance");
    }

    [FactNeeding(Browser.Program)]
    public async Task The_memory_screen_drills_down_to_a_large_key_and_reports_a_failure()
    {
        await Cluster.Clients[0].CommandAsync(
            $"""[["SELECT",7],["SETRANGE","heavy:{Markup}:1",3000000,"x"],["SET","heavy:small:1","x"]]""", "/v1/command/pipeline");
        IPage page = await browser.OpenAsync(Cluster, 1, "memory");
        await page.GetByRole(AriaRole.Button, new() { Name = "Measure all keys" }).ClickAsync();
        await Expect(page.GetByText("Every key was measured")).ToBeVisibleAsync();
        await page.GetByRole(AriaRole.Button, new() { Name = "heavy:", Exact = true }).PressAsync("Enter");
        ILocator prefix = page.GetByRole(AriaRole.Button, new() { Name = $"heavy:{Markup}:", Exact = true });
        await Expect(page.GetByRole(AriaRole.Row).Filter(new() { Has = prefix })).ToContainTextAsync("2.9");
        await Expect(page.GetByRole(AriaRole.Link, new() { Name = $"heavy:{Markup}:1", Exact = true })).ToBeVisibleAsync();
        await ExpectFitAsync(page, "Memory");

        await page.RouteAsync("**/v1/memory?*", route => route.FulfillAsync(new()
        {
            Body = """{"error":{"status":503,"code":"no-leader","detail":"partition 3 has no leader"}}""" + "\n",
        }));
        await page.GetByRole(AriaRole.Button, new() { Name = "Analyze a sample" }).ClickAsync();
        await Expect(page.GetByRole(AriaRole.Alert)).ToContainTextAsync("Partition 3 has no leader");
    }

    private static async Task ExpectFitAsync(IPage page, string title)
    {
        Assert.Equal(0, await page.Locator("main img").CountAsync());
        await ScreensTests.ExpectFitAsync(page, title, ColorScheme.Light);
        await ScreensTests.ExpectFitAsync(page, title, ColorScheme.Dark, "color-contrast", "link-in-text-block");
    }
}
