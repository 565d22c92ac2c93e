using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Swim.Client.Handlers;
using Swim.Client.Hosting;

namespace Swim.Client.Jobs;

/// <summary>
/// Keeps the cluster's schedules in line with those that the application declares in code, in the background, and reports problems in the
/// <c>swim-schedules</c> health check. A failure never stops the application, because instances that start together may find no node ready
/// yet.
/// </summary>
internal sealed class ScheduleKeeper : PeriodicService
{
    /// <summary>How long a problem must last before it is reported, because a rollout can take this long.</summary>
    public static readonly TimeSpan WarningDelay = TimeSpan.FromHours(1);

    private static readonly Backoff Backoff = new(TimeSpan.FromMilliseconds(250), TimeSpan.FromMinutes(1));
    private static readonly TimeSpan PauserPeriod = TimeSpan.FromSeconds(10);

    private readonly List<ScheduleReconciler> _reconcilers;
    private readonly UndeclaredSchedulePauser _pauser;
    // The schedule changes that the application made before a node was available.
    private readonly EarlySchedules? _early;
    private volatile string? _problem;
    private int _failures;

    public ScheduleKeeper(DeclaredSchedules declared, SwimClient client, WorkerState worker, ILoggerFactory loggers)
    {
        var log = loggers.CreateLogger(ScheduleLog.Category);
        var direct = client.IgnoringTransactions;
        _pauser = new UndeclaredSchedulePauser(declared, direct, log);
        // Removals come first, so that a renamed schedule's old name is gone before the new one starts.
        _reconcilers = [.. declared.All.OrderByDescending(static schedule => schedule.Declaration.Removes)
            .Select(schedule => new ScheduleReconciler(schedule, _pauser, direct, log))];
        _early = client.Environment.EarlySchedules;
        _early?.Held += Wake;
        // After an outage, a separate worker doesn't wait for the rest of its retry delay.
        if (client.Environment.Nodes is null) worker.Connected += Wake;
        // Run again when membership changes, because an instance that declared a schedule differently may have stopped.
        client.Environment.Nodes?.OnMembersChanged(Wake);
    }

    public override TimeSpan Period => TimeSpan.FromMinutes(1);

    protected override string? Problem => _early?.Problem ?? _problem;

    public static void AddTo(IServiceCollection services) =>
        PeriodicServiceHost.Add<ScheduleKeeper>(services.AddHostedService<WorkerScheduleCheck>(), "swim-schedules");

    public override async Task<TimeSpan?> RunAsync(CancellationToken cancel)
    {
        var shouldRetry = _early is not null && !await _early.TrySaveAsync(cancel).ConfigureAwait(false);
        await _pauser.RunAsync(cancel).ConfigureAwait(false);
        foreach (var schedule in _reconcilers)
        {
            shouldRetry |= !await schedule.TryReconcileAsync(cancel).ConfigureAwait(false);
            UpdateProblem();
        }

        UpdateProblem();
        _failures = shouldRetry ? _failures + 1 : 0;
        if (shouldRetry) return Backoff.After(_failures, TimeSpan.Zero);
        return _pauser.ShouldRunSoon ? PauserPeriod : null;
    }

    private void UpdateProblem() =>
        _problem = _reconcilers.Find(static schedule => schedule.Problem is not null)?.Problem ?? _pauser.Problem;
}
