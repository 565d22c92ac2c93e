using System.Text.RegularExpressions;
using Swim.Client;
using Swim.V1;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Swim.Node.Tests.Language;

/// <summary>Searching arguments, headers and keys through the API, the CLI and the dashboard.</summary>
[Collection(nameof(TwoNodes))]
[Trait("Speed", "Slow")]
public sealed partial class SearchTests(TwoNodes nodes) : IDisposable
{
    private const string Waiting = "{ name: ship, tasks: [{ id: a, wait_for: { event: go } }] }";
    private const string Echo = "{ name: mail, tasks: [{ id: a, tool: 'builtin:echo', arguments: { value: 1 } }] }";

    private readonly string _space = $"n{Guid.NewGuid():N}";
    private readonly HttpClient _http = new() { BaseAddress = new($"http://127.0.0.1:{nodes.HttpPort}") };

    public void Dispose() => _http.Dispose();

    [Theory]
    [InlineData("880417")]
    [InlineData("  880417 ")]
    [InlineData("orderId: 880417")]
    [InlineData("ZOË+shop@Example.com")]
    [InlineData("zoe\u0308+shop")]
    [InlineData("Invoice-2027-")]
    [InlineData("tenant: Acme")]
    [Trait("Speed", "Long")]
    public async Task Every_interface_finds_the_same_runs(string text)
    {
        const string Input = """{"orderId": 880417, "email": "zo\u00eb\u002Bshop@example.com"}""";
        var finished = await SubmitAsync(Echo, Input, "invoice-2027-1", "acme");
        await nodes.Client.Workflow(finished, _space).EndAsync();
        await SubmitAsync(Waiting, """{"orderId": 880418, "email": "zoe+shop@example.com"}""", "invoice-2026-1", "other");
        var open = await SubmitAsync(Waiting, Input, "invoice-2027-2", "acme");
        await nodes.Client.SubmitAsync(new() { Namespace = $"{_space}-other", Document = Waiting, InputJson = Input });
        var (query, expected) = (Uri.EscapeDataString(text), new[] { open, finished }.Order());

        var json = ListWorkflowsResponse.Parser.ParseJson(await _http.GetStringAsync($"/v1/workflows?namespace={_space}&search={query}"));
        Assert.Equal(expected, json.Workflows.Select(static run => run.WorkflowId).Order());
        Assert.Equal((true, 0, ""), (json.FilteredBySearch, json.SearchedToUnixMs, json.NextPageToken));
        Assert.Equal(expected, IdsIn(await SwimAsync("list", "--search", text)).Order());
        Assert.Equal(expected, IdsIn(await PageAsync($"search={query}")).Order());
        Assert.Equal([open], TargetsIn(await PageAsync($"search={query}&do=cancel")));

        var cancelled = await SwimAsync("bulk", "cancel", "--search", text, "--yes");
        Assert.Equal([open], IdsIn(cancelled));
        Assert.Contains("cancel: 1 done", cancelled);
    }

    [Fact]
    public async Task A_whole_key_selects_its_run_and_the_dashboard_offers_the_wider_search()
    {
        var exact = await SubmitAsync(Waiting, "1", "order-12");
        var longer = await SubmitAsync(Waiting, "1", "order-123");

        var page = await PageAsync("search=order-12");

        Assert.Equal([exact], IdsIn(page));
        Assert.Contains("match=text", page);
        Assert.Equal([exact], TargetsIn(await PageAsync("search=order-12&do=cancel")));
        Assert.Equal(new[] { exact, longer }.Order(), IdsIn(await PageAsync("search=order-12&match=text")).Order());
    }

    [Fact]
    public async Task A_saved_link_still_matches_only_a_name_a_whole_key_or_an_ID()
    {
        var named = await SubmitAsync(Waiting, "1", "order-1", "acme");
        var sibling = await SubmitAsync(Waiting, "1", "order-2");
        var other = await SubmitAsync("{ name: bill, tasks: [{ id: a, wait_for: { event: go } }] }", "\"ship\"", "shipped-1", "acme");

        var page = await PageAsync("q=SHIP");

        Assert.Equal(new[] { named, sibling }.Order(), IdsIn(page).Order());
        Assert.Equal(new[] { named, sibling }.Order(), TargetsIn(await PageAsync("q=SHIP&do=cancel")).Order());
        Assert.Equal([named], IdsIn(await PageAsync("q=order-1")));
        Assert.Equal([other], IdsIn(await PageAsync($"q={other[..8]}")));
        Assert.Empty(IdsIn(await PageAsync("q=order-")));

        // The search box narrows such a link, and never replaces it.
        Assert.Matches("""<input type="hidden"[^>]* name="q" value="SHIP""", page);
        Assert.Equal([named], IdsIn(await PageAsync("q=SHIP&search=acme")));
        Assert.Empty(TargetsIn(await PageAsync($"q={other[..8]}&search={named[..8]}&do=cancel")));
    }

    [Fact]
    public async Task A_stopped_search_shows_and_acts_on_only_what_it_had_found()
    {
        await SubmitAsync(Waiting, "\"acme\"", "a");
        var found = await SubmitAsync(Waiting, "\"acme\"", "b");
        var query = $"search=acme&stopped=1700000000000&found={found}";

        var page = await PageAsync(query);

        Assert.Equal([found], IdsIn(page));
        Assert.Contains("The search was stopped.", page);
        Assert.Equal([found], TargetsIn(await PageAsync($"{query}&do=cancel")));
    }

    [Theory]
    [InlineData(' ', 2, "is blank")]
    [InlineData('x', 1_025, "at most 1024 characters")]
    public async Task An_unusable_text_is_rejected(char letter, int count, string message)
    {
        var listing = nodes.Client.ListAsync(new() { Search = new string(letter, count) });
        Assert.Contains(message, (await Assert.ThrowsAsync<SwimException>(() => listing)).Message);
    }

    [Fact]
    public async Task A_bulk_action_rejects_an_empty_search() =>
        Assert.Contains("--search is empty", (await nodes.SwimAsync("bulk", "cancel", "--search", "", "--namespace", _space)).Error);

    [GeneratedRegex("(?<=^|id=\"run-)[0-9a-f]{32}", RegexOptions.Multiline)]
    private static partial Regex RowId();

    [GeneratedRegex("(?<=name=\"target\" value=\")[0-9a-f]{32}")]
    private static partial Regex TargetId();

    private static IEnumerable<string> IdsIn(string list) => RowId().Matches(list).Select(static match => match.Value);

    private static IEnumerable<string> TargetsIn(string page) => TargetId().Matches(page).Select(static match => match.Value);

    private async Task<string> SubmitAsync(string document, string input, string key, string tenant = "none") =>
        (await nodes.Client.SubmitAsync(
            new() { Namespace = _space, Document = document, InputJson = input, IdempotencyKey = key, Headers = { ["tenant"] = tenant } }))
        .WorkflowId;

    private Task<string> PageAsync(string query) => _http.GetStringAsync($"/?namespace={_space}&{query}");

    private Task<string> SwimAsync(params string[] words) => nodes.PrintAsync([.. words, "--namespace", _space]);
}
