using System.Runtime.InteropServices;
using System.Text.Json;
using Holdfast.EndToEnd.Harness;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Holdfast.EndToEnd.WebConsole;

[Collection(nameof(ConsoleTests))]
[Trait("Tier", "Extended")]
public sealed class SearchScreenTests(SteadyCluster steady, Browser browser)
{
    private const string Markup = "<img src=x><b>bold</b>";

    [FactNeeding(Browser.Program)]
    public async Task An_index_is_queried_in_pages_whose_rows_link_to_the_keys()
    {
        await CreateIndexesAsync();
        IPage page = await browser.OpenAsync(steady.Nodes, 0, "search");
        ILocator main = page.GetByRole(AriaRole.Main), query = page.GetByLabel("Query");
        ILocator cells = page.GetByRole(AriaRole.Table, new() { Name = "Results" }).GetByRole(AriaRole.Cell);
        await Expect(main).ToContainTextAsync("1 key not indexed");

        await main.GetByRole(AriaRole.Link, new() { Name = "notes" }).ClickAsync();
        await Expect(cells).ToHaveTextAsync(["notes/1", Markup, "9007199254740993", "[0.5, 2] 2 numbers"]);
        await page.GoBackAsync();
        await main.GetByRole(AriaRole.Link, new() { Name = "wares" }).ClickAsync();
        await Expect(main.GetByRole(AriaRole.Link, new() { Name = "wares/invalid" })).ToBeVisibleAsync();
        await Expect(page.GetByRole(AriaRole.Table, new() { Name = "Schema" })).ToContainTextAsync("FLOAT32 dim 5");

        // In the default dialect, the minus applies to both words.
        (string, string)[] queries =
        [
            ("@price:[", "Syntax error"), ("-bold absent", "1–25 of 27 results"), ("-bold absent DIALECT 2", "No keys match"),
            ("@price:[1 99]", "1–25 of 26 results"),
        ];
        foreach ((string text, string shown) in queries)
        {
            await query.FillAsync(text);
            await query.PressAsync("Enter");
            await Expect(main).ToContainTextAsync(shown);
        }

        await main.GetByRole(AriaRole.Button, new() { Name = "Next" }).ClickAsync();
        await Expect(cells).ToHaveTextAsync(["wares/26", Markup, "26", "[0.1, -2, 3, 4, …] 5 numbers"]);
        await ScreensTests.ExpectFitAsync(page, "An index", ColorScheme.Light);
        await cells.GetByRole(AriaRole.Link).ClickAsync();
        await Expect(page.GetByRole(AriaRole.Table, new() { Name = "Elements" })).ToContainTextAsync(Markup);

        await RunAsync("FT.DROPINDEX wares DD");
        await RunAsync("FT.DROPINDEX notes DD");
        await page.GoBackAsync();
        await Expect(main).ToContainTextAsync("There is no such index");
    }

    [FactNeeding(Browser.Program)]
    public async Task The_suggested_query_works_with_punctuation_in_field_names()
    {
        await RunAsync("FT.CREATE dotted PREFIX 1 dotted/ SCHEMA first-name TEXT a.b TAG", "$ net", "NUMERIC");
        await RunAsync("HSET dotted/1 first-name word a.b value", "$ net", "5");
        IPage page = await browser.OpenAsync(steady.Nodes, 0, "search?index=dotted");
        ILocator query = page.GetByLabel("Query");

        await query.FillAsync((await query.GetAttributeAsync("placeholder"))!["Query, such as ".Length..]);
        await query.PressAsync("Enter");
        await page.WaitForURLAsync(url => url.Contains("query=", StringComparison.Ordinal));
        await page.ReloadAsync();

        await Expect(page.GetByRole(AriaRole.Table, new() { Name = "Results" })).ToContainTextAsync("dotted/1");
        await RunAsync("FT.DROPINDEX dotted DD");
    }

    private async Task CreateIndexesAsync()
    {
        const string Vector = "VECTOR FLAT 6 TYPE FLOAT32 DISTANCE_METRIC L2 DIM";
        await RunAsync($"FT.CREATE wares PREFIX 1 wares/ SCHEMA title TEXT price NUMERIC image {Vector} 5");
        await RunAsync($"FT.CREATE notes ON JSON PREFIX 1 notes/ SCHEMA $.title AS title TEXT $.id NUMERIC $.image AS image {Vector} 2");
        await RunAsync("JSON.SET notes/1 $", $$"""{"title":"{{Markup}}","id":9007199254740993,"image":[0.5,2]}""");
        await RunAsync("HSET wares/invalid price free");
        var image = new { base64 = MemoryMarshal.AsBytes<float>([0.1f, -2, 3, 4, 5]).ToArray() };
        await Task.WhenAll(Enumerable.Range(0, 27).Select(i => RunAsync($"HSET wares/{i:00} price {i} title", Markup, "image", image)));
    }

    private async Task RunAsync(string words, params object[] more) =>
        await steady.Nodes.Clients[1].CommandAsync(JsonSerializer.Serialize<object[]>([.. words.Split(' '), .. more]));
}
