using System.Text.Json.Nodes;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Swim.Cli;
using Swim.Client;
using Swim.Client.Jobs;
using Swim.Client.Workflows;
using Xunit;

namespace Swim.Node.Tests.Methods.Entities;

/// <summary>Tests that commands, the HTTP API and the dashboard follow a chain of runs.</summary>
public sealed class FollowedChainCommandTests(TallyNode node) : IClassFixture<TallyNode>, IAsyncLifetime
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(2);

    private readonly DirectoryInfo _cache = Directory.CreateTempSubdirectory();
    private IHost _worker = null!;

    public Task InitializeAsync()
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSwimWorker(node.Server).AddWorkflows<Countdown>();
        _worker = builder.Build();
        return _worker.StartAsync();
    }

    public async Task DisposeAsync()
    {
        await _worker.StopAsync();
        _worker.Dispose();
        _cache.Delete(recursive: true);
    }

    [Fact]
    public async Task Waiting_commands_report_the_last_run_and_get_still_shows_the_first()
    {
        var id = (await node.Client.EnqueueAsync((Countdown c) => c.RunAsync(3, true))).Id;

        var waited = await node.SwimAsync("get", id, "--wait");
        var watched = await node.SwimAsync("watch", id);

        Assert.Equal((1, 1), (waited.ExitCode, watched.ExitCode));
        Assert.Contains("run 4 of a chain", waited.Out);
        Assert.Contains("run 4 of a chain", watched.Out);
        Assert.Contains("continued as run 2", await node.PrintAsync("get", id));
    }

    [Fact]
    public async Task A_watch_shows_no_end_before_the_last_run()
    {
        var run = await node.Client.EnqueueAsync((Countdown c) => c.RunAsync(5, false));

        var updates = await run.WatchAsync().ToListAsync().AsTask().WaitAsync(Timeout);

        Assert.Equal(6, Assert.Single(updates, static update => update.State != V1.WorkflowState.Running).Chain.RunNumber);
    }

    [Theory, InlineData("wait_ms=30000"), InlineData("follow_chain=true")]
    public async Task An_HTTP_caller_gets_the_last_run(string query)
    {
        var run = await node.Client.EnqueueAsync((Countdown c) => c.RunAsync(2, false));
        if (query.StartsWith("follow", StringComparison.Ordinal)) await run.EndAsync().WaitAsync(Timeout);

        var last = JsonNode.Parse(await node.Node.Http.GetStringAsync($"/v1/workflows/{run.Id}?{query}"))!;

        Assert.Equal("3", $"{last["chain"]!["run_number"]}");
    }

    [Fact]
    public async Task The_dashboard_shows_the_outcome_of_a_schedules_chain()
    {
        var name = $"countdown-{Guid.NewGuid():N}";
        var jobs = _worker.Services.GetRequiredService<ISwimJobs>();
        await jobs.SetScheduleAsync(name, "0 0 29 2 *", (Countdown c) => c.RunAsync(2, true));
        var last = await node.Client.WaitAsync((await jobs.TriggerScheduleAsync(name)).Id).WaitAsync(Timeout);

        var page = await node.Node.Http.GetStringAsync($"/?view=schedules&q={name}");

        Assert.Contains($"run={last.WorkflowId}", page);
    }

    [Fact]
    public async Task A_bulk_cancellation_reaches_entities_that_have_continued_since_the_preview()
    {
        var (moving, still) = (await node.StartChainAsync(2), await node.StartChainAsync(1));
        var code = (await BulkAsync("cancel", "--name", "workflows:tally")).Trim().Split(' ')[^1];
        var newest = moving[^1];
        for (var renewals = 0; renewals < 2; renewals++) newest = await Tally.RenewAsync(node.Client, newest);

        var later = await node.StartChainAsync(1);

        var output = await BulkAsync("cancel", "--name", "workflows:tally", "--confirm", code);

        Assert.Contains("cancel: 2 done, 0 failed", output);
        Assert.Contains("not in the preview: 1", output);
        Assert.DoesNotContain("no longer match", output);
        foreach (var id in new[] { newest, still[0] })
            Assert.Equal(V1.WorkflowState.Cancelled, (await node.Client.WaitAsync(id).WaitAsync(Timeout)).State);
        Assert.Equal(V1.WorkflowState.Running, (await node.Client.GetAsync(later[0])).State);
    }

    [Fact]
    public async Task A_bulk_retry_in_the_dashboard_reaches_the_newest_run()
    {
        var run = await node.Client.EnqueueAsync((Countdown c) => c.RunAsync(2, true));
        var last = await run.EndAsync().WaitAsync(Timeout);
        using var form = new FormUrlEncodedContent([new("action", "retry"), new("target", run.Id)]);

        using var response = await node.Node.Http.PostAsync("/", form);

        response.EnsureSuccessStatusCode();
        Assert.Contains("retried", await node.PrintAsync("history", last.WorkflowId), StringComparison.OrdinalIgnoreCase);
    }

    private async Task<string> BulkAsync(params string[] words)
    {
        await using var output = new StringWriter();
        var terminal = new Terminal(static () => Stream.Null, output, output, name => name == "XDG_CACHE_HOME" ? _cache.FullName : null);
        Assert.Equal(0, await CommandLine.RunAsync(["bulk", .. words, "-s", node.Server], terminal, default).WaitAsync(Timeout));
        return output.ToString();
    }

    public sealed class Countdown(WorkflowContext wf)
    {
        [SwimWorkflow("countdown")]
        public async Task RunAsync(int left, bool fails)
        {
            await wf.DelayAsync(TimeSpan.FromMilliseconds(10));
            if (left > 0) wf.ContinueAs((Countdown c) => c.RunAsync(left - 1, fails));
            else if (fails) throw new TaskFailedException("BROKEN", "The last run has failed.");
        }
    }
}
