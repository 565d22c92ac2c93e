using Swim.Client.Workflows;
using static Swim.Application.Tests.Workflows.MethodCluster;

namespace Swim.Application.Tests.Workflows;

public sealed class MethodStartTests
{
    public interface IReports
    {
        [SwimWorkflow("report", Aliases = ["summary"])]
        ValueTask WriteAsync(DateTimeOffset day, CancellationToken cancel = default);
    }

    public interface IFormerReports
    {
        [SwimWorkflow("summary")]
        Task WriteAsync(DateTimeOffset day);
    }

    [Theory, InlineData(KeyRule.Once), InlineData(KeyRule.SkipWhileOpen)]
    public async Task A_key_starts_one_run(KeyRule rule)
    {
        await using var cluster = Start();
        var options = new JobOptions { Key = "order-7", IfKeyExists = rule, Priority = SwimPriority.High };

        var first = await cluster.Client.EnqueueAsync<Shop>(s => s.CheckoutAsync(Large), options);
        await cluster.SettleAsync();
        var second = await cluster.Client.EnqueueAsync<Shop>(s => s.CheckoutAsync(Small), options);
        await cluster.Client.CancelByKeyAsync("order-7");
        await cluster.SettleAsync();

        Assert.Equal((first.Id, WorkflowState.Cancelled), (second.Id, await first.StateAsync()));
        Assert.Equal(["charge 2000", "refund p7"], cluster.Effects().Done);
    }

    [Fact]
    public async Task Runs_are_batched_delayed_replaced_and_continued()
    {
        await using var cluster = Start();
        var later = new JobOptions { Key = "order", IfKeyExists = KeyRule.Replace, Delay = TimeSpan.FromDays(1) };
        var batch = cluster.Client.NewBatch();
        batch.Enqueue<Shop>(s => s.CheckoutAsync(Large), later);
        batch.Enqueue<Shop>(s => s.CheckoutAsync(Small), later);

        var last = (await batch.SubmitAsync())[^1].Workflow!;
        await cluster.Client.EnqueueAsync<Shop>(s => s.DeliverAsync(Large), new() { After = last.Id });
        await cluster.SettleAsync();
        Assert.Empty(cluster.Effects().Done);
        await cluster.AdvanceAsync(TimeSpan.FromDays(1));

        Assert.Equal(["charge 20", "pack book", "pack piano"], cluster.Effects().Done);
    }

    [Fact]
    public async Task A_schedule_an_interface_and_a_former_name_reach_the_method()
    {
        await using var cluster = Start(more: static swim => swim.AddWorkflows<Reports>()
            .AddSchedule<IReports>("daily", "0 2 * * *", r => r.WriteAsync(SwimJob.Tick)));

        await cluster.AdvanceAsync(TimeSpan.FromDays(2));
        await (await cluster.Client.EnqueueAsync<IFormerReports>(r => r.WriteAsync(cluster.Time.GetUtcNow()))).ResultAsync();
        await (await cluster.Client.EnqueueAsync<Reports>(r => r.WriteAsync(cluster.Time.GetUtcNow().AddDays(1)))).ResultAsync();

        Assert.Equal(["1", "2", "3", "4"], cluster.Effects().Done);
    }

    [Fact]
    public async Task The_failure_handler_hears_of_a_run_and_not_of_its_steps()
    {
        var reports = new Jobs.Reports();
        await using var cluster = Start(more: swim => swim.AddTasks<Jobs.Alerts>()
            .OnFailedForGood<Jobs.Alerts>((alerts, failure) => alerts.Send(failure, default!)).Services.AddSingleton(reports));

        var run = await cluster.RunAsync(static wf => wf.CallAsync((Depot d) => d.SayLateAsync(7)));

        var (failure, _) = Assert.Single(reports);
        Assert.Equal((run.Id, "NO_ADDRESS"), (failure.Id, failure.Code));
    }

    [Fact]
    public async Task What_only_fits_a_handler_is_refused()
    {
        await using var cluster = Start();

        foreach (var options in new JobOptions[] { new() { Attempts = 2 }, new() { Backoff = TimeSpan.Zero }, new() { ConcurrencyKey = "k" } })
        {
            var refused = await Assert.ThrowsAsync<ArgumentException>(() => cluster.RunAsync(static _ => Task.CompletedTask, options));
            Assert.StartsWith("A workflow method", refused.Message);
        }

        var run = await cluster.Client.StartAsync("tasks: [{ id: t, tool: 'workflows:deliver', retry: { max_attempts: 3 } }]");
        var failed = await Assert.ThrowsAsync<WorkflowFailedException>(() => run.ResultAsync());
        Assert.Contains("attempt 1: INVALID_WORKFLOW: workflows:deliver is a workflow method", failed.Message);
    }

    [Fact]
    public void The_start_names_all_faults_of_workflow_classes()
    {
        var refused = Assert.Throws<InvalidOperationException>(() => new SwimTestCluster(
            static swim => swim.AddWorkflows<Faulty>().AddWorkflows<IReports>().AddWorkflows<Depot>().AddTasks<Shop>()));

        string[] faults =
        [
            "takes only a WorkflowContext", "cannot be static", "must return a Task", "no context as a parameter", "'workflows:a b'",
            "the class that implements it", "Depot has no method with [SwimWorkflow]", "Add workflow methods with AddWorkflows",
        ];
        Assert.All(faults, fault => Assert.Contains(fault, refused.Message));
    }

    public sealed class Reports(WorkflowContext wf) : IReports
    {
        public async ValueTask WriteAsync(DateTimeOffset day, CancellationToken cancel = default)
        {
            Assert.Equal(wf.CancellationToken, cancel);
            await wf.CallAsync((Tools t) => t.Note($"{day.Day}"), cancel: cancel);
        }
    }

    public sealed class Faulty
    {
        [SwimWorkflow("a b")]
        public static int Run(TaskContext task) => task.Attempt;
    }
}
