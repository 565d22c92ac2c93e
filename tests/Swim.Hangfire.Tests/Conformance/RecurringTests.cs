using System.Globalization;
using Hangfire.Server;
using Hangfire.Storage;

namespace Swim.Hangfire.Tests.Conformance;

public abstract class RecurringTests(Engine engine) : Suite(engine)
{
    private IRecurringJobManagerV2 Recurring => (IRecurringJobManagerV2)Host.Recurring;

    [Fact]
    [Trait("Speed", "Long")]
    public async Task A_recurring_job_runs_repeatedly_until_it_is_removed()
    {
        RecurringJob.AddOrUpdate(Tag, () => RecordRecurringId(Tag, null!), "* * * * * *");
        await SeeAsync(Tag, 2);
        await Wait.UntilAsync(() => Find(Tag) is { LastExecution: not null, LastJobId: not null });
        RecurringJob.RemoveIfExists(Tag);
        Assert.Null(Find(Tag));
    }

    [Fact]
    public async Task An_occurrence_passes_client_filters_and_enters_its_queue()
    {
        new Hooks(Tag) { Created = context => Probe.Add(context.BackgroundJob.Id) }.Install();
        Recurring.AddOrUpdate(Tag, "recurring", () => Work.Record(Tag, "ran"), "@every_second");
        await Wait.UntilAsync(() => Events.Length > 0);
        Recurring.RemoveIfExists(Tag);
        await WaitInQueueAsync(Events[0], "recurring");
    }

    [Fact]
    public void A_recurring_job_reports_its_definition()
    {
        var options = new RecurringJobOptions { TimeZone = TimeZoneInfo.FindSystemTimeZoneById("Asia/Tokyo") };
        Recurring.AddOrUpdate(Tag, "alpha", () => Work.Record(Tag, "${{ é }}"), "0 9 29 2 *", options);
        var found = Find(Tag)!;
        Assert.Equal(("0 9 29 2 *", "Asia/Tokyo", "alpha"), (found.Cron, found.TimeZoneId, found.Job.Queue));
        Assert.Equal([Tag, "${{ é }}"], found.Job.Args);
        Assert.Equal((2, 29, 0), (found.NextExecution!.Value.Month, found.NextExecution.Value.Day, found.NextExecution.Value.Hour));
        Assert.NotNull(found.CreatedAt);
        Assert.Null(found.LastExecution);
        Assert.Null(found.LastJobId);
        Assert.Null(found.Error);
    }

    [Fact]
    public async Task An_update_replaces_the_call_and_keeps_the_history()
    {
        Recurring.AddOrUpdate(Tag, () => Work.Record(Tag, "old"), Cron.Never());
        var first = await ReachAsync(Recurring.TriggerJob(Tag), Succeeded);
        var created = Find(Tag)!.CreatedAt;
        Recurring.AddOrUpdate(Tag, () => Work.Record(Tag, "new"), "0 0 29 2 *");
        await Wait.UntilAsync(() => Find(Tag)!.LastJobId == first);
        Assert.Equal(("0 0 29 2 *", created), (Find(Tag)!.Cron, Find(Tag)!.CreatedAt));
        await ReachAsync(Recurring.TriggerJob(Tag), Succeeded);
        Assert.Equal(["old", "new"], Events);
    }

    [Theory]
    [InlineData("Reports.Send")]
    [InlineData("tenant 7/größe: $x 🏊")]
    [InlineData("a-very-long-name-a-very-long-name-a-very-long-name-a-very-long-name-a-very-long-name-a-very-long-name-a-very-long")]
    public async Task Any_ID_can_be_triggered_and_removed(string id)
    {
        Recurring.AddOrUpdate(id, () => RecordRecurringId(Tag, null!), Cron.Never());
        var job = await ReachAsync(Recurring.TriggerJob(id), Succeeded);
        await Wait.UntilAsync(() => Find(id)!.LastJobId == job);
        await SettleAsync();
        Assert.Equal([id], Events);
        Recurring.RemoveIfExists(id);
        Assert.Null(Find(id));
    }

    [Fact]
    public void An_unknown_ID_is_ignored()
    {
        Assert.Null(Recurring.TriggerJob(Tag));
        Recurring.RemoveIfExists(Tag);
    }

    [Fact]
    public void Cron_Never_has_no_next_execution()
    {
        Recurring.AddOrUpdate(Tag, () => Work.Nothing(), Cron.Never());
        Assert.Equal((Cron.Never(), null), (Find(Tag)!.Cron, Find(Tag)!.NextExecution));
    }

    [Fact]
    public void An_invalid_expression_throws() =>
        Assert.Throws<ArgumentException>(() => Recurring.AddOrUpdate(Tag, () => Work.Nothing(), "61 * * * *"));

    [Theory]
    [InlineData("@every_minute", "ss", "00")]
    [InlineData("@hourly", "mm:ss", "00:00")]
    [InlineData("@midnight", "HH:mm", "00:00")]
    [InlineData("@DAILY", "HH:mm", "00:00")]
    [InlineData("@weekly", "ddd HH", "Sun 00")]
    [InlineData("@annually", "MM-dd", "01-01")]
    [InlineData("0 0 13 * FRI", "ddd dd", "Fri 13")]
    [InlineData("0 0 L 1 *", "MM-dd", "01-31")]
    [InlineData("0 0 ? * MON#2", "ddd", "Mon")]
    [InlineData("0 0 * * 7", "ddd", "Sun")]
    [InlineData("15 30 4 * * *", "HH:mm:ss", "04:30:15")]
    public void An_expression_keeps_its_text_and_meaning(string cron, string format, string next)
    {
        Recurring.AddOrUpdate(Tag, () => Work.Nothing(), cron);
        var found = Find(Tag)!;
        Recurring.RemoveIfExists(Tag);
        Assert.Equal((cron, next), (found.Cron, found.NextExecution?.ToString(format, CultureInfo.InvariantCulture)));
    }

    public static void RecordRecurringId(string tag, PerformContext context) =>
        Work.Record(tag, context.GetJobParameter<string>("RecurringJobId"));

    private RecurringJobDto? Find(string id) => Read(static connection => connection.GetRecurringJobs()).Find(job => job.Id == id);

    public sealed class OnHangfire(HangfireEngine engine) : RecurringTests(engine), IClassFixture<HangfireEngine>;

    public sealed class OnSwim(SwimEngine engine) : RecurringTests(engine), IClassFixture<SwimEngine>;

    [Trait("Speed", "Long")]
    public sealed class OnWorker(SwimWorkerEngine engine) : RecurringTests(engine), IClassFixture<SwimWorkerEngine>;
}
