namespace Swim.Browser.Tests;

/// <summary>One browser for all tests: the program in SWIM_CHROMIUM, or else <c>chromium</c> on the PATH.</summary>
public sealed class Chromium : IAsyncLifetime
{
    /// <summary>Nothing takes so long unless it hangs.</summary>
    public const float PatienceMs = 90_000;

    private IPlaywright? _playwright;
    private IBrowser? _browser;

    public async Task InitializeAsync()
    {
        var folders = (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator);
        var program = Environment.GetEnvironmentVariable("SWIM_CHROMIUM")
            ?? folders.Select(static folder => Path.Combine(folder, "chromium")).FirstOrDefault(File.Exists)
            ?? throw new InvalidOperationException("These tests need Chromium: install it, or name it in SWIM_CHROMIUM.");
        SetDefaultExpectTimeout(PatienceMs);
        _playwright = await Playwright.CreateAsync();
        _browser = await _playwright.Chromium.LaunchAsync(new() { ExecutablePath = program, Timeout = 2 * PatienceMs });
    }

    /// <summary>A window with cookies of its own.</summary>
    public async Task<Tab> OpenAsync(string address, BrowserNewContextOptions? options = null)
    {
        var context = await _browser!.NewContextAsync(options);
        context.SetDefaultTimeout(PatienceMs);
        var tab = new Tab(await context.NewPageAsync(), address);
        await tab.GoAsync("");
        return tab;
    }

    public async Task DisposeAsync()
    {
        if (_browser is not null) await _browser.DisposeAsync();
        _playwright?.Dispose();
    }
}

[CollectionDefinition(nameof(Chromium))]
public sealed class SharingChromium : ICollectionFixture<Chromium>;
