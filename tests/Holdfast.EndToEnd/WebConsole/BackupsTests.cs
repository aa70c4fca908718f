using Holdfast.EndToEnd.Harness;
using Microsoft.Playwright;
using Xunit.Abstractions;
using static Microsoft.Playwright.Assertions;

namespace Holdfast.EndToEnd.WebConsole;

/// <summary>The backups of a node of its own: only the browser is shared.</summary>
[Collection(nameof(ConsoleTests))]
[Trait("Tier", "Extended")]
public sealed class BackupsTests(Browser browser, ITestOutputHelper output)
{
    private const string Database1 = "/v1/command?database=1";

    [FactNeeding(Browser.Program)]
    public async Task A_restore_has_the_time_that_the_dialog_showed_although_later_backups_follow()
    {
        using var folder = new TemporaryFolder();
        await using Cluster cluster = await Cluster.StartAsync(output, 1, "--backups", folder["backups"]);
        await cluster.PutAsync(0, "shop/lamp", "bright");
        await cluster.PutAsync(0, "shop/table", "round");
        (await cluster.HoldfastAsync(0, ["backup", "now"])).Succeeded();
        IPage page = await browser.OpenAsync(cluster, 0, "backups");
        ILocator dialog = await OpenRestoreAsync(page, "until");
        await ScreensTests.ExpectFitAsync(page, "Restore", ColorScheme.Dark);

        (await cluster.Clients[0].DeleteAsync("shop/lamp")).Dispose();
        await cluster.PutAsync(0, "shop/table", "square");
        (await cluster.HoldfastAsync(0, ["backup", "now"])).Succeeded();
        await dialog.GetByLabel("Only keys that match").FillAsync("nothing*");
        await Button(dialog, "Preview…").ClickAsync();
        await Expect(dialog.GetByText("No key matches the selection")).ToBeVisibleAsync();
        await dialog.GetByLabel("Only keys that match").FillAsync("shop/*");
        ILocator preview = await PreviewAsync(page, dialog, "1 missing key will be restored and 1 existing key left unchanged");
        await Button(preview, "Restore").ClickAsync();
        await Expect(dialog.GetByText("1 key restored, 1 left unchanged")).ToBeVisibleAsync();
        Assert.Equal(("bright", "square"), await ReadShopAsync(cluster));
        await Button(dialog, "Close").ClickAsync();
        await ScreensTests.ExpectFitAsync(page, "Backups", ColorScheme.Light);

        // The restore point undoes that restore.
        await page.ReloadAsync();
        dialog = await OpenRestoreAsync(page, "before-restore");
        await dialog.GetByLabel("Only keys with prefix").FillAsync("shop/");
        await dialog.GetByLabel("Replace").CheckAsync();
        preview = await PreviewAsync(page, dialog, "1 key restored");
        await Expect(Button(preview, "Delete and restore")).ToBeDisabledAsync();
        await preview.GetByRole(AriaRole.Textbox).FillAsync("shop/");
        await Button(preview, "Delete and restore").ClickAsync();
        await Expect(dialog.GetByText("Restored the data of this cluster as of")).ToBeVisibleAsync();
        Assert.Equal((null, "square"), await ReadShopAsync(cluster));
    }

    [FactNeeding(Browser.Program)]
    public async Task The_restore_point_of_a_deletion_selects_what_was_deleted()
    {
        using var folder = new TemporaryFolder();
        await using Cluster cluster = await Cluster.StartAsync(output, 1, "--backups", folder["backups"], "--max-memory", "64MiB");
        await cluster.PutAsync(0, "shop/lamp", "bright");
        await cluster.Clients[0].CommandAsync("""["SET","order","paid"]""", Database1);
        (await cluster.HoldfastAsync(0, ["backup", "now"])).Succeeded();
        await cluster.Clients[0].CommandAsync("""["FLUSHDB"]""", Database1);
        (await cluster.HoldfastAsync(0, ["clear", "shop/", "--yes"])).Succeeded();
        (await cluster.HoldfastAsync(0, ["restore", "--point", "before-clear", "--missing", "--dry-run"])).Succeeded();
        IPage page = await browser.OpenAsync(cluster, 0, "backups");

        ILocator dialog = await OpenRestoreAsync(page, "before-flushdb");
        await Expect(dialog.GetByLabel("Database", new() { Exact = true })).ToHaveValueAsync("1");
        await Button(await PreviewAsync(page, dialog, "1 missing key will be restored"), "Restore").ClickAsync();
        await Button(dialog, "Close").ClickAsync();
        Assert.Contains("paid", await cluster.Clients[0].CommandAsync("""["GET","order"]""", Database1), StringComparison.Ordinal);
        Assert.Null(await cluster.Clients[0].GetAsync("shop/lamp"));

        dialog = await OpenRestoreAsync(page, "before-clear");
        await Expect(dialog.GetByLabel("Only keys with prefix")).ToHaveValueAsync("shop/");
        await dialog.GetByLabel("Restore the users, too").CheckAsync();
        ILocator preview = await PreviewAsync(page, dialog, "1 missing key will be restored");
        await Expect(Button(preview, "Restore")).ToBeDisabledAsync();
        await Button(preview, "Cancel").ClickAsync();
        await Button(dialog, "Cancel").ClickAsync();

        await Button(page, "Change…").ClickAsync();
        await page.GetByLabel("Back up changes every").FillAsync("2d");
        await page.GetByLabel("Keep for").FillAsync("1m");
        await Expect(page.GetByText("but changes are backed up only every")).ToBeVisibleAsync();
        await Button(page, "Cancel").ClickAsync();

        await page.EvaluateAsync("location.hash = '#/nodes?plan=add'");
        await Expect(page.GetByRole(AriaRole.Dialog, new() { Name = "Add a node" }))
            .ToContainTextAsync($"--backups {folder["backups"]} --max-memory 64MiB");
    }

    [FactNeeding(Browser.Program)]
    public async Task A_restore_that_failed_midway_is_resumed_to_the_same_point()
    {
        using var folder = new TemporaryFolder();
        await using Cluster cluster = await Cluster.StartAsync(output, 1, "--backups", folder["backups"]);
        for (int i = 0; i < 40; i++)
        {
            await cluster.PutAsync(0, $"key{i}", new string('x', 500_000));
        }

        (await cluster.HoldfastAsync(0, ["backup", "now"])).Succeeded();
        await cluster.Clients[0].CommandAsync("""["FLUSHALL"]""");
        await cluster.Clients[0].CommandAsync("""["CONFIG","SET","maxmemory","4mb"]""");
        await UntilLoggedAsync("maxmemory is '4");
        string[] restore = ["restore", "--point", "before-flushall", "--replace"];
        await cluster.UntilAsync("the restore has failed midway", async () =>
            (await cluster.HoldfastAsync(0, restore)).Error.Contains("the restore is incomplete", StringComparison.Ordinal));
        await cluster.Clients[0].CommandAsync("""["CONFIG","SET","maxmemory","0"]""");
        await UntilLoggedAsync("maxmemory is '0'");

        IPage page = await browser.OpenAsync(cluster, 0, "backups");
        await Expect(Button(page, "Resume the restore…")).ToBeVisibleAsync();
        await ScreensTests.ExpectFitAsync(page, "Unfinished restore", ColorScheme.Light);
        await Button(page, "Resume the restore…").ClickAsync();
        await Button(page.GetByRole(AriaRole.Dialog), "Resume").ClickAsync();
        await Expect(page.GetByText("40 keys restored")).ToBeVisibleAsync();
        await Expect(Button(page, "Resume the restore…")).ToBeHiddenAsync();
        Assert.Equal(40, (await cluster.ExportAsync(0)).Count);

        Task UntilLoggedAsync(string text) =>
            cluster.UntilAsync("the limit applies", () => Task.FromResult(cluster[0].Log.Contains(text, StringComparison.Ordinal)));
    }

    private static async Task<ILocator> OpenRestoreAsync(IPage page, string row)
    {
        await page.GetByRole(AriaRole.Button, new() { Name = $"Restore… {row}" }).First.ClickAsync();
        return page.GetByRole(AriaRole.Dialog, new() { Name = "Restore", Exact = true });
    }

    private static async Task<ILocator> PreviewAsync(IPage page, ILocator dialog, string expected)
    {
        await Button(dialog, "Preview…").ClickAsync();
        ILocator preview = page.GetByRole(AriaRole.Dialog, new() { Name = "keys?" });
        await Expect(preview).ToContainTextAsync(expected);
        return preview;
    }

    private static async Task<(string?, string?)> ReadShopAsync(Cluster cluster) =>
        (await cluster.Clients[0].GetAsync("shop/lamp"), await cluster.Clients[0].GetAsync("shop/table"));

    private static ILocator Button(IPage page, string name) => page.GetByRole(AriaRole.Button, new() { Name = name, Exact = true });

    private static ILocator Button(ILocator place, string name) => place.GetByRole(AriaRole.Button, new() { Name = name, Exact = true });
}
