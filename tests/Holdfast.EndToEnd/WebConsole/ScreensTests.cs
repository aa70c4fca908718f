using System.Text.Json;
using Deque.AxeCore.Commons;
using Holdfast.EndToEnd.Harness;
using Microsoft.Playwright;
using Xunit.Sdk;
using static Microsoft.Playwright.Assertions;

namespace Holdfast.EndToEnd.WebConsole;

[Collection(nameof(ConsoleTests))]
[Trait("Tier", "Extended")]
public sealed class ScreensTests(SteadyCluster steady, Browser browser)
{
    // Axe's package for Playwright would load axe into the page and into a second one for each check, which takes longer than the check.
    private const string FindViolations = """
        async rules => (await axe.run({ resultTypes: ['violations'], ...(rules.length > 0 && { runOnly: rules }) })).violations
          .map(found => [`${found.id}: ${found.help}`, ...found.nodes.map(node => node.html)].join('\n  '))
        """;

    /// <summary>Each screen, and something on it that comes from the cluster.</summary>
    private static readonly (string Letter, string Title, string Shows)[] Screens =
    [
        ("o", "Overview", "16 of 16 partitions have 3 replicas"),
        ("k", "Keys", "settled/"),
        ("i", "Search", "The indexes of hashes and JSON documents"),
        ("c", "Changes", "Live, showing the last 500"),
        ("t", "Command line", "Run any Redis command"),
        ("h", "Channels", "Subscriptions end when you leave this screen"),
        ("s", "Performance", "Includes all 3 nodes."),
        ("m", "Memory", "No analysis yet"),
        ("l", "Clients", "The Redis connections of all reachable nodes"),
        ("p", "Partitions", "16 partitions with 3 replicas each, over 3 nodes."),
        ("n", "Nodes", "3 of 3 are up."),
        ("b", "Backups", "This cluster is not backed up"),
        ("u", "Users", "This cluster does not require a login"),
        ("e", "Events", "The cluster was formed by 3 nodes"),
    ];

    private Cluster Cluster => steady.Nodes;

    [FactNeeding(Browser.Program)]
    public async Task Every_screen_is_reached_by_keys_and_fit_for_weak_eyes_and_screen_readers()
    {
        IPage page = await browser.OpenAsync(Cluster, 1, "events");
        await Expect(page.GetByRole(AriaRole.Heading, new() { Name = "Events", Level = 1 })).ToBeVisibleAsync();
        foreach ((string letter, string title, string shows) in Screens)
        {
            // The page waits only briefly for the second key, so a stall needs a retry.
            await Patience.UntilAsync($"the keys open {title}", async () =>
            {
                // Where there is much to search, the search field has the focus.
                await page.Keyboard.PressAsync("Escape");
                string before = await page.EvaluateAsync<string>("location.hash");
                await page.Keyboard.TypeAsync($"g{letter}");
                return await page.EvaluateAsync<string>("location.hash") != before;
            });

            // The title begins with the cluster's state if there is a problem, such as a slow disk on a busy machine.
            await Patience.UntilAsync($"the title names {title}", async () =>
                (await page.TitleAsync()).Split(": ")[^1] == $"{title} · Holdfast");
            await Expect(page.GetByRole(AriaRole.Main).GetByText(shows).First).ToBeVisibleAsync();
            await ExpectFitAsync(page, title, ColorScheme.Light);
            await ExpectFitAsync(page, title, ColorScheme.Dark, "color-contrast", "link-in-text-block");
        }
    }

    [FactNeeding(Browser.Program)]
    public async Task The_check_finds_an_image_without_a_description()
    {
        IPage page = await browser.OpenAsync("data:text/html,<img src=x>");

        TrueException failure = await Assert.ThrowsAsync<TrueException>(() => ExpectFitAsync(page, "An image", ColorScheme.Light));

        Assert.Contains("image-alt", failure.Message, StringComparison.Ordinal);
    }

    [FactNeeding(Browser.Program)]
    public async Task What_users_wrote_stays_text()
    {
        const string Markup = "<img src=x onerror=window.owned='yes'><b>bold</b>";
        await Cluster.PutAsync(0, $"markup/{Markup}", Markup);
        IPage page = await browser.OpenAsync(Cluster, 0, "changes?prefix=markup/");
        await Expect(page.GetByText("Nothing has changed yet")).ToBeVisibleAsync();
        await Cluster.PutAsync(0, $"markup/{Markup}", Markup);
        await Expect(page.GetByText(Markup).First).ToBeVisibleAsync();
        await ExpectOnlyTextAsync();

        await page.GetByRole(AriaRole.Link, new() { Name = Markup }).ClickAsync();
        await Expect(page.GetByRole(AriaRole.Region, new() { Name = "Value" })).ToHaveTextAsync(Markup);
        await ExpectOnlyTextAsync();

        // This cluster has no secret, and so can't have users of its own.
        await page.RouteAsync("**/v1/users", async route =>
        {
            IAPIResponse users = await route.FetchAsync();
            await route.FulfillAsync(new() { Response = users, Body = (await users.TextAsync()).Replace("\"default\"", JsonSerializer.Serialize(Markup), StringComparison.Ordinal) });
        });
        await page.GetByRole(AriaRole.Link, new() { Name = "Users" }).ClickAsync();
        await Expect(page.GetByRole(AriaRole.Cell, new() { Name = Markup })).ToBeVisibleAsync();
        await ExpectOnlyTextAsync();

        async Task ExpectOnlyTextAsync()
        {
            Assert.Equal(0, await page.Locator("main img, b:text-is('bold')").CountAsync());
            Assert.False(await page.EvaluateAsync<bool>("'owned' in window"));
        }
    }

    [FactNeeding(Browser.Program)]
    public async Task A_page_of_another_site_can_neither_frame_the_console_nor_change_a_key()
    {
        await Cluster.PutAsync(0, "guarded", "mine");
        IPage page = await browser.OpenAsync("about:blank");
        await page.RouteAsync("http://evil.example/", route => route.FulfillAsync(new() { ContentType = "text/html", Body = "<h1>A game</h1>" }));
        await page.GotoAsync("http://evil.example/");
        string node = $"http://{Cluster.AddressOf(0)}";

        await page.EvaluateAsync("node => fetch(`${node}/v1/kv/guarded`, { method: 'POST', mode: 'no-cors', body: 'x' }).catch(() => null)", node);
        Assert.False(await page.EvaluateAsync<bool>("node => fetch(`${node}/v1/kv/guarded`).then(answer => answer.ok, () => false)", node));
        Assert.Equal("mine", await Cluster.Clients[0].GetAsync("guarded"));

        await page.EvaluateAsync("node => new Promise(done => { const frame = document.createElement('iframe'); frame.onload = done; frame.src = `${node}/console/`; document.body.append(frame); })", node);
        Assert.DoesNotContain(page.Frames, frame => frame.Url.Contains("/console/", StringComparison.Ordinal) && frame != page.MainFrame);
    }

    /// <summary>Checks what is on the page by these rules, or by all.</summary>
    internal static async Task ExpectFitAsync(IPage page, string title, ColorScheme scheme, params string[] rules)
    {
        await page.EmulateMediaAsync(new() { ColorScheme = scheme, ReducedMotion = ReducedMotion.Reduce });
        if (!await page.EvaluateAsync<bool>("'axe' in window"))
        {
            await page.EvaluateAsync($"{new BundledAxeScriptProvider().GetScript()}\n;undefined");
        }

        string[] violations = await page.EvaluateAsync<string[]>(FindViolations, rules);
        Assert.True(violations.Length == 0, $"{title}, {scheme}: {string.Join('\n', violations)}");
    }
}
