using Microsoft.Playwright;

namespace Holdfast.EndToEnd.Harness;

/// <summary>The system's Chromium, without a window, from the first page that a test opens on. Each page has a profile of its own, as another person has.</summary>
public sealed class Browser : IAsyncLifetime
{
    /// <summary>The full browser builds its whole user interface for each profile, even without a window.</summary>
    internal const string Program = "chromium-headless-shell";

    /// <summary>Without these it looks for its maker's servers at each start.</summary>
    private static readonly string[] Quiet =
        ["--disable-quic", "--no-first-run", "--disable-background-networking", "--disable-component-update", "--disable-sync"];

    private readonly Queue<IPage> _pages = new();

    private IPlaywright? _playwright;
    private IBrowser? _browser;

    /// <inheritdoc/>
    public Task InitializeAsync() => Task.CompletedTask;

    /// <inheritdoc/>
    public async Task DisposeAsync()
    {
        await (_browser?.CloseAsync() ?? Task.CompletedTask);
        _playwright?.Dispose();
    }

    /// <summary>Opens a page instead of the earlier ones, which would keep polling the cluster and slow down all later tests.</summary>
    internal async Task<IPage> OpenAsync(string address)
    {
        while (_pages.TryDequeue(out IPage? earlier))
        {
            await (earlier.IsClosed ? Task.CompletedTask : earlier.CloseAsync());
        }

        return await AddPageAsync(address);
    }

    /// <summary>Opens a node's console at a screen, such as <c>keys?prefix=users/</c>.</summary>
    internal Task<IPage> OpenAsync(Cluster cluster, int node, string screen = "overview") => OpenAsync(AddressOf(cluster, node, screen));

    /// <summary>Opens a node's console, and leaves the earlier pages open.</summary>
    internal Task<IPage> OpenAnotherAsync(Cluster cluster, int node, string screen) => AddPageAsync(AddressOf(cluster, node, screen));

    private static string AddressOf(Cluster cluster, int node, string screen) => $"http://{cluster.AddressOf(node)}/console/#/{screen}";

    /// <summary>An error in the page's scripts fails the test at the next step that it takes.</summary>
    private async Task<IPage> AddPageAsync(string address)
    {
        _browser ??= await LaunchAsync();
        IPage page = await _browser.NewPageAsync();
        _pages.Enqueue(page);
        page.SetDefaultTimeout((float)Patience.Bound.TotalMilliseconds);
        page.PageError += (_, error) => _ = page.CloseAsync(new PageCloseOptions { Reason = $"the page failed: {error}" });
        await page.GotoAsync(address);
        return page;
    }

    private async Task<IBrowser> LaunchAsync()
    {
        Assertions.SetDefaultExpectTimeout((float)Patience.Bound.TotalMilliseconds);
        _playwright = await Playwright.CreateAsync();
        return await _playwright.Chromium.LaunchAsync(new BrowserTypeLaunchOptions { ExecutablePath = Tool.Find(Program), Args = Quiet });
    }
}
