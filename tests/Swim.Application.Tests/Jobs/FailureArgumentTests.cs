using System.Text.Json;
using Microsoft.Extensions.Logging;
using Swim.Client.Workflows;
using Swim.Cluster.Tests;

namespace Swim.Application.Tests.Jobs;

public sealed class FailureArgumentTests
{
    private static readonly JobFailure Plain = new("id", "mail:send", "", "DOWN", "The server is down.", 1);

    private readonly List<JobFailure> _failures = [];

    [Theory, InlineData(false), InlineData(true)]
    public async Task An_argument_is_found_by_its_parameter_name_in_any_namespace_and_naming_policy(bool isSnakeCase)
    {
        await using var cluster = Start(out _, swim => swim.Configure(
            o => o.Json.PropertyNamingPolicy = isSnakeCase ? JsonNamingPolicy.SnakeCaseUpper : JsonNamingPolicy.CamelCase));

        await cluster.Client.EnqueueAsync<Mailer>(m => m.Send(7, "$INPUT"), new() { Namespace = "shop" });
        await cluster.SettleAsync();

        var failure = Assert.Single(_failures);
        Assert.Equal((7, "$INPUT"), (await failure.ArgumentAsync<int>("orderId"), await failure.ArgumentAsync<string>("locale")));
    }

    [Fact, Trait("Speed", "Long")]
    public async Task Jobs_schedules_flows_and_workflow_methods_all_have_their_arguments()
    {
        await using var cluster = Start(out var journal);
        var later = new JobOptions { Delay = TimeSpan.FromSeconds(5), ConcurrencyKey = "k" };

        await cluster.Client.EnqueueAsync<Mailer>(m => m.Write(new Letter("ann", "hi")), later);
        await cluster.Client.EnqueueAsync<Mailer>(m => m.Write(null!));
        await cluster.Client.EnqueueAsync<Mailer>(m => m.Once());
        await cluster.Client.EnqueueAsync<Checkout>(c => c.RunAsync(8), new() { Delay = later.Delay });
        await cluster.Client.StartAsync(Flow.Step((Mailer m, int order) => m.Send(order)), 9);
        await cluster.Client.SetScheduleAsync<Mailer>("digest", "1 0 * * *", m => m.Digest(SwimJob.Tick));
        await cluster.AdvanceAsync(TimeSpan.FromMinutes(2));

        Assert.Equal(
            ["9", "null", """{"order":8}""", """{"to":"ann","text":"hi"}""", "{}"],
            journal.Lines.SkipLast(1).Order(StringComparer.Ordinal));
        Assert.Equal(Clusters.Start.AddMinutes(1), await _failures[^1].ArgumentAsync<DateTimeOffset>("tick"));
    }

    [Fact]
    public async Task A_failure_can_be_passed_to_another_job_without_a_warning()
    {
        using var log = new KeptLines();
        await using var cluster = Start(out var journal, swim => swim.Services.AddLogging(logging => logging.AddProvider(log)));
        await cluster.Client.EnqueueAsync<Mailer>(m => m.Send(7));
        await cluster.SettleAsync();

        await cluster.Client.EnqueueAsync<Recorder>(r => r.RecordAsync(_failures[0]));
        await cluster.SettleAsync();

        Assert.Equal(journal.Lines[0], journal.Lines[1]);
        Assert.DoesNotContain(log.All, static line => line.Text.Contains(nameof(JobFailure), StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_unit_test_supplies_arguments_without_changing_the_record()
    {
        var failure = Plain.WithArguments(new { to = "ann", text = "hi" });

        Assert.Equal(new Letter("ann", "hi"), await (failure with { Attempts = 2 }).ArgumentsAsync<Letter>());
        Assert.Equal((Plain, Plain.GetHashCode(), Plain.ToString()), (failure, failure.GetHashCode(), failure.ToString()));
        Assert.Equal(JsonSerializer.Serialize(Plain), JsonSerializer.Serialize(failure));
        Assert.NotEqual(Plain, failure with { Attempts = 2 });
        Assert.Contains("It has to, text.", (await Assert.ThrowsAsync<ArgumentException>(() => failure.ArgumentAsync<int>("cc"))).Message);
        Assert.Contains("WithArguments", (await Assert.ThrowsAsync<InvalidOperationException>(() => Plain.ArgumentsAsync<int>())).Message);
    }

    private SwimTestCluster Start(out Journal journal, Action<SwimBuilder>? more = null) => Clusters.Mailing(out journal, swim =>
    {
        swim.AddWorkflows<Checkout>().OnFailedForGood<Recorder>((r, failure) => r.RecordAsync(failure)).Services.AddSingleton(_failures);
        swim.Use(static (task, next) => task.IsFailureReport ? next() : throw new TaskFailedException("DOWN", "No") { Retryable = false });
        more?.Invoke(swim);
    });

    public sealed class Recorder(Journal journal, List<JobFailure> failures)
    {
        [SwimTask("alerts:record")]
        public async Task RecordAsync(JobFailure failure)
        {
            lock (failures) failures.Add(failure);
            journal.Add((await failure.ArgumentsAsync<JsonElement>()).GetRawText());
        }
    }

    public sealed class Checkout(WorkflowContext wf)
    {
        [SwimWorkflow("checkout")]
        public async Task RunAsync(int order) => await wf.CallAsync((Mailer m) => m.Send(order));
    }
}
