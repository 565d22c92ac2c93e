namespace Swim.Application.Tests.Testing;

/// <summary>Random faults repeat handlers, but never fail a correct job.</summary>
public sealed class RandomFaultTests
{
    private const int JobCount = 100;

    [Theory, InlineData(1), InlineData(3)]
    [Trait("Speed", "Long")]
    public Task A_backlog_of_correct_jobs_succeeds_although_many_run_twice(int nodes) =>
        SwimTestCluster.ExploreAsync(2, new() { Nodes = nodes }, RunBacklogAsync);

    [Theory, InlineData(1), InlineData(2), InlineData(3), InlineData(5)]
    [Trait("Speed", "Long")]
    public Task A_backlog_of_correct_jobs_succeeds_with_every_seed(int nodes) =>
        SwimTestCluster.ExploreAsync(8, new() { Nodes = nodes, Seed = 3 }, RunBacklogAsync);

    [Theory, InlineData(false, JobState.Failed), InlineData(true, JobState.Succeeded)]
    [Trait("Speed", "Slow")]
    public async Task A_job_that_keeps_losing_its_node_is_poisoned_only_without_random_faults(bool hasRandomFaults, JobState expected)
    {
        await using var cluster = Start(new() { RandomFaults = hasRandomFaults }, []);
        for (var crash = 0; crash < 10; crash++) cluster.KillAfter("counter:count");

        var job = await cluster.Client.EnqueueAsync<Counter>(c => c.Count(1));
        await cluster.AdvanceAsync(TimeSpan.FromHours(1));

        using var scope = cluster.Services.CreateScope();
        var details = await scope.ServiceProvider.GetRequiredService<ISwimJobs>().GetAsync(job.Id);
        Assert.Equal(expected, details!.State);
        Assert.Equal(!hasRandomFaults, details.ErrorCode == SwimErrorCodes.Poisoned);
    }

    private static SwimTestCluster Start(SwimTestOptions options, List<int> runs) =>
        new(options, swim => swim.AddTasks<Counter>().Services.AddSingleton(runs));

    private static async Task RunBacklogAsync(SwimTestOptions options)
    {
        List<int> runs = [];
        await using var cluster = Start(options, runs);
        var batch = cluster.Client.NewBatch();
        foreach (var number in Enumerable.Range(0, JobCount)) batch.Enqueue<Counter>(c => c.Count(number));

        var jobs = await batch.SubmitAsync();
        await cluster.SettleAsync();

        foreach (var job in jobs) Assert.Equal(WorkflowState.Succeeded, (await job.Workflow!.StatusAsync()).State);
        Assert.InRange(runs.CountBy(static number => number).Count(static job => job.Value > 1), JobCount / 20, JobCount);
    }

    public sealed class Counter(List<int> runs)
    {
        [SwimTask("counter:count")]
        public void Count(int number) => runs.Add(number);
    }
}
