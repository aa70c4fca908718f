using Microsoft.Playwright;

namespace Holdfast.EndToEnd.Harness;

/// <summary>The system's Chromium, without a window, from the first page that a test opens on. Each page has a profile of its own, as another person has.</summary>
public sealed class Browser : IAsyncLifetime
{
    /// <summary>The full browser builds its whole user interface for each profile, even without a window.</summary>
    internal const string Program = "chromium-headless-shell";

    /// <summary>No test uses more. An open page keeps polling the cluster, which slows down all later tests.</summary>
    private const int MaxOpenPages = 2;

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

    /// <summary>Opens a page. An error in its scripts fails the test at the next step that it takes.</summary>
    internal async Task<IPage> OpenAsync(string address)
    {
        _browser ??= await LaunchAsync();
        if (_pages.Count == MaxOpenPages && _pages.Dequeue() is { IsClosed: false } oldest)
        {
            await oldest.CloseAsync();
        }

        IPage page = await _browser.NewPageAsync();
        _pages.Enqueue(page);
        page.SetDefaultTimeout((float)Patience.Bound.TotalMilliseconds);
        page.PageError += (_, error) => _ = page.CloseAsync(new PageCloseOptions { Reason = $"the page failed: {error}" });
        await page.GotoAsync(address);
        return page;
    }

    /// <summary>Opens a node's console at a screen, such as <c>keys?prefix=users/</c>.</summary>
    internal Task<IPage> OpenAsync(Cluster cluster, int node, string screen = "overview") => OpenAsync($"http://{cluster.AddressOf(node)}/console/#/{screen}");

    private async Task<IBrowser> LaunchAsync()
    {
        Assertions.SetDefaultExpectTimeout((float)Patience.Bound.TotalMilliseconds);
        _playwright = await Playwright.CreateAsync();
        return await _playwright.Chromium.LaunchAsync(new BrowserTypeLaunchOptions { ExecutablePath = Tool.Find(Program), Args = Quiet });
    }
}
