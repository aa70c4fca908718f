using Holdfast.EndToEnd.Harness;
using Microsoft.Playwright;
using Xunit.Abstractions;
using static Microsoft.Playwright.Assertions;

namespace Holdfast.EndToEnd.WebConsole;

/// <summary>What the console says while nodes die, one after the other. These are nodes of its own: only the browser is shared.</summary>
[Collection(nameof(ConsoleTests))]
[Trait("Tier", "Extended")]
public sealed class OutageTests(Browser browser, ITestOutputHelper output)
{
    /// <summary>With "Healthy" before it, or "Needs attention" when the machine's disk is slow.</summary>
    private const string Whole = ": 16 of 16 partitions have 3 replicas";

    [FactNeeding(Browser.Program)]
    public async Task It_says_what_is_wrong_and_what_to_do_whichever_node_dies()
    {
        await using Cluster cluster = await Cluster.StartAsync(output);
        IPage page = await browser.OpenAsync(cluster, 0);
        await ExpectStateAsync(page, Whole);

        await cluster[2].KillAsync();
        await ExpectStateAsync(page, "At risk: all keys are available, but 16 of 16 partitions have only 2 of 3 replicas");
        await Expect(page.GetByRole(AriaRole.Heading, new() { Name = "Node 2 has been unreachable since" })).ToBeVisibleAsync();
        await Expect(page).ToHaveTitleAsync("At risk: Overview · Holdfast");

        cluster.Start(2);
        await ExpectStateAsync(page, Whole);

        await cluster[0].KillAsync();
        await Expect(page.GetByText($"This page lost its connection to {cluster.AddressOf(0)}")).ToBeVisibleAsync();
        await ExpectStateAsync(page, "At risk: all keys are available, but 16 of 16 partitions have only 2 of 3 replicas");

        cluster.Start(0);
        await Expect(page.GetByText("connected to node 0")).ToBeVisibleAsync();
        await Expect(page.GetByText("This page lost its connection")).ToHaveCountAsync(0);

        await cluster[0].KillAsync();
        await cluster[1].KillAsync();
        await ExpectStateAsync(page, "Outage: no key can be read or written");

        await cluster[2].KillAsync();
        await Expect(page.GetByText("No node has responded since")).ToBeVisibleAsync();

        cluster.Start(0);
        cluster.Start(1);
        cluster.Start(2);
        await ExpectStateAsync(page, Whole);
    }

    private static Task ExpectStateAsync(IPage page, string state) =>
        Expect(page.GetByRole(AriaRole.Heading, new() { Name = state })).ToBeVisibleAsync();
}
