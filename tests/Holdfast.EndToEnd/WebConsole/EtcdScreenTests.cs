using System.Globalization;
using Holdfast.EndToEnd.EtcdApi;
using Holdfast.EndToEnd.Harness;
using Microsoft.Playwright;
using static Holdfast.EndToEnd.EtcdApi.EtcdText;
using static Microsoft.Playwright.Assertions;

namespace Holdfast.EndToEnd.WebConsole;

[Collection(nameof(ConsoleTests))]
[Trait("Tier", "Extended")]
public sealed class EtcdScreenTests(Browser browser, EtcdNode node) : IClassFixture<EtcdNode>
{
    private const string Markup = "<img src=x onerror=document.title='owned'><b>bold</b>";

    [FactNeeding(Browser.Program)]
    public async Task Keys_are_listed_in_pages_and_show_their_earlier_values()
    {
        GatewayClient events = node.Gateway with { Port = node.EventsPort };
        object[] puts =
            [.. Enumerable.Range(0, 250).Select(i => new { request_put = new { key = Utf8($"/pods/{i:000}"), value = Utf8("1st") } })];
        string first = (string)(await events.CallAsync("kv/txn", new { success = puts }))["header"]!["revision"]!;
        await events.CallAsync("kv/put", new { key = Utf8("/pods/101"), value = new byte[] { 0x6B, 0, 0xFF } });
        await events.CallAsync("kv/deleterange", new { key = Utf8("/pods/000") });
        await events.PutAsync("/other");

        IPage page = await browser.OpenAsync(node.Cluster, 0, "etcd");
        await page.GetByLabel("Keyspace", new() { Exact = true }).SelectOptionAsync("events");
        await ExpectTextAsync(page, "1–100 of 250 keys");
        await page.GetByLabel("Prefix").FillAsync("/pods/");
        await ExpectTextAsync(page, "1–100 of 249 keys");
        foreach ((string button, string shown) in new[] { ("Next", "101–200"), ("Next", "201–249"), ("Previous", "101–200") })
        {
            await page.GetByRole(AriaRole.Button, new() { Name = button }).ClickAsync();
            await ExpectTextAsync(page, $"{shown} of 249 keys");
        }

        await page.GetByRole(AriaRole.Link, new() { Name = "/pods/101" }).ClickAsync();
        await Expect(ValueOf(page)).ToContainTextAsync("6b 00 ff");
        await page.GetByRole(AriaRole.Table).GetByRole(AriaRole.Link, new() { Name = first, Exact = true }).ClickAsync();
        await Expect(ValueOf(page)).ToHaveTextAsync("1st");
        await ScreensTests.ExpectFitAsync(page, "An etcd key", ColorScheme.Light);

        foreach (string invalid in new[] { "abc", "-1" })
        {
            await page.GetByLabel("At revision").FillAsync(invalid);
            await ExpectTextAsync(page, "This is not a revision");
        }

        await page.GetByLabel("At revision").FillAsync("999999999");
        await ExpectTextAsync(page, "This revision doesn’t exist yet");
        await page.GetByLabel("At revision").FillAsync(first);
        await Expect(page.GetByRole(AriaRole.Link, new() { Name = "/pods/000" })).ToBeVisibleAsync();
        await events.CallAsync("kv/compaction", new { revision = long.Parse(first, CultureInfo.InvariantCulture) + 1 });
        await ExpectTextAsync(page, "This revision has been compacted");
    }

    [FactNeeding(Browser.Program)]
    public async Task A_lease_shows_its_keys_and_what_users_wrote_stays_text()
    {
        const string Id = "9007199254740993";
        await node.Gateway.CallAsync("lease/grant", new { ID = Id, TTL = 600 });
        await node.Gateway.PutAsync(Markup, Markup, Id);

        IPage page = await browser.OpenAsync(node.Cluster, 0, "etcd?keyspace=default&list=leases");
        await page.GetByRole(AriaRole.Link, new() { Name = "0020000000000001" }).ClickAsync();
        await page.GetByRole(AriaRole.Link, new() { Name = Markup }).ClickAsync();

        await Expect(ValueOf(page)).ToHaveTextAsync(Markup);
        Assert.Equal(0, await page.Locator("main b, main img").CountAsync());
    }

    [FactNeeding(Browser.Program)]
    public async Task A_user_sees_only_what_the_etcd_API_lets_it_read()
    {
        await node.Gateway.PutAsync("shop/a", "mine");
        string[] add = ["user", "add", "shop", "--role", "reader", "--prefix", "etcd:default:shop/", "--rule", "+info"];
        string secret = (await node.Cluster.HoldfastAsync(0, add)).Succeeded().Out.Trim();
        await node.Gateway.LogInAsync("shop", secret);
        IPage page = await browser.OpenAsync(node.Cluster, 0, "etcd?keyspace=default");
        await page.APIRequest.PostAsync($"http://{node.Cluster.AddressOf(0)}/v1/session", new() { DataObject = new { secret } });

        await page.ReloadAsync();

        await ExpectTextAsync(page, "You don’t have permission to read these keys");
        await page.GetByLabel("Prefix").FillAsync("shop/");
        await page.GetByRole(AriaRole.Link, new() { Name = "shop/a" }).ClickAsync();
        await Expect(ValueOf(page)).ToHaveTextAsync("mine");
        await page.EvaluateAsync("location.hash = '#/etcd?keyspace=default&prefix=shop/&key=ready'");
        await ExpectTextAsync(page, "You don’t have permission to read this key");
    }

    private static ILocator ValueOf(IPage page) => page.GetByRole(AriaRole.Region, new() { Name = "Value" });

    private static Task ExpectTextAsync(IPage page, string text) => Expect(page.GetByText(text).First).ToBeVisibleAsync();
}
