namespace Swim.Browser.Tests;

/// <summary>A day's work in the browser, on nodes that are processes.</summary>
[Collection(nameof(Chromium))]
public sealed class JourneyTests(Chromium chromium)
{
    private const string Order = """
        name: order
        tasks:
          - { id: look, tool: "builtin:delay", arguments: { ms: 1500 } }
          - { id: manager, depends_on: [look], wait_for: { event: approval } }
          - id: ship
            depends_on: [manager]
            tool: shell:exec
            arguments: { argv: [sh, -c, 'test -e $0 || { echo carrier is down >&2; exit 3; }', $INPUT] }
        """;

    [BrowserFact]
    [Trait("Speed", "Long"), Trait("Runs", "Always")]
    public async Task A_run_is_submitted_approved_and_retried_and_the_page_follows_it()
    {
        using var nodes = new NodeProcesses();
        await using var tab = await chromium.OpenAsync($"http://{await nodes.StartAsync("n0")}/");
        await tab.SeesAsync("#runs", "There are no runs in this namespace yet");
        await tab.Link("Submit").ClickAsync();
        await tab.Page.GetByLabel("Document").FillAsync("\n" + Order.Replace("depends_on: [look]", "depend_on: [look]"));
        await tab.Button("Submit").ClickAsync();
        await tab.SeesAsync(".problem", "Did you mean 'depends_on'?");
        await tab["[data-line='5']"].ClickAsync();
        var selected = await tab["#document"].EvaluateAsync<string>("area => area.value.slice(area.selectionStart, area.selectionEnd)");
        Assert.Contains("id: manager", selected);
        await tab.AssertUsableAsync();

        await FillAsync(tab, nodes.PathOf("carrier"));
        await tab.Button("Validate and preview").ClickAsync();
        await tab.SeesAsync("#plan", "3 tasks in 3 steps");
        await tab.Button("Submit").ClickAsync();
        await tab.SeesAsync("#sentence", "manager is waiting for approval.");
        await tab.ActAsync("Approve", "'approval' for manager");
        await tab.SeesAsync("#sentence", "ship has failed with SHELL_EXIT");
        await tab.SeesAsync("#task .log", "carrier is down");

        await tab.Link("Runs").ClickAsync();
        await tab.Link("1 Failed").ClickAsync();
        Assert.EndsWith("?needs=failed", tab.Page.Url);
        await tab["table.runs a:has-text('order')"].ClickAsync();
        await File.WriteAllTextAsync(nodes.PathOf("carrier"), "");
        await tab.ActAsync("Retry", "runs again: ship");
        await tab.SeesAsync("#sentence", "Succeeded in");
        await tab.Link("History").ClickAsync();
        await tab.SeesAsync("#history", "Retried");
        await tab.ActAsync("Delete", "order");
        await tab.SeesAsync("#runs", "There are no runs");
    }

    [BrowserFact]
    [Trait("Speed", "Long")]
    public async Task A_killed_node_is_seen_and_what_both_sides_ran_is_shown_after_the_merge()
    {
        using var nodes = new NodeProcesses();
        await using var first = await chromium.OpenAsync($"http://{await nodes.StartAsync("n0")}/");
        await nodes.StartAsync("n1");
        await first.SeesAsync("#sight", "This node sees 2 of 2");
        await first.GoAsync("?view=submit");
        await FillAsync(first, "/");
        await first.Button("Submit").ClickAsync();
        await first.SeesAsync("#sentence", "is waiting for approval");
        var run = new Uri(first.Page.Url).Query;
        await UntilOnAllDisksAsync(first, run["?run=".Length..]);

        // Each of the two is alone for a while, and is told to go on.
        nodes.Kill("n1");
        await first.Link("Cluster").ClickAsync();
        await first.SeesAsync("#sight", "This node sees 1 of 2");
        await first.SeesAsync(".reach", "Down or partitioned: 1");
        await first.AssertUsableAsync();
        await ApproveAsync(first, run);
        nodes.Kill("n0");
        await Expect(first["#offline"]).ToBeVisibleAsync();
        await using var second = await chromium.OpenAsync($"http://{await nodes.StartAsync("n1")}/");
        await ApproveAsync(second, run);

        await second.Link("Cluster").ClickAsync();
        await nodes.StartAsync("n0");
        await second.SeesAsync("#sight", "This node sees 2 of 2");
        await second.SeesAsync("#merges", "ship ran on n0, won over n1");
        await second["#merges a"].ClickAsync();
        await second.SeesAsync("#title", "order");
        await second.SeesAsync("#merges", "ship ran on n0, won over n1");
    }

    [BrowserFact]
    [Trait("Speed", "Long")]
    public async Task With_TLS_a_login_leads_to_the_page_that_was_asked_for_with_the_buttons_of_its_token()
    {
        using var nodes = new NodeProcesses();
        var address = $"https://{await nodes.StartAsync("n0", "--tls", "on")}/";
        await using var tab = await chromium.OpenAsync(address, new() { IgnoreHTTPSErrors = true });
        await tab.GoAsync("?view=submit");
        await LogInAsync(tab, "swimu_wrong");
        await tab.SeesAsync(".notice", "The token");
        await tab.AssertUsableAsync();
        await LogInAsync(tab, await nodes.TokenAsync("n0", "ada", "submit"));
        await tab.Page.GetByLabel("Document").FillAsync("tasks: [{ id: ask, wait_for: { event: approval } }]");
        await tab.Button("Submit").ClickAsync();
        await tab.SeesAsync("#facts", "by ada");
        await Expect(tab.Link("Approve")).ToBeVisibleAsync();
        var run = new Uri(tab.Page.Url).Query;

        await tab.Button("Log out").ClickAsync();
        await Expect(tab.Button("Log in")).ToBeVisibleAsync();
        await tab.GoAsync(run);
        await LogInAsync(tab, await nodes.TokenAsync("n0", "bob", "read"));
        await tab.SeesAsync("#sentence", "ask is waiting for approval");
        await Expect(tab["a[href*='do='], a[href*='view=submit']"]).ToHaveCountAsync(0);
    }

    private static async Task FillAsync(Tab tab, string input)
    {
        await tab.Page.GetByLabel("Document").FillAsync(Order);
        await tab.Page.GetByLabel("Input (JSON)").FillAsync($"\"{input}\"");
    }

    private static Task UntilOnAllDisksAsync(Tab tab, string id) => TestCluster.UntilAsync("both nodes have the run", async () =>
    {
        var answer = await tab.Page.APIRequest.GetAsync(new Uri(new Uri(tab.Page.Url), $"/v1/workflows/{id}").AbsoluteUri);
        return (await answer.TextAsync()).Contains("ACK_LEVEL_ALL");
    });

    private static async Task ApproveAsync(Tab tab, string run)
    {
        await tab.GoAsync(run);
        await tab.ActAsync("Approve", "order");
        await tab.SeesAsync("#sentence", "Succeeded in");
    }

    private static async Task LogInAsync(Tab tab, string token)
    {
        await tab.Page.GetByLabel("Token").FillAsync(token);
        await tab.Button("Log in").ClickAsync();
    }
}
