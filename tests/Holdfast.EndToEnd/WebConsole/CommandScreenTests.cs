using Holdfast.EndToEnd.Harness;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Holdfast.EndToEnd.WebConsole;

[Collection(nameof(ConsoleTests))]
[Trait("Tier", "Extended")]
public sealed class CommandScreenTests(SteadyCluster steady, Browser browser)
{
    private Cluster Cluster => steady.Nodes;

    [FactNeeding(Browser.Program)]
    public async Task Commands_are_completed_confirmed_run_and_recalled()
    {
        IPage page = await browser.OpenAsync(Cluster, 0, "commands");
        ILocator input = Input(page);
        await RunAsync(page, """HSET typed/cart "<b>\xff\xe2\x80\xae" 'é\n'""", "(integer) 1");
        await RunAsync(page, "HGETALL typed/cart", """1) "<b>\xFF\xE2\x80\xAE" 2) "é\\n" """);

        await input.FillAsync("hgeta");
        await Expect(page.GetByRole(AriaRole.Option, new() { Name = "HGETALL" })).ToBeVisibleAsync();
        await input.PressAsync("Tab");
        await input.PressSequentiallyAsync("typed/c");
        await Expect(page.GetByRole(AriaRole.Option, new() { Name = "typed/cart" })).ToBeVisibleAsync();
        await input.PressAsync("ArrowDown");
        await input.PressAsync("Enter");
        await Expect(input).ToHaveValueAsync("HGETALL typed/cart ");
        await input.FillAsync("ZADD k CH ");
        await Expect(page.Locator(".ghost")).ToContainTextAsync("CH [NX|XX] [GT|LT] [INCR] score member [score member ...]");
        await input.PressAsync("ArrowDown");
        await ScreensTests.ExpectFitAsync(page, "Suggestions", ColorScheme.Light);
        await ScreensTests.ExpectFitAsync(page, "Suggestions", ColorScheme.Dark, "color-contrast");

        await RunAsync(page, "BLPOP q 0", "Use LPOP");
        await RunAsync(page, "AUTH ada hunter2", "AUTH (redacted)");
        await input.PressAsync("ArrowUp");
        await Expect(input).ToHaveValueAsync("BLPOP q 0");
        Assert.DoesNotContain("hunter2", await page.EvaluateAsync<string>("JSON.stringify([sessionStorage, document.body.innerText])"));

        await RunAsync(page, "DEL typed/cart", "DEL typed/cart");
        await page.GetByRole(AriaRole.Button, new() { Name = "Cancel" }).ClickAsync();
        await RunAsync(page, "EXISTS typed/cart", "(integer) 1");
        await RunAsync(page, "DEL typed/cart", "DEL typed/cart");
        await ScreensTests.ExpectFitAsync(page, "Confirmation", ColorScheme.Light);
        await page.GetByRole(AriaRole.Dialog).GetByRole(AriaRole.Button, new() { Name = "Run" }).ClickAsync();
        await RunAsync(page, "EXISTS typed/cart", "(integer) 0");
    }

    [FactNeeding(Browser.Program)]
    public async Task Transactions_use_the_selected_database_and_large_replies_come_in_pages()
    {
        IPage page = await browser.OpenAsync(Cluster, 1, "commands");
        await page.GetByLabel("Database").SelectOptionAsync("9");
        await RunAsync(page, "SET typed/gone 7", "OK");
        await RunAsync(page, "GETDEL typed/gone", "db9> GETDEL");
        await page.GetByRole(AriaRole.Dialog).GetByRole(AriaRole.Button, new() { Name = "Run" }).ClickAsync();
        await Expect(page.Locator("article").Last).ToContainTextAsync("\"7\"");

        await RunAsync(page, "MULTI", "db9> MULTI");
        await RunAsync(page, "INCR typed/n", "QUEUED");
        await RunAsync(page, "INCR", "QUEUED");
        await RunAsync(page, "EXEC", "None of its commands ran");
        await RunAsync(page, "MULTI", "OK");
        await RunAsync(page, "INCR typed/n", "QUEUED");
        await RunAsync(page, "GETDEL typed/n", "QUEUED");
        await RunAsync(page, "EXISTS typed/n", "QUEUED");
        await RunAsync(page, "SELECT 0", "QUEUED");
        await Cluster.PutAsync(0, "typed/n", "41");
        await RunAsync(page, "EXEC", "EXEC");
        await page.GetByRole(AriaRole.Dialog).GetByRole(AriaRole.Button, new() { Name = "Run" }).ClickAsync();
        await Expect(page.Locator("article").Last).ToContainTextAsync("""1) (integer) 1 2) "1" 3) (integer) 0 4) OK""");
        await RunAsync(page, "GET typed/n", "\"41\"");

        await RunAsync(page, """EVAL_RO "local t = {} for i = 1, 50000 do t[i] = i end return t" 0""", "50,000 elements");
        await Expect(page.GetByText("301) (integer) 301")).ToHaveCountAsync(0);
        await page.GetByRole(AriaRole.Button, new() { Name = "Show more" }).ClickAsync();
        await Expect(page.GetByText("600) (integer) 600")).ToBeVisibleAsync();

        await page.RouteAsync("**/v1/command/**", route => route.AbortAsync());
        await RunAsync(page, "INCR typed/n", "may have been applied");
    }

    private static ILocator Input(IPage page) => page.GetByRole(AriaRole.Combobox, new() { Name = "Command", Exact = true });

    private static async Task RunAsync(IPage page, string line, string expected)
    {
        await Input(page).FillAsync(line);
        await Input(page).PressAsync("Enter");
        ILocator latest = page.Locator("article").Last;
        await Expect(latest).ToContainTextAsync($"> {line.Split(' ')[0]}");
        await Expect(latest).ToContainTextAsync(expected);
    }
}
