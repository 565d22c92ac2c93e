using Hangfire.States;
using Hangfire.Storage;
using Swim.Hangfire.Migration;

namespace Swim.Hangfire.Tests.Migration;

/// <summary>A storage that caps its counts by state, as SQL Server does at its dashboard's list limit.</summary>
[Collection(nameof(OldStorages))]
public sealed class CappedCountTests(OldStorages storages)
{
    [Fact]
    [Trait("Speed", "Long"), Trait("Runs", "Always")]
    public async Task The_dry_run_counts_all_failed_jobs_and_finds_the_continuations_of_each()
    {
        const int Failed = 1_002;
        await using var move = new Deployment(storages, OldStorages.Sqlite);
        using var old = new global::Hangfire.InMemory.InMemoryStorage();
        var jobs = new BackgroundJobClient(old);
        for (var count = 0; count < Failed; count++)
        {
            var parent = jobs.Schedule(() => Work.Run("parent", null), TimeSpan.FromDays(1));
            jobs.ContinueJobWith(parent, () => Work.Run("child", null));
            using var connection = old.GetConnection();
            OldStorage.Apply(old, connection, parent, new FailedState(new InvalidOperationException("It failed on Hangfire.")));
        }

        await move.StartAsync(new CappedStorage(old), static import => import.DryRun = true);

        await move.UntilLoggedAsync(Deployment.WouldImport);
        Assert.Contains($"{Failed} failed jobs and {Failed} others would stay", move.Logged(Deployment.WouldImport)[0]);
    }

    private sealed class CappedStorage(JobStorage inner) : JobStorage
    {
        public override IStorageConnection GetConnection() => inner.GetConnection();

        public override bool HasFeature(string featureId) => inner.HasFeature(featureId);

        public override IMonitoringApi GetMonitoringApi() => WatchedStorage.Interceptor.Wrap(
            inner.GetMonitoringApi(), static (method, _, call) => method == nameof(IMonitoringApi.FailedCount) ? 10L : call());
    }
}
