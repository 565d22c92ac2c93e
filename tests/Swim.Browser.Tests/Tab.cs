using System.Collections.Concurrent;
using Deque.AxeCore.Commons;
using Deque.AxeCore.Playwright;

namespace Swim.Browser.Tests;

/// <summary>A page as a person uses it. A test fails if its script throws, breaks the content policy, or loads from elsewhere.</summary>
public sealed class Tab : IAsyncDisposable
{
    private readonly ConcurrentQueue<string> _faults = new();
    private readonly string _root;

    public Tab(IPage page, string root)
    {
        (Page, _root) = (page, root);
        page.PageError += (_, error) => _faults.Enqueue(error);
        page.Console += (_, message) => Note(message.Text.Contains("Content Security Policy"), message.Text);
        page.Request += (_, request) => Note(!request.Url.StartsWith(root, StringComparison.Ordinal), request.Url);
    }

    public IPage Page { get; }

    public ILocator Dialog => Page.GetByRole(AriaRole.Dialog);

    public ILocator this[string selector] => Page.Locator(selector);

    public Task<IResponse?> GoAsync(string query) => Page.GotoAsync(_root + query);

    public ILocator Link(string name) => Page.GetByRole(AriaRole.Link, new() { Name = name, Exact = true });

    public ILocator Button(string name) => Page.GetByRole(AriaRole.Button, new() { Name = name, Exact = true });

    /// <summary>Until that part of the page has the text, without loading it again.</summary>
    public Task SeesAsync(string selector, string text) => Expect(this[selector]).ToContainTextAsync(text);

    /// <summary>Opens the dialog of an action, which must list that text, and confirms it.</summary>
    public async Task ActAsync(string action, string listed)
    {
        await Link(action).ClickAsync();
        await Expect(Dialog).ToContainTextAsync(listed);
        await Button(action).ClickAsync();
        await SeesAsync("#done", action);
    }

    /// <summary>Axe finds nothing serious, and nothing sticks out sideways.</summary>
    public async Task AssertUsableAsync()
    {
        // The root element is the whole document. For a page, axe would open a second one each time to merge the results of frames.
        var result = await this["html"].RunAxe(new AxeRunOptions { ResultTypes = [ResultType.Violations] });
        var found = result.Violations.Where(static one => one.Impact is "serious" or "critical");
        Assert.Empty(found.Select(one => $"{Page.Url}: {one.Id}: {one.Nodes[0].Html}"));
        Assert.True(await Page.EvaluateAsync<bool>("document.documentElement.scrollWidth <= innerWidth"), $"{Page.Url} is too wide.");
    }

    public async ValueTask DisposeAsync()
    {
        await Page.Context.DisposeAsync();
        Assert.Empty(_faults);
    }

    private void Note(bool isFault, string text)
    {
        if (isFault) _faults.Enqueue(text);
    }
}
