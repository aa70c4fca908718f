using Holdfast.EndToEnd.Harness;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Holdfast.EndToEnd.WebConsole;

/// <summary>The page is at node 0, and the clients are at node 2 and at the proxy.</summary>
[Collection(nameof(ConsoleTests))]
[Trait("Tier", "Extended")]
public sealed class ClientsTests(SteadyCluster steady, Browser browser) : IDisposable
{
    private const string Markup = "<img/src=x><b>bold</b>";

    private readonly List<RawConnection> _connections = [];

    public void Dispose() => _connections.ForEach(static connection => connection.Dispose());

    [FactNeeding(Browser.Program)]
    public async Task Clients_of_other_nodes_are_searched_sorted_paged_and_disconnected()
    {
        for (int i = 1; i <= 120; i++)
        {
            await ConnectAsync(steady.Nodes.PortOf(2), $"CLIENT SETNAME listed-{i}", "+OK");
        }

        RawConnection victim = await ConnectAsync(steady.ProxyPort, $"CLIENT SETNAME {Markup}", "+OK");
        IPage page = await browser.OpenAsync(steady.Nodes, 0, "clients");
        ILocator search = page.GetByLabel("Search the clients");
        ILocator rows = page.Locator("tbody tr");
        await search.FillAsync("LISTED-");
        await Expect(page.GetByText("1 to 100 of 120")).ToBeVisibleAsync();
        await Expect(rows.Nth(1).Locator("b")).ToHaveTextAsync("listed-2");
        await Expect(rows.First).ToContainTextAsync("node 2");
        await Button(page, "Client").ClickAsync();
        await Button(page, "Next").ClickAsync();
        await Expect(rows).ToHaveCountAsync(20);
        await Expect(rows.First.Locator("b")).ToHaveTextAsync("listed-20");

        await search.FillAsync(Markup);
        await Expect(rows.Locator("b")).ToHaveTextAsync(Markup);
        await ExpectFitAsync(page, "Clients");
        await rows.GetByRole(AriaRole.Button).ClickAsync();
        await Button(page, "Disconnect").ClickAsync();
        Assert.Equal("", await victim.ReadToEndAsync());
        await Expect(page.GetByText("No clients match")).ToBeVisibleAsync();
    }

    [FactNeeding(Browser.Program)]
    public async Task Channels_are_listed_subscribed_to_and_published_to()
    {
        RawConnection other = await ConnectAsync(steady.Nodes.PortOf(2), "SUBSCRIBE talk.é", ":1");
        IPage page = await browser.OpenAsync(steady.Nodes, 0, "channels");
        ILocator lines = page.Locator(".tail li:not(.cols)");
        await Button(page, "Subscribe: talk.é").ClickAsync();
        await Expect(page.GetByRole(AriaRole.Row, new() { Name = "talk.é 2" })).ToBeVisibleAsync();

        await page.GetByLabel("Channel", new() { Exact = true }).FillAsync("talk.é");
        await page.GetByLabel("Message", new() { Exact = true }).FillAsync($"{Markup}\u202e\n");
        await Button(page, "Publish").ClickAsync();
        await Expect(page.GetByText("Sent to 2 subscribers")).ToBeVisibleAsync();
        await Expect(lines.GetByRole(AriaRole.Button)).ToHaveTextAsync($@"{Markup}\xE2\x80\xAE\n");
        Assert.Contains(Markup, await other.ReadUntilAsync(Markup), StringComparison.Ordinal);
        await ExpectFitAsync(page, "Channels");

        foreach ((string kind, string name) in ((string, string)[])[("Pattern", "flood.*"), ("Sharded channel", "sharded")])
        {
            await page.GetByLabel("Kind of subscription").SelectOptionAsync(new SelectOptionValue { Label = kind });
            await page.GetByLabel("Name to subscribe to").FillAsync(name);
            await Button(page, "Subscribe").ClickAsync();
            await Expect(page.GetByText("Live, ")).ToBeVisibleAsync();
        }

        // A refused name leaves the other subscriptions working.
        await page.GetByLabel("Name to subscribe to").FillAsync(new string('x', 16_385));
        await Button(page, "Subscribe").ClickAsync();
        await Expect(page.GetByText("Not subscribed.")).ToBeVisibleAsync();
        await Expect(page.GetByText("Live, ")).ToBeVisibleAsync();

        string flood = string.Concat(Enumerable.Range(0, 1000).Select(static i => $"PUBLISH flood.{i} {i}\r\n"));
        await ConnectAsync(steady.ProxyPort, flood + "SPUBLISH sharded last\r\nPING", "+PONG");
        await Expect(lines.First.GetByRole(AriaRole.Button)).ToHaveTextAsync("last");
        await Expect(lines).ToHaveCountAsync(500);
        await Expect(lines.Nth(1)).ToContainTextAsync("flood.999");

        await page.Locator(".side").GetByRole(AriaRole.Link, new() { Name = "Overview" }).ClickAsync();
        await steady.Nodes.UntilAsync("the page has unsubscribed", async () =>
            await other.SendAsync("RESET\r\nSPUBLISH sharded again\r\nPING\r\n")
            && (await other.ReadUntilAsync("+PONG")).Contains(":0", StringComparison.Ordinal));
    }

    [FactNeeding(Browser.Program)]
    public async Task The_monitor_is_started_filtered_paused_and_stopped()
    {
        IPage page = await browser.OpenAsync(steady.Nodes, 0, "slow");
        ILocator commands = page.Locator(".tail button");
        await Button(page, "Start monitoring").ClickAsync();
        await Expect(page.GetByText("keeping the last 500")).ToBeVisibleAsync();
        await page.GetByLabel("Filter the commands").FillAsync("watched");

        // Commands that don't match must not push out the one that does.
        string others = string.Concat(Enumerable.Repeat("ECHO other\r\n", 600));
        await ConnectAsync(steady.Nodes.PortOf(2), $"ECHO watched{Markup}\r\n{others}ECHO \"watched too\"\r\nPING", "+PONG");
        await Expect(commands).ToHaveCountAsync(2);
        await Expect(commands.First).ToHaveTextAsync("ECHO \"watched too\"");
        await Expect(commands.Last).ToHaveTextAsync($"ECHO watched{Markup}");
        await ExpectFitAsync(page, "Live commands");

        await Button(page, "Pause").ClickAsync();
        await ConnectAsync(steady.ProxyPort, "ECHO watched-later\r\nPING", "+PONG");
        await Expect(page.GetByText("Paused, 1 new")).ToBeVisibleAsync();
        await Expect(commands).ToHaveCountAsync(2);
        await Button(page, "Resume").ClickAsync();
        await Expect(commands).ToHaveCountAsync(3);

        await Button(page, "Stop monitoring").ClickAsync();
        RawConnection observer = await ConnectAsync(steady.Nodes.PortOf(0), "PING", "+PONG");
        await steady.Nodes.UntilAsync("the monitor is gone", async () =>
            await observer.SendAsync("CLIENT LIST\r\nPING\r\n")
            && !(await observer.ReadUntilAsync("+PONG")).Contains("flags=O", StringComparison.Ordinal));
    }

    private static ILocator Button(IPage page, string name) => page.GetByRole(AriaRole.Button, new() { Name = name, Exact = true });

    private static async Task ExpectFitAsync(IPage page, string title)
    {
        await ScreensTests.ExpectFitAsync(page, title, ColorScheme.Light);
        await ScreensTests.ExpectFitAsync(page, title, ColorScheme.Dark, "color-contrast");
    }

    private async Task<RawConnection> ConnectAsync(int port, string commands, string reply)
    {
        RawConnection connection = await RawConnection.OpenAsync(port);
        _connections.Add(connection);
        await connection.SendAsync(System.Text.Encoding.UTF8.GetBytes(commands + "\r\n"));
        Assert.Contains(reply, await connection.ReadUntilAsync(reply + "\r\n"), StringComparison.Ordinal);
        return connection;
    }
}
