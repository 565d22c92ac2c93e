using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Swim.Client.Chores;

namespace Swim.Client.Jobs;

/// <summary>
/// Keeps the cluster's schedules in line with those that the application declares in code, in the background, and reports problems in the
/// <c>swim-schedules</c> health check. A failure never stops the application, because instances that start together may find no node ready
/// yet.
/// </summary>
internal sealed class ScheduleKeeper : Chore
{
    /// <summary>How long a problem must last before it is reported, because a rollout can take this long.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromHours(1);

    private static readonly Backoff Backoff = new(TimeSpan.FromMilliseconds(250), TimeSpan.FromMinutes(1));

    private readonly List<KeptSchedule> _schedules;
    private readonly OrphanSearch _orphans;
    private readonly EarlySchedules? _early;
    private volatile string? _problem;
    private int _failures;

    public ScheduleKeeper(DeclaredSchedules declared, SwimClient client, ILoggerFactory loggers)
    {
        var log = loggers.CreateLogger(ScheduleLog.Category);
        _schedules = [.. declared.All.Select(schedule => new KeptSchedule(schedule, client, log))];
        _orphans = new OrphanSearch(declared, client, log);
        _early = client.Surroundings.Nodes?.EarlySchedules;
        // Run again when membership changes, because an instance that declared a schedule differently may have stopped.
        client.Surroundings.Nodes?.OnMembersChanged(Wake);
    }

    public override TimeSpan Period => TimeSpan.FromMinutes(1);

    protected override string? Problem => _early?.Problem ?? _problem;

    public static void AddTo(IServiceCollection services) => ChoreService.Add<ScheduleKeeper>(services, "swim-schedules");

    public override async Task<TimeSpan?> RunAsync(CancellationToken cancel)
    {
        var isWorthRepeating = _early is not null && !await _early.TrySaveAsync(cancel).ConfigureAwait(false);
        foreach (var schedule in _schedules)
        {
            isWorthRepeating |= !await schedule.TryKeepAsync(cancel).ConfigureAwait(false);
            Tell();
        }

        await _orphans.SearchIfDueAsync(cancel).ConfigureAwait(false);
        Tell();
        _failures = isWorthRepeating ? _failures + 1 : 0;
        return isWorthRepeating ? Backoff.After(_failures, TimeSpan.Zero) : null;
    }

    private void Tell() => _problem = _schedules.Find(static schedule => schedule.Problem is not null)?.Problem ?? _orphans.Problem;
}
