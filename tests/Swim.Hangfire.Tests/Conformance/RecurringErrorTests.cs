using Hangfire.Storage;

namespace Swim.Hangfire.Tests.Conformance;

/// <summary>Occurrences whose client filters keep data, or throw.</summary>
public abstract class RecurringErrorTests(Engine engine) : Suite(engine)
{
    private const string EverySecond = "* * * * * *";

    private string? Error => Read(connection => connection.GetRecurringJobs([Tag])).Single().Error;

    [Fact]
    [Trait("Speed", "Long")]
    public async Task An_occurrence_that_cannot_create_its_job_sets_the_error_until_the_job_is_updated()
    {
        new Hooks(Tag) { Creating = static _ => throw new IOException("The tenant is unknown.") }.Install();
        Host.Recurring.AddOrUpdate(Tag, () => Work.Record(Tag, "ran"), EverySecond);
        await Wait.UntilAsync(() => Error is not null);
        Assert.Contains("The tenant is unknown.", Error, StringComparison.Ordinal);

        Host.Recurring.AddOrUpdate(Tag, () => Work.Record(Tag, "ran"), EverySecond);
        Host.Recurring.RemoveIfExists(Tag);
        Host.Recurring.AddOrUpdate(Tag, () => Work.Record(Tag, "ran"), Cron.Never());
        Assert.Null(Error);
        Assert.Empty(Events);
    }

    private void AddWithFingerprint()
    {
        new Hooks(Tag)
        {
            Creating = context =>
            {
                context.Canceled = context.Connection.GetAllEntriesFromHash($"fingerprint:{Tag}") is not null;
                if (context.Canceled) Probe.Add("skipped");
                else context.Connection.SetRangeInHash($"fingerprint:{Tag}", [new("Seen", "yes")]);
            },
        }.Install();
        Host.Recurring.AddOrUpdate(Tag, () => Work.Record(Tag, "ran"), EverySecond);
    }

    private async Task AssertFingerprintWorksAsync()
    {
        AddWithFingerprint();
        await SeeAsync("ran");
        await SeeAsync("skipped");
        Assert.Null(Error);
        Host.Recurring.RemoveIfExists(Tag);
        Assert.Single(Events, "ran");
    }

    public sealed class OnHangfire(HangfireEngine engine) : RecurringErrorTests(engine), IClassFixture<HangfireEngine>
    {
        [Fact]
        [Trait("Speed", "Long")]
        public Task A_fingerprint_lets_one_job_run() => AssertFingerprintWorksAsync();
    }

    public sealed class OnSwimWithStorage(SwimWithStorageEngine engine) : RecurringErrorTests(engine), IClassFixture<SwimWithStorageEngine>
    {
        [Fact]
        [Trait("Speed", "Long")]
        public Task A_fingerprint_lets_one_job_run() => AssertFingerprintWorksAsync();
    }

    public sealed class OnSwim(SwimEngine engine) : RecurringErrorTests(engine), IClassFixture<SwimEngine>
    {
        [Fact]
        public async Task Without_a_storage_the_error_says_that_a_fingerprint_needs_one()
        {
            AddWithFingerprint();
            await Wait.UntilAsync(() => Error is not null);
            Assert.Contains("Configure a Hangfire storage", Error, StringComparison.Ordinal);
            Host.Recurring.RemoveIfExists(Tag);
        }

        [Fact]
        [Trait("Speed", "Long")]
        public async Task An_occurrence_that_succeeds_clears_the_error()
        {
            new Hooks(Tag) { Creating = _ => Assert.True(Probe.Opened.IsCompleted) }.Install();
            Host.Recurring.AddOrUpdate(Tag, () => Work.Record(Tag, "ran"), EverySecond);
            await Wait.UntilAsync(() => Error is not null);
            Probe.Open();
            await SeeAsync("ran");
            await Wait.UntilAsync(() => Error is null);
            Host.Recurring.RemoveIfExists(Tag);
        }
    }
}
