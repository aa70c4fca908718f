using Holdfast.EndToEnd.Harness;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Holdfast.EndToEnd.WebConsole;

/// <summary>The address that <c>holdfast dev</c> prints.</summary>
[Collection(nameof(ConsoleTests))]
[Trait("Tier", "Extended")]
public sealed class LinkTests(Browser browser)
{
    private const string Before = "Console: ";

    [FactNeeding(Browser.Program)]
    public async Task It_logs_in_and_nobody_has_to_log_in_at_another_node_or_after_a_restart()
    {
        using var folder = new TemporaryFolder();
        int port = FreePorts.Take(3);
        IPage? page = null;
        for (int run = 0; run < 2; run++)
        {
            await using var dev = NodeProcess.Start(["dev", "--port", $"{port}"], folder: folder.Path);
            string link = await Patience.ForAsync("dev says where the console is", () => Task.FromResult(LinkIn(dev.Log)), () => dev.Log);
            if (page is null)
            {
                page = await browser.OpenAsync(link);
                await ExpectOverviewAsync(page);
                Assert.Equal("#/overview", new Uri(page.Url).Fragment);
                Assert.Single(await page.Context.CookiesAsync(), cookie => cookie.HttpOnly);
            }

            foreach (int node in Enumerable.Range(port, 3).Reverse())
            {
                await page.GotoAsync($"http://localhost:{node}/console/");
                await ExpectOverviewAsync(page);
            }

            await dev.SignalAsync("TERM");
            Assert.Equal(0, await dev.ExitAsync());
        }
    }

    private static string? LinkIn(string log) =>
        log.Split('\n').FirstOrDefault(line => line.StartsWith(Before, StringComparison.Ordinal))?[Before.Length..].Trim();

    private static Task ExpectOverviewAsync(IPage page) =>
        Expect(page.GetByRole(AriaRole.Heading, new() { Name = "1 partition has 3 replicas" })).ToBeVisibleAsync();
}
