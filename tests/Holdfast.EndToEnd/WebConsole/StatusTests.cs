using System.Text.Json.Nodes;
using Holdfast.EndToEnd.Harness;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Holdfast.EndToEnd.WebConsole;

/// <summary>
/// What the console says in states that last only for moments. The replies of a healthy cluster are edited on their way to the page, and
/// the page's clock runs only when the test advances it.
/// </summary>
[Collection(nameof(ConsoleTests))]
[Trait("Tier", "Extended")]
public sealed class StatusTests(SteadyCluster steady, Browser browser)
{
    private volatile string _state = "ok";
    private volatile string? _standby;

    [FactNeeding(Browser.Program)]
    public async Task The_loss_of_the_majority_shows_within_a_second_even_while_leaders_are_still_named()
    {
        IPage page = await OpenAsync("Healthy");
        _state = "down";
        await page.Clock.RunForAsync(1000);
        await ExpectStateAsync(page, "Outage: no key can be read or written");
    }

    [FactNeeding(Browser.Program)]
    public async Task A_node_that_stops_replying_is_not_called_healthy_until_the_request_times_out()
    {
        IPage page = await OpenAsync("Healthy");
        _state = "frozen";
        await page.Clock.RunForAsync(3000);
        await ExpectStateAsync(page, "Unknown: this page is waiting for the cluster’s current status");
    }

    [FactNeeding(Browser.Program)]
    public async Task A_node_that_is_loading_is_not_a_missing_replica()
    {
        _state = "catching-up";
        IPage page = await OpenAsync("Loading: all keys are available, and nodes 1 and 2 are loading their data from disk");
        await page.GetByRole(AriaRole.Link, new() { Name = "Nodes", Exact = true }).ClickAsync();
        await Expect(page.GetByText("3 of 3 are up. Nodes 1 and 2 are loading their data from disk.")).ToBeVisibleAsync();
        await Expect(page.GetByRole(AriaRole.Cell, new() { Name = "loading 5 of 16 replicas left" })).ToHaveCountAsync(2);
    }

    [FactNeeding(Browser.Program)]
    public async Task A_standby_shows_its_lag_on_the_overview_and_says_on_other_screens_that_it_is_read_only()
    {
        _standby = """{"state":"following","primary":"a1:8000,a2:8000","data_until":"2026-03-04T12:00:00Z","lag_ms":12000}""";
        IPage page = await OpenAsync("Healthy");
        await Expect(page.Locator(".facts dd")).ToContainTextAsync(["a1:8000, a2:8000", "Following", "12 s", "Mar"]);
        await page.GetByRole(AriaRole.Link, new() { Name = "Nodes", Exact = true }).ClickAsync();
        await Expect(page.GetByText("3 of 3 are up.")).ToBeVisibleAsync();
        await Expect(page.GetByText("Read-only standby. Make changes on its primary, a1:8000.")).ToBeVisibleAsync();
    }

    private static Task ExpectStateAsync(IPage page, string state) =>
        Expect(page.GetByRole(AriaRole.Heading, new() { Name = state })).ToBeVisibleAsync();

    private async Task<IPage> OpenAsync(string state)
    {
        IPage page = await browser.OpenAsync("about:blank");
        await page.Clock.InstallAsync();
        await page.Clock.PauseAtAsync(DateTime.UtcNow.AddHours(1));
        await page.RouteAsync("**/v1/cluster{,/nodes,/partitions}", EditAsync);
        await page.GotoAsync($"http://{steady.Nodes.AddressOf(0)}/console/");
        await ExpectStateAsync(page, state);
        return page;
    }

    /// <summary>Puts the replicas of nodes 1 and 2 into the current state.</summary>
    private async Task EditAsync(IRoute route)
    {
        string state = _state;
        if (state == "frozen")
        {
            return;
        }

        JsonNode body = JsonNode.Parse(await (await route.FetchAsync()).TextAsync())!;
        if (body["problems"] is JsonArray problems)
        {
            problems.Clear();
            body["health"] = state == "ok" ? "ok" : "degraded";
            body["standby"] = JsonNode.Parse(_standby ?? "null");
        }

        foreach (JsonNode? node in (body["nodes"] as JsonArray ?? []).Skip(1))
        {
            node!["state"] = state == "down" ? "down" : "up";
            node["loading"] = state == "catching-up" ? 5 : 0;
        }

        // A busy machine causes elections, and a page whose clock is paused would never see them end.
        foreach (JsonNode? partition in body["partitions"] as JsonArray ?? [])
        {
            partition!["leader"] ??= 0;
        }

        foreach (JsonNode? replica in (body["partitions"] as JsonArray ?? []).SelectMany(one => one!["replicas"]!.AsArray()))
        {
            replica!["state"] = (int)replica["node"]! == 0 ? "ok" : state;
        }

        await route.FulfillAsync(new() { ContentType = "application/json", Body = body.ToJsonString() });
    }
}
