using Hangfire.Common;
using Hangfire.States;
using Hangfire.Storage;
using Swim.Hangfire.Migration;

namespace Swim.Hangfire.Tests.Conformance;

/// <summary>Filters and extensions that keep locks, sets, hashes, lists and counters in the application's storage.</summary>
public abstract class StorageDataTests(Engine engine) : Suite(engine)
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    [Fact]
    public async Task A_mutex_filter_postpones_a_job_while_another_owns_the_resource()
    {
        new Hooks(Tag)
        {
            Electing = context =>
            {
                if (context.CandidateState is not ProcessingState) return;
                using var _ = context.Connection.AcquireDistributedLock($"{Tag}:lock", Wait.Timeout);
                if (context.Connection.GetAllItemsFromSet(Tag).Count == 0)
                {
                    Write(transaction => transaction.AddToSet(Tag, context.BackgroundJob.Id));
                    return;
                }

                Probe.Add("postponed");
                context.CandidateState = new ScheduledState(TimeSpan.FromMilliseconds(200));
            },
            Unapplied = context =>
            {
                if (context.OldStateName == Processing) context.Transaction.RemoveFromSet(Tag, context.BackgroundJob.Id);
            },
        }.Install();
        await AssertAtMostAsync(1, "postponed");
        Assert.Empty(Read(connection => connection.GetAllItemsFromSet(Tag)));
    }

    [Fact]
    public async Task A_semaphore_filter_limits_concurrent_executions()
    {
        new Hooks(Tag)
        {
            Performing = context =>
            {
                for (var tries = 0; !context.Items.ContainsKey("slot"); tries++)
                {
                    try
                    {
                        context.Items["slot"] = context.Connection.AcquireDistributedLock($"{Tag}/{tries % 2}", TimeSpan.FromSeconds(0.05));
                    }
                    catch (DistributedLockTimeoutException) when (tries < 2_000)
                    {
                        if (tries == 1) Probe.Add("full");
                    }
                }
            },
            Performed = static context => ((IDisposable)context.Items["slot"]).Dispose(),
        }.Install();
        await AssertAtMostAsync(2, "full");
    }

    [Fact]
    public async Task A_fingerprint_filter_rejects_a_duplicate_until_the_job_has_ended()
    {
        new Hooks(Tag)
        {
            Creating = context =>
            {
                using var _ = context.Connection.AcquireDistributedLock($"{Tag}:lock", Wait.Timeout);
                context.Canceled = context.Connection.GetAllEntriesFromHash(Tag) is not null;
                if (!context.Canceled) context.Connection.SetRangeInHash(Tag, [new("Timestamp", "now")]);
            },
            Applied = context =>
            {
                if (context.NewState.IsFinal) context.Transaction.RemoveHash(Tag);
            },
        }.Install();
        var first = Schedule();
        Assert.Null(Schedule());
        Assert.True(Jobs.Delete(first));
        Assert.True(Jobs.Requeue(first = Schedule()));
        await ReachAsync(first!, Succeeded);
        Assert.NotNull(Schedule());

        string? Schedule() => Jobs.Schedule(() => Work.Record(Tag, "ran"), Tomorrow);
    }

    [Fact]
    public async Task A_console_is_found_through_the_history_and_expires_with_its_job()
    {
        new Hooks(Tag)
        {
            Performing = context =>
            {
                var key = KeyOf(context.Connection.GetStateData(context.BackgroundJob.Id).Data);
                using var transaction = (JobStorageTransaction)context.Connection.CreateWriteTransaction();
                transaction.SetRangeInHash(key, [new("progress", "50")]);
                transaction.AddToSet(key, "second", 2);
                transaction.AddToSet(key, "first", 1);
                transaction.Commit();
            },
            Applied = context =>
            {
                foreach (var key in context.NewState.IsFinal ? ConsolesOf(context.BackgroundJob.Id) : [])
                {
                    ((JobStorageTransaction)context.Transaction).ExpireSet(key, Hour);
                    ((JobStorageTransaction)context.Transaction).ExpireHash(key, Hour);
                }
            },
        }.Install();
        var id = await RunAsync(() => Work.FailFirst(Tag), Failed);
        Jobs.Requeue(id);
        var consoles = ConsolesOf(await ReachAsync(id, Succeeded));

        Assert.Equal(2, consoles.Distinct().Count());
        using var connection = (JobStorageConnection)Host.Storage.GetConnection();
        Assert.All(consoles, key =>
        {
            Assert.Equal(["first", "second"], connection.GetRangeFromSet(key, 0, 9));
            Assert.Equal("50", connection.GetValueFromHash(key, "progress"));
            Assert.InRange(connection.GetSetTtl(key), Hour / 2, Hour);
            Assert.InRange(connection.GetHashTtl(key), Hour / 2, Hour);
        });

        string KeyOf(IDictionary<string, string> state) => $"{Tag}:{JobHelper.DeserializeDateTime(state["StartedAt"]).Ticks}";

        List<string> ConsolesOf(string job) =>
            [.. Host.Monitor.JobDetails(job).History.Where(static row => row.StateName == Processing).Select(row => KeyOf(row.Data))];
    }

    [Fact]
    public void Lists_and_counters_change_only_when_their_transaction_commits()
    {
        using var connection = (JobStorageConnection)Host.Storage.GetConnection();
        using (var abandoned = connection.CreateWriteTransaction()) abandoned.IncrementCounter(Tag);
        Write(transaction =>
        {
            foreach (var item in "abc") transaction.InsertToList(Tag, $"{item}");
            transaction.TrimList(Tag, 0, 1);
            transaction.IncrementCounter(Tag);
            transaction.IncrementCounter($"stats:{Tag}");
        });
        Assert.Equal(["c", "b"], connection.GetAllItemsFromList(Tag));
        Assert.Equal((1, 1), (connection.GetCounter(Tag), connection.GetCounter($"stats:{Tag}")));
    }

    [Fact]
    public void A_transaction_holds_its_lock_until_it_ends()
    {
        Assert.True(Host.Storage.HasFeature(JobStorageFeatures.Transaction.AcquireDistributedLock));
        using var other = Host.Storage.GetConnection();
        Write(transaction =>
        {
            transaction.AcquireDistributedLock(Tag, Wait.Timeout);
            Assert.Throws<DistributedLockTimeoutException>(() => other.AcquireDistributedLock(Tag, TimeSpan.Zero));
        });
        other.AcquireDistributedLock(Tag, TimeSpan.Zero).Dispose();
    }

    [Fact]
    public async Task An_election_filter_writes_once_when_a_delayed_job_enters_its_queue()
    {
        new Hooks(Tag)
        {
            Electing = context =>
            {
                if (context.CandidateState is not EnqueuedState) return;
                using var _ = context.Connection.AcquireDistributedLock(Tag, TimeSpan.Zero);
                Write(transaction => transaction.IncrementCounter(Tag));
            },
        }.Install();
        using var connection = (JobStorageConnection)Host.Storage.GetConnection();
        string id;
        using (connection.AcquireDistributedLock(Tag, Wait.Timeout)) id = await JobInAsync(Scheduled);
        Assert.Equal(0, connection.GetCounter(Tag));
        Jobs.Reschedule(id, TimeSpan.Zero);
        await ReachAsync(id, Succeeded);
        Assert.Equal(1, connection.GetCounter(Tag));
    }

    [Fact]
    public async Task A_job_can_read_what_a_filter_wrote_when_it_was_created()
    {
        new Hooks(Tag)
        {
            Applied = context =>
            {
                if (context.OldStateName is null) context.Transaction.AddToSet(Tag, "tagged");
            },
            Performing = context => Probe.Add(context.Connection.GetAllItemsFromSet(Tag).Single()),
        }.Install();
        await JobInAsync(Succeeded);
        Assert.Equal(["tagged", "ran"], Events);
    }

    private async Task AssertAtMostAsync(int running, string whenFull)
    {
        var ids = Enumerable.Range(0, running + 1).Select(_ => Jobs.Enqueue(() => Work.HoldAsync(Tag, CancellationToken.None))).ToList();
        await SeeAsync("started", running);
        await SeeAsync(whenFull);
        Assert.Equal(running, Events.Count(static seen => seen == "started"));
        Probe.Open();
        foreach (var id in ids) await ReachAsync(id, Succeeded);
    }

    public sealed class OnHangfire(HangfireEngine engine) : StorageDataTests(engine), IClassFixture<HangfireEngine>;

    public sealed class OnSwim(SwimWithStorageEngine engine) : StorageDataTests(engine), IClassFixture<SwimWithStorageEngine>
    {
        [Fact]
        public async Task A_rejected_state_change_writes_nothing()
        {
            var id = await JobInAsync(Processing);
            new Hooks(Tag) { Applied = context => context.Transaction.IncrementCounter(Tag) }.Install();
            var error = Assert.Throws<BackgroundJobClientException>(() => Jobs.Requeue(id));
            Assert.Contains("Wait until its method returns", error.InnerException!.Message, StringComparison.Ordinal);
            Assert.Equal(0, ReadExtended(connection => connection.GetCounter(Tag)));
        }

        [Fact]
        public async Task The_keys_of_Hangfires_server_never_reach_the_storage()
        {
            await JobInAsync(Awaiting);
            await JobInAsync(Succeeded);
            Host.Recurring.AddOrUpdate(Tag, () => Work.Nothing(), Cron.Never());
            Write(transaction => transaction.SetRangeInHash($"recurring-job:{Tag}", [new("Busy", "no")]));
            Assert.ThrowsAny<NotSupportedException>(() => Write(static transaction => transaction.AddToSet("schedule", "1", 0)));

            using var inner = (JobStorageConnection)Host.Get<OldStorage>().Storage!.GetConnection();
            Assert.Equal(0, inner.GetSetCount(["schedule", "awaiting", "retries", "recurring-jobs"], 1));
            Assert.Equal((0, 0), (inner.GetCounter("stats:succeeded"), inner.GetHashCount($"recurring-job:{Tag}")));
        }
    }
}
