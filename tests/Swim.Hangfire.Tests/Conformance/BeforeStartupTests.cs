namespace Swim.Hangfire.Tests.Conformance;

/// <summary>Hangfire's storage is static, so these cases can't run beside a shared application.</summary>
public abstract class BeforeStartupTests : Suite
{
    private BeforeStartupTests(Engine engine)
        : base(engine) => engine.Build();

    [Fact]
    public async Task A_recurring_job_that_is_added_before_startup_runs_afterwards()
    {
        Host.Recurring.AddOrUpdate(Tag, () => Work.Record(Tag, "ran"), "* * * * * *");
        await using var host = await Host.StartAsync();
        await SeeAsync("ran");
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task A_recurring_job_that_is_removed_while_no_server_runs_leaves_nothing_to_run()
    {
        Host.Recurring.AddOrUpdate(Tag, () => Work.Record(Tag, "ran"), "* * * * * *");
        await WaitForOccurrenceAsync();
        Host.Recurring.RemoveIfExists(Tag);
        await using var host = await Host.StartAsync();
        Host.Recurring.AddOrUpdate("later", () => Work.Record(Tag, "later"), "* * * * * *");
        await SeeAsync("later", 2);
        Assert.DoesNotContain("ran", Events);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task A_recurring_job_that_is_updated_while_no_server_runs_uses_its_new_call()
    {
        Host.Recurring.AddOrUpdate(Tag, () => Work.Record(Tag, "old"), "* * * * * *");
        await WaitForOccurrenceAsync();
        Host.Recurring.AddOrUpdate(Tag, () => Work.Record(Tag, "new"), "* * * * * *");
        await using var host = await Host.StartAsync();
        await SeeAsync("new", 2);
        Assert.DoesNotContain("old", Events);
    }

    // Only Swim records an occurrence before there is a server.
    private Task WaitForOccurrenceAsync() =>
        Wait.UntilAsync(() => !IsSwim || Read(one => one.GetAllEntriesFromHash($"recurring-job:{Tag}")).ContainsKey("LastJobId"));

    public sealed class OnHangfire() : BeforeStartupTests(new HangfireEngine());

    public sealed class OnSwim() : BeforeStartupTests(new SwimEngine());
}
