using Swim.Cli;
using Swim.Client.Tests.Cli.Dev;
using Xunit;

namespace Swim.Client.Tests.Cli;

/// <summary><c>swim schedule</c> against a real node.</summary>
[Trait("Speed", "Slow")]
public sealed class ScheduleCommandTests : DevNodeTests
{
    private const string Waiting = "tasks: [{ id: a, wait_for: { event: never } }]";

    [Fact]
    [Trait("Speed", "Long")]
    public async Task Create_and_get_say_it_in_words_with_the_weekdays_of_its_zone()
    {
        var created = await ScheduleAsync("create", "s", "-", "--cron", "0 0 0 * * 2", "--zone", "Asia/Tokyo");
        foreach (var run in new[] { created, await ScheduleAsync("get", "s") })
        {
            var lines = run.Out.Split(Environment.NewLine);
            Assert.Equal("runs at 00:00 on Tuesday", lines[1]);
            Assert.Equal(5, lines.Count(static line => line.Split(' ') is ["next", [.., '+', '0', '9', ':', '0', '0'], "Tuesday"]));
        }
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task A_tick_waits_for_a_triggered_run()
    {
        await ScheduleAsync("create", "s", "-", "--cron", "0 0 * 2 MON#5");
        var id = (await ScheduleAsync("trigger", "s")).Out.Trim();
        await ScheduleAsync("create", "s", "-", "--cron", "@every 1s", "--overlap", "queue", "--replace");
        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        while (!(await ScheduleAsync("get", "s")).Out.Contains($"Waits for the end of {id}.", StringComparison.Ordinal))
            await Task.Delay(100, patience.Token);
        Assert.Contains($"last run {id}", (await ScheduleAsync("get", "s")).Out, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task Deleting_warns_only_where_an_application_declares_the_schedule()
    {
        await ScheduleAsync("create", "by-hand", "-", "--cron", "@yearly");
        await ScheduleAsync("create", "in-code", "-", "--cron", "@yearly", "--label", "declared-by=shop");

        Assert.DoesNotContain("warning", (await ScheduleAsync("delete", "by-hand")).Error, StringComparison.Ordinal);
        Assert.Contains("'shop' declares it, it comes back", (await ScheduleAsync("delete", "in-code")).Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Deleting_an_unknown_schedule_fails_even_after_a_pool_was_paused()
    {
        Assert.Equal(0, (await CliRun.OfAsync("", ["pool", "pause", "mail", "-s", Server])).ExitCode);

        var misspelled = await CliRun.OfAsync("", ["schedule", "delete", "nighlty", "-s", Server]);

        Assert.Equal(2, misspelled.ExitCode);
        Assert.Contains("SCHEDULE_NOT_FOUND", misspelled.Error, StringComparison.Ordinal);
        Assert.Equal("nighlty  does not exist", (await ScheduleAsync("delete", "nighlty", "--if-exists")).Out.Trim());
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task Create_accepts_a_dialect_and_warns_of_a_header_that_a_replacement_removes()
    {
        await ScheduleAsync("create", "s", "-", "--cron", "@yearly", "--header", "tenant=acme");

        var replaced = await ScheduleAsync("create", "s", "-", "--cron", "0 0 9 ? * 2-6 *", "--dialect", "Quartz", "--replace");

        Assert.Contains("runs at 09:00 on Monday to Friday", replaced.Out, StringComparison.Ordinal);
        Assert.StartsWith("swim: warning: The header 'tenant' was removed.", replaced.Error, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task List_shows_the_last_run_only_on_a_terminal()
    {
        await ScheduleAsync("create", "s", "-", "--cron", "@yearly");
        var screen = new Screen(static () => new ScreenSize(120, 24), IsPlain: true, IsUnicode: false);

        var redirected = await ScheduleAsync("list");
        var onTerminal = await CliRun.OnAsync(screen, ["schedule", "list", "-s", Server]);

        Assert.EndsWith("WORKFLOW", redirected.Out.Split(Environment.NewLine)[0], StringComparison.Ordinal);
        Assert.EndsWith("LAST RUN", onTerminal.Out.Split(Environment.NewLine)[0], StringComparison.Ordinal);
    }

    private async Task<CliRun> ScheduleAsync(params string[] args)
    {
        var run = await CliRun.OfAsync(Waiting, ["schedule", .. args, "-s", Server]);
        Assert.True(run.ExitCode == 0, run.Error);
        return run;
    }
}
