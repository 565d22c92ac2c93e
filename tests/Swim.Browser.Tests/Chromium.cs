namespace Swim.Browser.Tests;

/// <summary>One browser for all tests: the program in SWIM_CHROMIUM, or else one on the PATH. The headless shell is the quicker one.</summary>
public sealed class Chromium : IAsyncLifetime
{
    /// <summary>Nothing takes so long unless it hangs.</summary>
    public const float PatienceMs = 90_000;

    private IPlaywright? _playwright;
    private IBrowser? _browser;

    /// <summary>The reason to skip the tests, or null if there is a browser.</summary>
    public static string? WhyMissing => Program is null
        ? "Chromium is missing. Name one in SWIM_CHROMIUM, or run: apt-get install chromium-headless-shell fonts-dejavu-core"
        : null;

    private static string? Program => Environment.GetEnvironmentVariable("SWIM_CHROMIUM") is { Length: > 0 } named
        ? named
        : SearchPath.Find("chromium-headless-shell") ?? SearchPath.Find("chromium");

    public async Task InitializeAsync()
    {
        // Fixtures are made even if all their tests are skipped.
        if (Program is not { } program) return;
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

/// <summary>A fact that is skipped where there is no browser.</summary>
public sealed class BrowserFactAttribute : FactAttribute
{
    public override string? Skip => Chromium.WhyMissing;
}

/// <summary>A theory that is skipped where there is no browser.</summary>
public sealed class BrowserTheoryAttribute : TheoryAttribute
{
    public override string? Skip => Chromium.WhyMissing;
}
