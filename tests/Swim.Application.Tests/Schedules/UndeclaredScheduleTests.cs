using Microsoft.Extensions.Logging.Abstractions;
using Swim.Node.Embedding;

namespace Swim.Application.Tests.Schedules;

/// <summary>Schedules that another version of the application declares or has left behind, on a virtual clock.</summary>
[Trait("Speed", "Slow")]
public sealed class UndeclaredScheduleTests
{
    private static readonly V1.ScheduleRequest Old = new() { Name = "old" }, New = new() { Name = "new" };
    private static readonly Flow<int, Receipt> Sending = Flow.Step((Mailer m, int order) => m.Send(order));

    [Fact]
    public async Task Only_the_applications_own_schedule_is_paused_and_a_save_resumes_it()
    {
        await using var cluster = Start(out var journal, static _ => { });
        var old = await OtherVersionAsync(static swim => Declare(swim, "old", isFlow: false));
        await cluster.Client.CreateScheduleAsync(old.Request!);
        await cluster.Client.CreateScheduleAsync(Yearly("manual", null));
        await cluster.Client.CreateScheduleAsync(Yearly("foreign", "billing"));

        await StepAsync(cluster, TimeSpan.FromMinutes(5.5));
        Assert.Equal(["old"], await PausedAsync(cluster));
        Assert.True((await cluster.Client.GetScheduleAsync(Old)).Undeclared);
        var runs = journal.Lines.Count;
        Assert.InRange(runs, 1, 3);

        using var instance = await ConnectAsync(cluster, old);
        await cluster.Client.CreateScheduleAsync(old.Request!);
        await StepAsync(cluster, TimeSpan.FromMinutes(12));
        Assert.Equal(runs + 12, journal.Lines.Count);
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task A_declaration_ends_the_pause_unless_an_operator_has_paused_the_schedule_too(bool byOperator)
    {
        await using var cluster = Start(out _, static swim => Declare(swim, "new", isFlow: false));

        await cluster.Client.PauseScheduleAsync(new(New) { Undeclared = true });
        if (byOperator) await cluster.Client.PauseScheduleAsync(New);
        await StepAsync(cluster, TimeSpan.FromMinutes(2));

        var stored = await cluster.Client.GetScheduleAsync(New);
        Assert.Equal((byOperator, false), (stored.Paused, stored.Undeclared));
    }

    [Fact]
    public async Task Removing_deletes_a_schedule_that_was_paused_as_undeclared()
    {
        await using var cluster = Start(out _, static swim => swim.RemoveSchedule("old"));
        await cluster.Client.CreateScheduleAsync(Yearly("old", "shop"));
        await cluster.Client.PauseScheduleAsync(new(Old) { Undeclared = true });

        await StepAsync(cluster, TimeSpan.FromMinutes(2));

        Assert.Empty((await cluster.Client.ListSchedulesAsync(new())).Schedules);
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task A_renamed_schedule_runs_each_occurrence_once_through_a_rollout(bool isFlow)
    {
        await using var cluster = Start(out var journal, swim => Declare(swim, "new", isFlow));
        var old = await OtherVersionAsync(swim => Declare(swim, "old", isFlow));
        await cluster.Client.DeleteScheduleAsync(New);
        await cluster.Client.CreateScheduleAsync(old.Request!);

        // The old instance restarts several times while both versions run.
        for (var restart = 0; restart < 3; restart++)
        {
            using (await ConnectAsync(cluster, old)) await StepAsync(cluster, TimeSpan.FromSeconds(190));
            await StepAsync(cluster, TimeSpan.FromSeconds(40));
            var stored = Assert.Single((await cluster.Client.ListSchedulesAsync(new())).Schedules);
            Assert.Equal(("old", false), (stored.Name, stored.Paused));
        }

        await StepAsync(cluster, Clusters.Start.AddMinutes(16) - cluster.Time.GetUtcNow());

        Assert.Equal(["old"], await PausedAsync(cluster));
        Assert.Equal(16, journal.Lines.Count);
    }

    [Fact]
    public async Task The_last_schedule_of_another_namespace_is_paused_too()
    {
        await using var cluster = Start(out _, static _ => { });
        await cluster.Client.CreateScheduleAsync(new(Yearly("old", "shop")) { Namespace = "billing" });

        await StepAsync(cluster, TimeSpan.FromMinutes(4));

        Assert.True((await cluster.Client.GetScheduleAsync(new(Old) { Namespace = "billing" })).Undeclared);
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task A_schedule_that_is_renamed_and_changed_waits_for_the_rollout_however_long_it_takes(bool isRemoved)
    {
        await using var cluster = Start(out var journal, swim => Declare(isRemoved ? swim.RemoveSchedule("old") : swim, "new", false));
        var old = await OtherVersionAsync(static swim => swim.AddSchedule<Mailer>("old", "25 * * * * *", m => m.Send(2)));
        if (!isRemoved) old.Declaration.Build = "earlier";

        await RollOutAsync(cluster, old, TimeSpan.FromMinutes(62));

        Assert.Equal(68, journal.Lines.Count);
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task A_schedule_whose_name_and_options_change_in_the_configuration_waits_for_the_rollout(bool isFlow)
    {
        await using var cluster = Start(out var journal, swim => Declare(swim, "new", isFlow));
        var options = new ScheduleOptions { Timeout = TimeSpan.FromMinutes(5), Overlap = ScheduleOverlap.Queue };
        var old = await OtherVersionAsync(swim => Declare(swim, "old", isFlow, options));

        await RollOutAsync(cluster, old, TimeSpan.FromMinutes(2));

        Assert.Equal(8, journal.Lines.Count);
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task A_different_schedule_starts_while_another_role_or_program_runs_its_own(bool isOtherProgram)
    {
        await using var cluster = Start(out _, static swim => Declare(swim, "new", isFlow: false));
        var old = await OtherVersionAsync(static swim => swim.AddSchedule<Mailer>("old", "25 * * * * *", m => m.Send(2)));
        if (isOtherProgram) (old.Declaration.Program, old.Declaration.Build) = ("Shop.Worker", "other");
        using var instance = await ConnectAsync(cluster, old);
        await cluster.Client.DeleteScheduleAsync(New);
        await cluster.Client.CreateScheduleAsync(old.Request!);

        await StepAsync(cluster, TimeSpan.FromMinutes(4));

        Assert.Equal([false, false], (await cluster.Client.ListSchedulesAsync(new())).Schedules.Select(static schedule => schedule.Paused));
    }

    [Fact]
    public async Task A_new_schedule_waits_while_a_member_that_may_declare_the_old_one_does_not_respond()
    {
        await using var cluster = Clusters.Mailing(
            out _, static swim => swim.Configure(static options => options.Application = "shop"), new() { Nodes = 3 });
        var starting = await OtherVersionAsync(static swim => Declare(swim, "new", isFlow: false));
        await cluster.Client.CreateScheduleAsync(Yearly("old", "shop"));
        var pauser = new UndeclaredSchedulePauser(
            cluster.Services.GetRequiredService<DeclaredSchedules>(), cluster.ClientOf(0), NullLogger.Instance);

        await cluster.PartitionAsync(0);

        Assert.NotEmpty((await cluster.ClientOf(0).ListDeclarationsAsync("default", CancellationToken.None)).Incomplete);
        Assert.Contains("It may replace", await pauser.FindReasonToWaitAsync(starting, CancellationToken.None));
    }

    // Takes six minutes longer than the duration, and asserts that only one of the two names is active before and after the handover.
    private static async Task RollOutAsync(SwimTestCluster cluster, DeclaredSchedule old, TimeSpan duration)
    {
        using (await ConnectAsync(cluster, old))
        {
            await cluster.Client.DeleteScheduleAsync(New);
            await cluster.Client.CreateScheduleAsync(old.Request!);
            await cluster.AdvanceAsync(duration);
            await StepAsync(cluster, TimeSpan.FromMinutes(2));
            Assert.Equal("old", Assert.Single((await cluster.Client.ListSchedulesAsync(new())).Schedules).Name);
        }

        await StepAsync(cluster, TimeSpan.FromMinutes(4));
        Assert.Equal("new", Assert.Single((await cluster.Client.ListSchedulesAsync(new())).Schedules, static one => !one.Paused).Name);
    }

    private static SwimTestCluster Start(out Journal journal, Action<SwimBuilder> declare) =>
        Clusters.Mailing(out journal, swim => declare(swim.Configure(static options => options.Application = "shop")));

    // Within a single advance, a test cluster compares the declarations only once an hour.
    private static async Task StepAsync(SwimTestCluster cluster, TimeSpan time)
    {
        for (var step = 0; step < Math.Round(time.TotalSeconds / 10); step++) await cluster.AdvanceAsync(TimeSpan.FromSeconds(10));
    }

    private static void Declare(SwimBuilder swim, string name, bool isFlow, ScheduleOptions? options = null)
    {
        if (isFlow) swim.AddSchedule(name, "25 * * * * *", Sending, 1, options);
        else swim.AddSchedule<Mailer>(name, "25 * * * * *", m => m.Send(1), options);
    }

    private static async Task<DeclaredSchedule> OtherVersionAsync(Action<SwimBuilder> declare)
    {
        await using var other = Start(out _, declare);
        return other.Services.GetRequiredService<DeclaredSchedules>().All.Single();
    }

    private static async Task<IDisposable> ConnectAsync(SwimTestCluster cluster, DeclaredSchedule schedule) =>
        (await cluster.Services.GetRequiredService<IApplicationNode>().Api).Declarations.Add([schedule.Declaration]);

    private static async Task<IEnumerable<string>> PausedAsync(SwimTestCluster cluster) =>
        (await cluster.Client.ListSchedulesAsync(new())).Schedules.Where(static one => one.Paused).Select(static one => one.Name);

    private static V1.CreateScheduleRequest Yearly(string name, string? owner)
    {
        var request = new V1.CreateScheduleRequest { Name = name, Cron = "@yearly", Document = "tasks: [{ id: t, tool: 'mail:once' }]" };
        if (owner is not null) request.Labels["declared-by"] = owner;
        return request;
    }
}
