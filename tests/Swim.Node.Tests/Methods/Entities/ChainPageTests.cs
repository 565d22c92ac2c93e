using System.Net;
using System.Text.RegularExpressions;
using Swim.Client.Workflows;
using Xunit;

namespace Swim.Node.Tests.Methods.Entities;

/// <summary>Tests the dashboard's HTML for chains and requests.</summary>
[Collection(nameof(TallyNode))]
public sealed class ChainPageTests(TallyNode node)
{
    private const string Markup = "<img src=x onerror=alert(1)>";

    [Fact]
    public async Task A_run_links_the_runs_of_its_chain()
    {
        var runs = await node.StartChainAsync(5);

        var middle = await PageAsync($"run={runs[2]}");

        Assert.Contains("and continued as run 4.", middle);
        Assert.Equal([("First", runs[0]), ("Previous", runs[1]), ("Next", runs[3]), ("Newest", runs[4])], ChainLinksIn(middle));
        Assert.Equal([("Next", runs[1]), ("Newest", runs[4])], ChainLinksIn(await PageAsync($"run={runs[0]}")));
        Assert.Equal([("First", runs[0]), ("Previous", runs[3])], ChainLinksIn(await PageAsync($"run={runs[4]}")));
    }

    [Fact]
    public async Task The_actions_of_a_continued_run_apply_to_the_newest_run_until_that_has_finished()
    {
        var runs = await node.StartChainAsync(4);
        Assert.Equal(["signal", "pause", "cancel"], ActionsIn(await PageAsync($"run={runs[0]}")));

        var dialog = await PageAsync($"run={runs[1]}&do=cancel");
        Assert.Contains("applies to the newest run", dialog);
        var target = Regex.Match(dialog, "name=\"target\" value=\"([^\"]+)\"").Groups[1].Value;
        Assert.StartsWith(runs[3], target);
        using var form = new FormUrlEncodedContent([new("action", "cancel"), new("target", target)]);
        using var response = await node.Node.Http.PostAsync($"/?run={runs[1]}", form);

        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
        Assert.Equal(V1.WorkflowState.Cancelled, (await node.Client.WaitAsync(runs[3])).State);
        var finished = await PageAsync($"run={runs[1]}");
        Assert.Equal(["delete"], ActionsIn(finished));
        Assert.Contains(("Newest", runs[3]), ChainLinksIn(finished));
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task A_request_is_shown_with_its_reply_or_error_as_text()
    {
        var run = node.Client.Workflow((await node.StartChainAsync(1))[0]);
        await run.AskAsync(Tally.Echo, Markup);
        await Assert.ThrowsAsync<SwimRequestException>(() => run.AskAsync(Tally.Reject, Markup));
        var echo = (await node.Client.ListStepsAsync(new() { WorkflowId = run.Id })).Steps.First(static step => step.Name == "echo");

        var html = await PageAsync($"run={run.Id}&task=step-{echo.Step}");

        Assert.DoesNotContain("<img", html);
        var text = TextOf(html);
        Assert.Contains($"request 'echo' (\"{Markup}\") → \"{Markup}\"", text);
        Assert.Contains($"request 'reject' (\"{Markup}\") REJECTED {Markup} the method replied with this error", text);
        Assert.Contains($"Payload \"{Markup}\" Reply \"{Markup}\"", text);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task Messages_are_listed_by_their_arrival_and_the_title_labels_the_initial_input()
    {
        var run = node.Client.Workflow((await node.StartChainAsync(1))[0]);
        await Task.WhenAll(Enumerable.Range(0, 110).Select(_ => run.AskAsync(Tally.Add, 1)));
        // This request arrives last, but its wait is one of the first steps.
        await run.AskAsync(Tally.Echo, Markup);

        var (first, all) = (TextOf(await PageAsync($"run={run.Id}")), await PageAsync($"run={run.Id}&tab=messages"));

        Assert.Contains("Initial input: total: 7", first);
        Assert.Contains("Latest messages Show all 112", first);
        Assert.Contains($"echo (\"{Markup}\") → \"{Markup}\"", first);
        Assert.Contains("add (1) → 117", first);
        Assert.DoesNotContain("<img", all);
        Assert.Equal(100, Regex.Count(all, "<tr id=\"message-"));
        Assert.Equal(12, Regex.Count(await PageAsync($"run={run.Id}&tab=messages&from=100"), "<tr id=\"message-"));
    }

    [Fact]
    public async Task Unused_waits_are_hidden_and_share_a_row_when_shown()
    {
        var runs = await node.StartChainAsync(2);

        var (plain, html) = (await PageAsync($"run={runs[0]}"), await PageAsync($"run={runs[0]}&waits=all"));

        Assert.DoesNotContain("Cancelled", plain);
        Assert.Contains("4 waits on this page ended without a signal.", TextOf(plain));
        Assert.Equal(2, Regex.Count(html, "<tr id=\"step-"));
        Assert.Contains("1–4 Cancelled 4 waits: event 'add' event 'echo' event 'reject' event 'hold'", TextOf(html));
    }

    private static IEnumerable<(string Label, string Id)> ChainLinksIn(string html) =>
        Regex.Matches(html, "href=\"\\?run=(\\w+)\"[^>]*>(First|Previous|Next|Newest)<")
            .Select(static link => (link.Groups[2].Value, link.Groups[1].Value));

    private static IEnumerable<string> ActionsIn(string html) =>
        Regex.Matches(html, "href=\"\\?do=([a-z-]+)&amp;run=").Select(static link => link.Groups[1].Value);

    private static string TextOf(string html) => WebUtility.HtmlDecode(Regex.Replace(html, @"(<[^>]*>|\s)+", " "));

    private Task<string> PageAsync(string query) => node.Node.Http.GetStringAsync($"/?{query}");
}
