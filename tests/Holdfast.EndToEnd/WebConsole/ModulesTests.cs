using System.Globalization;
using Holdfast.EndToEnd.Harness;
using Microsoft.Playwright;

namespace Holdfast.EndToEnd.WebConsole;

/// <summary>
/// What the site's modules promise for any data. The properties are scripts in Modules, which a page of the console loads beside its own. HOLDFAST_INPUTS sets how
/// many inputs each gets, HOLDFAST_SEED takes the one that a failure named.
/// </summary>
[Collection(nameof(ConsoleTests))]
[Trait("Tier", "Extended")]
public sealed class ModulesTests(SteadyCluster steady, Browser browser)
{
    private const int Inputs = 200;

    private static readonly string Scripts = Path.Combine(Repository.Root, "tests", "Holdfast.EndToEnd", "WebConsole", "Modules");

    [FactNeeding(Browser.Program)]
    public Task Values_are_shown_as_they_were_written() => HoldAsync("json", "messagepack", "bytes", "entries", "steps", "eviction");

    [FactNeeding(Browser.Program)]
    public Task What_is_not_edited_is_saved_byte_for_byte() => HoldAsync("editing");

    [FactNeeding(Browser.Program)]
    public Task Two_versions_of_a_value_are_compared_line_by_line() => HoldAsync("lines", "manylines");

    [FactNeeding(Browser.Program)]
    public Task Every_key_can_be_seen_typed_and_linked() => HoldAsync("keynames", "scrolling");

    [FactNeeding(Browser.Program)]
    public Task Collections_are_paged_and_searched_in_bounded_steps() => HoldAsync("pages");

    [FactNeeding(Browser.Program)]
    public Task Rules_confirmations_and_logins_follow_the_nodes() => HoldAsync("rules", "risks", "requests");

    [FactNeeding(Browser.Program)]
    public Task A_change_of_streams_shows_every_event_or_a_gap() => HoldAsync("handover");

    [FactNeeding(Browser.Program)]
    public Task Chart_labels_leave_the_lines_free() => HoldAsync("charts");

    [FactNeeding(Browser.Program)]
    public Task Users_are_shown_with_their_roles() => HoldAsync("users");

    [FactNeeding(Browser.Program)]
    public Task Errors_are_shown_without_internal_details() => HoldAsync("errors");

    private async Task HoldAsync(params string[] areas)
    {
        IPage page = await browser.OpenAsync(steady.Nodes, 0);
        await page.RouteAsync("**/modules/*.js", route => route.FulfillAsync(new() { Path = Path.Combine(Scripts, Path.GetFileName(new Uri(route.Request.Url).LocalPath)) }));
        await page.EvaluateAsync(
            """
            async ({ areas, inputs, only }) => {
              const { run } = await import(new URL('modules/run.js', document.querySelector('script[src$="/main.js"]').src));
              for (const area of areas) await run(area, { inputs, only });
            }
            """,
            new { areas, inputs = Read("HOLDFAST_INPUTS") ?? Inputs, only = Read("HOLDFAST_SEED") });
    }

    private static int? Read(string variable) =>
        Environment.GetEnvironmentVariable(variable) is { Length: > 0 } text ? int.Parse(text, CultureInfo.InvariantCulture) : null;
}
