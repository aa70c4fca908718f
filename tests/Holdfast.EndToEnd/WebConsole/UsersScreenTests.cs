using Holdfast.EndToEnd.Harness;
using Microsoft.Playwright;
using Xunit.Abstractions;
using static Microsoft.Playwright.Assertions;

namespace Holdfast.EndToEnd.WebConsole;

[Collection(nameof(ConsoleTests))]
[Trait("Tier", "Extended")]
public sealed class UsersScreenTests(Browser browser, ITestOutputHelper output)
{
    [FactNeeding(Browser.Program)]
    public async Task A_user_named_with_dots_is_removed_and_a_reader_changes_their_password()
    {
        using var folder = new TemporaryFolder();
        await using Cluster cluster = await Cluster.StartDefaultAsync(output, nodes: 1, "--cluster-secret-file", folder["secret"]);
        string api = $"http://{cluster.AddressOf(0)}/v1";
        IPage page = await browser.OpenAsync(cluster, 0, "users");
        ILocator dialog = page.GetByRole(AriaRole.Dialog), dots = page.GetByRole(AriaRole.Row, new() { Name = ".." });
        async Task PostAsync(string path, object body) =>
            await Expect(await page.APIRequest.PostAsync(api + path, new() { DataObject = body })).ToBeOKAsync();
        Task ClickAsync(string name) => page.GetByText(name, new() { Exact = true }).Filter(new() { Visible = true }).ClickAsync();

        await PostAsync("/users", new { name = ".." });
        await PostAsync("/users", new { name = "ada", role = "reader", password = "correct horse" });
        await page.ReloadAsync();
        await dots.GetByRole(AriaRole.Button, new() { Name = "Actions" }).ClickAsync();
        await ClickAsync("Remove…");
        await dialog.GetByLabel("to confirm").FillAsync("..");
        await dialog.GetByRole(AriaRole.Button, new() { Name = "Remove" }).ClickAsync();
        await Expect(dots).ToHaveCountAsync(0);

        await PostAsync("/session", new { user = "ada", password = "correct horse" });
        await page.ReloadAsync();
        await page.GetByRole(AriaRole.Button, new() { Name = "Session" }).ClickAsync();
        await ClickAsync("Change password…");
        await dialog.GetByLabel("New password", new() { Exact = true }).FillAsync("battery staple");
        await dialog.GetByLabel("Repeat the new password").FillAsync("battery staple");
        foreach ((string current, string shown) in new[] { ("wrong", "password is wrong"), ("correct horse", "Your password was changed") })
        {
            await dialog.GetByLabel("Current password").FillAsync(current);
            await ClickAsync("Change password");
            await Expect(page.GetByText(shown)).ToBeVisibleAsync();
        }

        await page.ReloadAsync();
        await Expect(page.Locator(".who")).ToContainTextAsync("ada");
        await PostAsync("/session", new { user = "ada", password = "battery staple" });
    }
}
