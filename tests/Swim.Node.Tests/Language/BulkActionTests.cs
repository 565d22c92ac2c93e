using System.Text.RegularExpressions;
using Swim.Cli;
using Swim.Client;
using Xunit;

namespace Swim.Node.Tests.Language;

/// <summary>Finding runs and acting on many of them, in the CLI and the dashboard.</summary>
[Collection(nameof(TwoNodes))]
[Trait("Speed", "Long")]
public sealed partial class BulkActionTests(TwoNodes nodes) : IDisposable
{
    private const string Failing = "tasks: [{ id: a, tool: 'builtin:sum', arguments: { values: [$INPUT] } }]";

    private readonly string _space = $"n{Guid.NewGuid():N}";
    private readonly HttpClient _http = new() { BaseAddress = new($"http://127.0.0.1:{nodes.HttpPort}") };
    private string? _cache = Path.Combine(nodes.Root, "cache");

    public void Dispose() => _http.Dispose();

    [Fact]
    [Trait("Runs", "Always")]
    public async Task Runs_are_found_by_due_time_and_by_finish_time()
    {
        var (soon, later) = (await DelayAsync("1h"), await DelayAsync("3d"));
        var failed = await FailAsync();
        Assert.Equal([soon], IdsIn(await SwimAsync("list --due-since -1h --due-until 2h")));
        Assert.Equal([soon], IdsIn(await PageAsync("time=due&until=2h")));
        Assert.Equal([later], IdsIn(await SwimAsync("list --due-since 2h")));
        Assert.Equal([failed.WorkflowId], IdsIn(await SwimAsync("list --finished-until +1h")));
        Assert.Equal([failed.WorkflowId], IdsIn(await PageAsync("time=finished&since=1h")));
        Assert.Single((await nodes.Client.ListAsync(new() { Namespace = _space, FinishedSinceUnixMs = failed.FinishedUnixMs })).Workflows);
        Assert.Empty((await nodes.Client.ListAsync(new() { Namespace = _space, FinishedUntilUnixMs = failed.FinishedUnixMs })).Workflows);

        Assert.Contains("run-now: 1 done, 0 failed", await SwimAsync("bulk run-now --due-until 2h --yes"));
        await SwimAsync($"watch {soon}");
        Assert.Equal([later], IdsIn(await SwimAsync("bulk run-now")));
    }

    [Theory]
    [InlineData(-1, 0, "due_since_unix_ms is negative")]
    [InlineData(2, 1, "due_since_unix_ms is later than due_until_unix_ms")]
    public async Task An_invalid_range_is_rejected(long since, long until, string says)
    {
        var listing = nodes.Client.ListAsync(new() { DueSinceUnixMs = since, DueUntilUnixMs = until });
        Assert.Contains(says, (await Assert.ThrowsAsync<SwimException>(() => listing)).Message);
    }

    [Theory]
    [InlineData(true), InlineData(false)]
    public async Task A_confirmation_leaves_out_runs_that_failed_after_the_preview(bool hasCache)
    {
        if (!hasCache) _cache = null;
        var seen = await FailAsync();
        var code = await PreviewAsync();
        while (DateTimeOffset.UtcNow.ToUnixTimeMilliseconds() <= seen.FinishedUnixMs) await Task.Delay(1);
        var unseen = await FailAsync();

        Assert.Contains("nothing was done", await SwimAsync($"bulk retry --confirm {code}"));
        Assert.Matches("(?s)not in the preview: 1.*delete: 1 done", await SwimAsync($"bulk delete --confirm {code}"));
        Assert.Equal([unseen.WorkflowId], IdsIn(await SwimAsync("list")));
    }

    [Theory]
    [InlineData(true, "delete: 1 done"), InlineData(false, "The list has changed")]
    public async Task A_new_match_never_takes_the_place_of_one_that_is_gone(bool hasCache, string says)
    {
        if (!hasCache) _cache = null;
        var seen = await Task.WhenAll(FailAsync(), FailAsync());
        var code = await PreviewAsync();
        await nodes.Client.DeleteAsync(new() { Namespace = _space, WorkflowId = seen[0].WorkflowId });
        var unseen = await FailAsync();

        Assert.Contains(says, await SwimAsync($"bulk delete --confirm {code}"));
        Assert.Contains(unseen.WorkflowId, await SwimAsync("list"));
    }

    [Fact]
    public async Task The_dashboard_acts_on_all_runs_that_it_counted_and_on_no_others()
    {
        const int Count = 1_100;
        await Parallel.ForAsync(0, Count, new ParallelOptions { MaxDegreeOfParallelism = 32 }, async (_, _) => await FailAsync());
        var dialog = (await PageAsync("state=failed&do=delete")).Split("<dialog")[1].Split("</dialog")[0];
        var fields = HiddenField().Matches(dialog).Select(static one => KeyValuePair.Create(one.Groups[1].Value, one.Groups[2].Value));
        var unseen = await FailAsync();

        using var form = new FormUrlEncodedContent(fields);
        using var answer = await _http.PostAsync($"/?namespace={_space}", form);

        Assert.Matches("(?s)Delete: 1,100 runs.*And 100 more", dialog);
        Assert.InRange(fields.Count(), 1, 1_024);
        Assert.Equal([unseen.WorkflowId], IdsIn(await SwimAsync("list")));
    }

    [Fact]
    public async Task The_search_for_a_key_lists_all_its_runs_with_or_without_an_open_one()
    {
        var request = new V1.SubmitWorkflowRequest { Namespace = _space, IdempotencyKey = "sync", IfKeyExists = V1.IfKeyExists.Replace };
        await nodes.RunAsync($"name: sync-other\n{Failing}", "1", _space);
        var failed = await nodes.Client.RunAsync(new(request) { Document = Failing, InputJson = "true" });
        Assert.Equal([failed.WorkflowId], IdsIn(await PageAsync("q=sync")));

        var open = await nodes.Client.SubmitAsync(new(request) { Document = Delayed("1h") });
        Assert.Equal([open.WorkflowId, failed.WorkflowId], IdsIn(await PageAsync("q=sync")));
    }

    [GeneratedRegex("type=\"hidden\" name=\"(\\w+)\" value=\"([^\"]*)\"")]
    private static partial Regex HiddenField();

    [GeneratedRegex("(?<=^|id=\"run-)[0-9a-f]{32}", RegexOptions.Multiline)]
    private static partial Regex RowId();

    private static IEnumerable<string> IdsIn(string list) => RowId().Matches(list).Select(static match => match.Value);

    private static string Delayed(string delay) => $"tasks: [{{ id: a, wait_for: {{ delay: {delay} }} }}]";

    private async Task<string> DelayAsync(string delay) =>
        (await nodes.Client.SubmitAsync(new() { Namespace = _space, Document = Delayed(delay) })).WorkflowId;

    private Task<V1.Workflow> FailAsync() => nodes.RunAsync(Failing, "true", _space);

    private Task<string> PageAsync(string query) => _http.GetStringAsync($"/?namespace={_space}&{query}");

    private async Task<string> PreviewAsync() => (await SwimAsync("bulk delete")).Trim().Split(' ')[^1];

    private async Task<string> SwimAsync(string line)
    {
        using var output = new StringWriter();
        var terminal = new Terminal(static () => Stream.Null, output, output, name => name == "XDG_CACHE_HOME" ? _cache : null);
        await CommandLine.RunAsync([.. line.Split(' '), "--namespace", _space, "-s", nodes.Server, "--timeout", "2m"], terminal, default);
        return output.ToString();
    }
}
