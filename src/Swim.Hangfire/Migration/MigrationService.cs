using Microsoft.Extensions.Logging;
using Swim.Client;
using Swim.Client.Hosting;
using Swim.Hangfire.Recurring;
using Swim.Hangfire.Startup;
using Swim.Hangfire.Storage;

namespace Swim.Hangfire.Migration;

/// <summary>
/// The background service for migrating between Hangfire's storage and Swim. It saves the recurring jobs that were changed before startup,
/// and then runs the import or the return to Hangfire. It also logs their progress and reports their health.
/// </summary>
internal sealed class MigrationService(
    SwimStorage storage, MigrationPlan plan, StartupGate startup, JobImport jobs, RecurringImport recurring,
    ReverseMigration reverseMigration, FilterReport filters, ILoggerFactory loggers) : PeriodicService
{
    private const int LoggedJobsMax = 100;

    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(2);

    private readonly ILogger _log = loggers.CreateLogger(HangfireLog.Category);
    private readonly HashSet<string> _loggedJobs = [];

    // The last situation that was logged, so that an unchanged situation isn't logged in every round.
    private object? _lastLogged;
    private string? _failure, _staying;

    public override TimeSpan Period => plan.Import.Interval;

    protected override string? Problem => _failure ?? storage.Recurring.Rejection ?? _staying;

    // The service is woken when the application has started. A test cluster's startup waits for this round, so the round can't wait.
    public override Task<TimeSpan?> RunAsync(CancellationToken cancel) =>
        !startup.IsOpen || (plan.Direction == MigrationDirection.None && !storage.Recurring.HasHeldChanges)
            ? Task.FromResult<TimeSpan?>(null)
            : DedicatedThread.RunAsync(() => RunRound(cancel));

    private TimeSpan? RunRound(CancellationToken cancel)
    {
        try
        {
            storage.Recurring.SaveHeldChanges();
            var isUnfinished = plan.Direction switch
            {
                MigrationDirection.Import when plan.Import.DryRun => Preview(cancel),
                MigrationDirection.Import => Import(cancel),
                MigrationDirection.Return => Return(),
                _ => false,
            };
            _failure = null;
            return isUnfinished ? RetryDelay : null;
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            // The old storage can throw anything.
            if (!cancel.IsCancellationRequested && error.Message != _failure) HangfireLog.RoundFailed(_log, error);
            _failure = error.Message;
            return RetryDelay;
        }
    }

    private bool Preview(CancellationToken cancel)
    {
        // Reading every job puts load on the storage, so it is done once per start.
        if (_lastLogged is ImportReport) return false;
        var report = RunPass(isDryRun: true, () => !cancel.IsCancellationRequested);
        if (report.IsUnfinished) return true;
        var failed = CountFailed();
        LogStorageUsers();
        HangfireLog.WouldImport(
            _log, report[ImportedKind.Queued], report[ImportedKind.Delayed], report[ImportedKind.Awaiting], report[ImportedKind.Recurring],
            failed, report.Staying.Count);
        _lastLogged = report;
        return false;
    }

    private bool Import(CancellationToken cancel)
    {
        if (storage.Old.LiveServers() is [_, ..] servers)
        {
            var names = string.Join(", ", servers.Order(StringComparer.Ordinal));
            if (HasChanged(names)) HangfireLog.WaitingForServers(_log, names);
            return true;
        }

        var report = RunPass(isDryRun: false, () => !cancel.IsCancellationRequested && storage.Old.LiveServers().Count == 0);
        _staying = report.Staying.IsEmpty ? null : $"{report.Staying.Count} jobs can't be imported from Hangfire. Error 2241 says why.";
        // Lists shift while their jobs move, so only a pass that moves nothing proves that nothing is left.
        if (report.HasMoved) _lastLogged = null;
        var isDelayed = report.IsUnfinished && !report.HasMoved && !cancel.IsCancellationRequested;
        if (isDelayed && HasChanged(nameof(isDelayed))) HangfireLog.ImportDelayed(_log);
        if (report.HasMoved || report.IsUnfinished) return true;
        var left = (Failed: CountFailed(), Staying: report.Staying.Count);
        if (!HasChanged(left)) return false;
        LogStorageUsers();
        HangfireLog.ImportFinished(_log, left.Failed, left.Staying);
        return false;
    }

    private bool Return()
    {
        var remaining = reverseMigration.Run();
        if (HasChanged(remaining)) HangfireLog.Remaining(_log, remaining.Jobs, remaining.Recurring);
        return false;
    }

    private ImportReport RunPass(bool isDryRun, Func<bool> mayContinue)
    {
        var report = new ImportReport(isDryRun);
        try
        {
            filters.InspectApplication();
            if (isDryRun) InspectRecurringJobs();
            // Recurring jobs come first, because their next occurrence shouldn't wait for a large backlog.
            recurring.Run(report, mayContinue);
            jobs.Run(report, mayContinue);
            report.ThrowIfFailed();
            return report;
        }
        finally
        {
            Log(report);
        }
    }

    private void Log(ImportReport report)
    {
        foreach (var (job, reason) in report.Staying)
        {
            if (_loggedJobs.Count == LoggedJobsMax || !_loggedJobs.Add(job)) continue;
            if (report.IsDryRun) HangfireLog.WouldStay(_log, job, reason);
            else HangfireLog.Stays(_log, job, reason);
        }

        if (report.IsDryRun || !report.HasMoved) return;
        HangfireLog.Imported(
            _log, report[ImportedKind.Queued], report[ImportedKind.Delayed], report[ImportedKind.Awaiting], report[ImportedKind.Recurring]);
    }

    private void InspectRecurringJobs()
    {
        using var old = storage.Old.Storage!.GetConnection();
        foreach (var id in old.GetAllItemsFromSet(SwimConnection.RecurringSet))
        {
            try
            {
                if (OldStorage.RecurringJobIn(old, id) is { } hash)
                    filters.Inspect(storage.Allowed.Load(RecurringHash.Read(id, hash).Payload.Call));
            }
            catch (Exception error) when (error is not OutOfMemoryException)
            {
                // The pass reports why this recurring job can't be read.
            }
        }
    }

    private void LogStorageUsers()
    {
        if (filters.StorageUsers is { } names) HangfireLog.KeepStorage(_log, names);
    }

    // SQL Server caps FailedCount at its dashboard's list limit.
    private long CountFailed() => storage.Old.Storage!.GetMonitoringApi().GetStatistics().Failed;

    private bool HasChanged(object situation)
    {
        var hasChanged = !situation.Equals(_lastLogged);
        _lastLogged = situation;
        return hasChanged;
    }
}
