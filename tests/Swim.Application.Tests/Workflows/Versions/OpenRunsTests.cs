namespace Swim.Application.Tests.Workflows.Versions;

public sealed class OpenRunsTests
{
    [Fact]
    public async Task Only_the_open_runs_that_have_passed_a_change_object_to_it()
    {
        await using var cluster = MethodCluster.Start(more: swim => swim.AddWorkflows<FirstParcel>());
        await StartAsync(cluster, signals: 0);
        await StartAsync(cluster, signals: 2);
        var passed = await StartAsync(cluster, signals: 1);

        Assert.Empty(await CheckAsync<GuardedParcel>(cluster));
        var problem = Assert.Single(await CheckAsync<TidiedParcel>(cluster));
        Assert.StartsWith($"workflows:parcel {passed.Id}: REPLAY_MISMATCH: ", problem.ToString());
        Assert.Equal(0, cluster.Effects().Attempts);
    }

    [Fact]
    public async Task A_run_that_took_a_change_needs_its_version_but_not_its_guard()
    {
        await using var cluster = MethodCluster.Start(more: swim => swim.AddWorkflows<GuardedParcel>());
        await StartAsync(cluster, signals: 1);

        Assert.Empty(await CheckAsync<TidiedParcel>(cluster));
        Assert.Equal("WORKER_TOO_OLD", Assert.Single(await CheckAsync<UnguardedParcel>(cluster)).Code);
    }

    [Fact]
    public async Task A_check_that_misses_a_method_or_finds_no_run_does_not_pass()
    {
        await using var cluster = MethodCluster.Start(more: swim => swim.AddWorkflows<FirstParcel>());
        var later = new JobOptions { Namespace = "shop", Delay = TimeSpan.FromDays(1) };
        await cluster.Client.EnqueueAsync<IParcel>(p => p.SendAsync(), later);
        await cluster.Client.EnqueueAsync<Tools>(t => t.Note("a job"), later);
        await cluster.Client.SubmitAsync(
            new() { Namespace = "shop", Document = "{ name: own, tasks: [{ id: m, tool: 'workflows:parcel', replay: true }] }" });

        Assert.Equal("NOT_CHECKED", Assert.Single(await CheckAsync<FirstParcel>(cluster)).Code);
        Assert.Empty(await CheckAsync<FirstParcel>(cluster, "shop"));
        Assert.Equal(["UNKNOWN_METHOD", "UNKNOWN_METHOD"], (await CheckAsync<Shop>(cluster, "shop")).Select(static one => one.Code));
        var lenient = new SwimReplay(swim => swim.AddWorkflows<Shop>()) { Ignored = ["parcel"], MinRuns = 0 };
        Assert.Empty(await lenient.CheckOpenRunsAsync(cluster.Client, "shop"));
    }

    [Fact]
    public async Task A_delay_that_takes_the_place_of_another_is_reported_unless_that_is_accepted()
    {
        await using var cluster = MethodCluster.Start();
        var days = 1;
        await cluster.RunAsync(wf => wf.DelayAsync(TimeSpan.FromDays(days)));
        Assert.Empty(await CheckAsync<Scripted>(cluster));

        days = 30;

        Assert.Equal("DELAY_CHANGED", Assert.Single(await CheckAsync<Scripted>(cluster)).Code);
        Assert.Empty(await new SwimReplay(swim => swim.AddWorkflows<Scripted>()) { AcceptChangedDelays = true }.CheckOpenRunsAsync(cluster.Client));
    }

    [Fact]
    public async Task A_child_workflow_is_checked_with_its_own_version_and_ID()
    {
        await using var cluster = MethodCluster.Start(more: swim => swim.AddWorkflows<FirstParcel>());
        var middle = Scripted.Child(async wf =>
        {
            await wf.CallAsync((Tools t) => t.Note($"{wf.Since(3)} {wf.WorkflowId} {wf.NewGuid()} {wf.Headers["who"]}"));
            await wf.CallAsync((IParcel p) => p.SendAsync());
        });
        var headers = new Dictionary<string, string> { ["who"] = "Ada" };
        await cluster.RunAsync(wf => wf.CallAsync((Scripted s) => s.RunAsync(middle)), new() { Headers = headers });

        var whole = new SwimReplay(swim => swim.AddWorkflows<Scripted>().AddWorkflows<FirstParcel>()) { MinRuns = 3 };
        Assert.Empty(await whole.CheckOpenRunsAsync(cluster.Client));
        Assert.Equal("workflows:parcel", Assert.Single(await CheckAsync<Scripted>(cluster)).Method);
    }

    [Fact, Trait("Speed", "Slow")]
    public async Task All_pages_of_the_list_are_read()
    {
        await using var cluster = MethodCluster.Start(more: swim => swim.AddWorkflows<FirstParcel>());
        await Task.WhenAll(Enumerable.Range(0, 510).Select(_ => cluster.Client.EnqueueAsync<IParcel>(p => p.SendAsync())));

        Assert.Equal(510, (await CheckAsync<Shop>(cluster)).DistinctBy(static one => one.WorkflowId).Count());
    }

    private static Task<IReadOnlyList<ReplayProblem>> CheckAsync<T>(SwimTestCluster cluster, string space = "default")
        where T : class => new SwimReplay(static swim => swim.AddWorkflows<T>()).CheckOpenRunsAsync(cluster.Client, space);

    private static async Task<WorkflowHandle> StartAsync(SwimTestCluster cluster, int signals)
    {
        var run = await cluster.Client.EnqueueAsync<IParcel>(p => p.SendAsync());
        for (var sent = 0; sent < signals; sent++) await run.SignalAsync(Scripted.Number, sent);
        await cluster.SettleAsync();
        return run;
    }
}
