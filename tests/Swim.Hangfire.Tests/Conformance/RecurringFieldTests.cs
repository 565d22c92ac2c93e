using Hangfire.Storage;
using Swim.Hangfire.Jobs;
using Swim.Hangfire.Migration;
using Swim.Hangfire.Recurring;

namespace Swim.Hangfire.Tests.Conformance;

/// <summary>The fields that filters and applications add to the hash of a recurring job.</summary>
public abstract class RecurringFieldTests(Engine engine) : Suite(engine)
{
    private const string LeapDay = "0 0 29 2 *";

    private string Key => $"recurring-job:{Tag}";

    private Dictionary<string, string>? Hash => Read(connection => connection.GetAllEntriesFromHash(Key));

    [Fact]
    [Trait("Speed", "Long")]
    public async Task Occurrences_are_skipped_while_the_previous_job_runs()
    {
        Host.Recurring.AddOrUpdate(Tag, () => AloneAsync(Tag), "* * * * * *");
        await SeeAsync("started");
        await SeeAsync("skipped", 2);
        Assert.Single(Events, "started");
        Probe.Open();
        await SeeAsync("started", 2);
        Host.Recurring.RemoveIfExists(Tag);
        Assert.Equal(0, WarningsAbout(2223, Tag));
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task A_trigger_is_skipped_until_the_previous_job_is_deleted()
    {
        Host.Recurring.AddOrUpdate(Tag, () => AloneAsync(Tag), LeapDay);
        var first = Trigger();
        await SeeAsync("started");
        Assert.Null(Trigger());
        Assert.True(Jobs.Delete(first));
        Assert.Equal("no", Hash!["Busy"]);
        Assert.NotNull(Trigger());
        await SeeAsync("started", 2);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task The_lock_is_reentrant_and_is_held_while_an_occurrence_is_created()
    {
        new Hooks(Tag)
        {
            Creating = context =>
            {
                context.Connection.AcquireDistributedLock($"lock:{Key}", TimeSpan.Zero).Dispose();
                Probe.Add("creating");
                Probe.Opened.Wait(Wait.Timeout);
            },
        }.Install();
        Host.Recurring.AddOrUpdate(Tag, () => Work.Record(Tag, "ran"), "* * * * * *");
        await SeeAsync("creating");
        using var connection = Host.Storage.GetConnection();
        Assert.Throws<DistributedLockTimeoutException>(() => connection.AcquireDistributedLock($"lock:{Key}", TimeSpan.Zero));
        Probe.Open();
        await SeeAsync("ran");
        Host.Recurring.RemoveIfExists(Tag);
    }

    [Fact]
    public void Fields_survive_an_update_and_are_removed_with_the_recurring_job()
    {
        Host.Recurring.AddOrUpdate(Tag, () => Work.Nothing(), Cron.Never());
        Set("Owner", "Zoë");
        Host.Recurring.AddOrUpdate(Tag, () => Work.Nothing(), LeapDay);
        Assert.Equal(("Zoë", LeapDay), (Hash!["Owner"], Hash["Cron"]));
        Assert.Equal(Hash.Count, ReadExtended(connection => connection.GetHashCount(Key)));
        Assert.Single(Read(static connection => connection.GetRecurringJobs()), job => job.Id == Tag);

        Host.Recurring.RemoveIfExists(Tag);
        Assert.Null(Hash);
        Host.Recurring.AddOrUpdate(Tag, () => Work.Nothing(), LeapDay);
        Assert.DoesNotContain("Owner", Hash!.Keys);
    }

    [Fact]
    public void A_field_can_be_set_before_its_recurring_job_is_added()
    {
        Set("Paused", "true");
        Assert.Equal(["Paused"], Hash!.Keys);
        Host.Recurring.AddOrUpdate(Tag, () => Work.Nothing(), LeapDay);
        Assert.Equal("true", Hash["Paused"]);
    }

    [Fact]
    public async Task Concurrent_writers_keep_each_others_fields_and_a_new_cron_expression()
    {
        Host.Recurring.AddOrUpdate(Tag, () => Work.Nothing(), Cron.Never());
        var names = Enumerable.Range(0, 8).Select(static at => $"Field{at}").ToList();
        await Task.WhenAll(names.Select(name => Task.Run(() => Set(name, name)))
            .Append(Task.Run(() => Host.Recurring.AddOrUpdate(Tag, () => Work.Nothing(), LeapDay))));
        var hash = Hash!;
        Assert.Equal([.. names, LeapDay], names.Append("Cron").Select(name => hash[name]));
    }

    [Fact]
    public void An_oversized_field_is_rejected_on_Swim()
    {
        Host.Recurring.AddOrUpdate(Tag, () => Work.Nothing(), LeapDay);
        var error = Record.Exception(() => Set("Large", Work.Repeat(20_000)));
        Assert.Equal((!IsSwim, IsSwim), (Hash!.ContainsKey("Large"), error is NotSupportedException));
    }

    [SkipWhileBusy]
    public static Task AloneAsync(string tag) => Work.HoldAsync(tag, CancellationToken.None);

    private string? Trigger() => ((IRecurringJobManagerV2)Host.Recurring).TriggerJob(Tag);

    private void Set(string name, string value)
    {
        using var connection = Host.Storage.GetConnection();
        connection.SetRangeInHash(Key, [new(name, value)]);
    }

    private sealed class UnreachableStorage : JobStorage
    {
        public override IStorageConnection GetConnection() => throw new IOException("The database is down.");

        public override IMonitoringApi GetMonitoringApi() => throw new IOException("The database is down.");
    }

    public sealed class OnHangfire(HangfireEngine engine) : RecurringFieldTests(engine), IClassFixture<HangfireEngine>;

    public sealed class OnSwimWithStorage(SwimWithStorageEngine engine) : RecurringFieldTests(engine), IClassFixture<SwimWithStorageEngine>
    {
        [Fact]
        public void Only_a_filter_that_reads_a_field_takes_the_lock_in_the_storage()
        {
            using var otherInstance = Host.Get<OldStorage>().Storage!.GetConnection();
            using (OldStorage.LockRecurringJob(otherInstance, Tag, Wait.Timeout))
            {
                Host.Recurring.AddOrUpdate(Tag, () => Work.Record(Tag, "ran"), LeapDay);
                Assert.NotNull(Trigger());
            }

            new Hooks(Tag)
            {
                Creating = context =>
                {
                    ((JobStorageConnection)context.Connection).GetValueFromHash(Key, "Busy");
                    Assert.Throws<DistributedLockTimeoutException>(() => OldStorage.LockRecurringJob(otherInstance, Tag, TimeSpan.Zero));
                    Probe.Add("locked");
                },
            }.Install();
            Assert.NotNull(Trigger());
            Assert.Contains("locked", Events);
            OldStorage.LockRecurringJob(otherInstance, Tag, TimeSpan.Zero).Dispose();
        }
    }

    public sealed class OnSwim(SwimEngine engine) : RecurringFieldTests(engine), IClassFixture<SwimEngine>
    {
        [Fact]
        [Trait("Speed", "Long")]
        public async Task A_flag_is_reset_if_its_job_ends_without_running_the_filter()
        {
            Host.Recurring.AddOrUpdate(Tag, "unserved", () => AloneAsync(Tag), "* * * * * *");
            await SeeAsync("skipped");
            var first = Assert.Single(Waiting());
            await Host.Swim.CancelByKeyAsync(JobIds.KeyOf(first));
            await Wait.UntilAsync(() => Waiting() is [var next] && next != first);
            Host.Recurring.RemoveIfExists(Tag);
            Assert.Equal(1, WarningsAbout(2223, first));

            List<string> Waiting() => [.. Host.Monitor.EnqueuedJobs("unserved", 0, 10).Select(static job => job.Key)];
        }

        [Fact]
        public async Task A_recurring_job_does_not_inherit_the_fields_of_a_deleted_schedule()
        {
            Host.Recurring.AddOrUpdate(Tag, () => Work.Nothing(), LeapDay);
            Set("Busy", "yes");
            await Host.Swim.DeleteScheduleAsync(new() { Name = ScheduleStore.NameOf(Tag) });
            Host.Recurring.AddOrUpdate(Tag, () => Work.Nothing(), LeapDay);
            Assert.DoesNotContain("Busy", Hash!.Keys);
        }

        [Fact]
        [Trait("Speed", "Long")]
        public async Task Only_recurring_jobs_whose_filters_need_the_lock_wait_for_an_unreachable_storage()
        {
            Host.Get<OldStorage>().Storage = new UnreachableStorage();
            try
            {
                Host.Recurring.AddOrUpdate(Tag, () => Work.Record(Tag, "ran"), "* * * * * *");
                await SeeAsync("ran");
                Host.Recurring.AddOrUpdate(Tag, () => AloneAsync(Tag), "* * * * * *");
                await Wait.UntilAsync(() => Hash!.GetValueOrDefault("Error", "").Contains("The database is down."));
                Assert.DoesNotContain("started", Events);
                Host.Get<OldStorage>().Storage = null;
                await SeeAsync("started");
                Host.Recurring.RemoveIfExists(Tag);
            }
            finally
            {
                Host.Get<OldStorage>().Storage = null;
            }
        }

        [Fact]
        public void Writing_the_next_execution_throws()
        {
            Host.Recurring.AddOrUpdate(Tag, () => Work.Nothing(), LeapDay);
            Assert.Contains("'NextExecution'", Assert.ThrowsAny<NotSupportedException>(() => Set("NextExecution", "0")).Message);
        }
    }
}
