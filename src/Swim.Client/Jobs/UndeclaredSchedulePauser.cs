using Grpc.Core;
using Microsoft.Extensions.Logging;
using Swim.V1;
using ScheduleKey = (string Namespace, string Name);
using Task = System.Threading.Tasks.Task;

namespace Swim.Client.Jobs;

/// <summary>
/// Pauses the schedules that this application created from code, in any namespace, but that none of its running instances declares anymore.
/// It also holds back a new schedule that may be such a schedule under another name. See docs/internals/execution.md.
/// </summary>
internal sealed class UndeclaredSchedulePauser(DeclaredSchedules declared, SwimClient client, ILogger log)
{
    private const int PageSize = 1_000;

    // An instance that restarts or reconnects declares nothing for a moment, which must not pause its schedules.
    private static readonly TimeSpan PauseDelay = TimeSpan.FromMinutes(1);

    // A search asks every member, so it is rare.
    private static readonly TimeSpan SearchPeriod = TimeSpan.FromMinutes(10);

    private readonly Dictionary<ScheduleKey, ScheduleDeclaration> _local =
        declared.All.Select(static schedule => schedule.Declaration).DistinctBy(KeyOf).ToDictionary(KeyOf);

    // The application's active schedules that this instance doesn't add, and what the running instances declare about them.
    private HashSet<ScheduleKey> _omitted = [];
    private List<ScheduleDeclaration> _declaredElsewhere = [];
    private Dictionary<ScheduleKey, DateTimeOffset> _undeclaredSince = [];
    private DateTimeOffset? _startedAt;
    private DateTimeOffset? _nextSearch;
    private bool _hasSearchedInRound;

    /// <summary>Gets the reason why the cluster rejects a pause, or null.</summary>
    public string? Problem { get; private set; }

    /// <summary>Gets whether a schedule will soon be paused, unless an instance declares it first.</summary>
    public bool IsPausePending => _undeclaredSince.Count > 0 && Problem is null;

    private DateTimeOffset Now => client.Environment.Time.GetUtcNow();

    /// <summary>Begins a round of <see cref="ScheduleKeeper"/>, and pauses the schedules that have been undeclared long enough.</summary>
    public async Task RunAsync(CancellationToken cancel)
    {
        _hasSearchedInRound = false;
        _startedAt ??= Now;
        try
        {
            if (Now >= (_nextSearch ??= Now + PauseDelay)) await SearchAsync(cancel).ConfigureAwait(false);
            await CompareAsync(cancel).ConfigureAwait(false);
            foreach (var (key, _) in _undeclaredSince.Where(entry => Now - entry.Value >= PauseDelay).ToList())
                await PauseAsync(key, cancel).ConfigureAwait(false);
            if (_undeclaredSince.Count == 0) Problem = null;
        }
        catch (SwimException failure)
        {
            ScheduleLog.NotSearched(log, failure.Message);
            _undeclaredSince.Clear();
            // A worker needs no role where it declares no schedules, and each rejected search would appear in the audit trail.
            if (failure.Status == StatusCode.PermissionDenied && _local.Count == 0) _nextSearch = DateTimeOffset.MaxValue;
        }
    }

    /// <summary>Returns the reason why a schedule must not be created or resumed yet, or null.</summary>
    public async Task<string?> FindReasonToWaitAsync(DeclaredSchedule schedule, CancellationToken cancel)
    {
        if (!_hasSearchedInRound)
        {
            await SearchAsync(cancel).ConfigureAwait(false);
            await CompareAsync(cancel).ConfigureAwait(false);
        }

        if (_declaredElsewhere.Find(other => MayReplace(schedule, other)) is { } old)
            return $"It may replace '{old.Name}', which another instance of this application still declares. Finish the rollout.";
        return IsPausePending
            ? $"It may replace '{_undeclaredSince.Keys.First().Name}', which no instance declares and is paused first."
            : null;
    }

    private static ScheduleKey KeyOf(ScheduleDeclaration declaration) => (declaration.Namespace, declaration.Name);

    // A schedule that was renamed and changed looks like a new one, so it waits for any schedule that this build has dropped. Instances
    // can also differ permanently, because they have different roles. So unless the old schedule is removed explicitly, the wait is
    // limited to instances of another build, and to the time that a rollout can take.
    private bool MayReplace(DeclaredSchedule schedule, ScheduleDeclaration other) => !other.Removes
        && (schedule.IsRenameOf(other) || _local.ContainsKey(KeyOf(other))
            || (other.Build != DeclaredSchedules.Build && Now - _startedAt < ScheduleKeeper.WarningDelay));

    private async Task SearchAsync(CancellationToken cancel)
    {
        _nextSearch = Now + SearchPeriod;
        // Below level 7, a node lists only the request's namespace, so that must be one that the token covers.
        var request = new ListSchedulesRequest
        {
            Namespace = _local.Keys.Select(static key => key.Namespace).FirstOrDefault(""),
            DeclaredBy = declared.Application,
            PageSize = PageSize,
        };
        var omitted = new HashSet<ScheduleKey>();
        do
        {
            var page = await client.ListSchedulesAsync(request, cancel).ConfigureAwait(false);
            omitted.UnionWith(
                from schedule in page.Schedules
                where schedule.Namespace.Length > 0 && IsActiveAndOmitted(schedule.Namespace, schedule)
                select (schedule.Namespace, schedule.Name));
            request.PageToken = page.NextPageToken;
        }
        while (request.PageToken.Length > 0);
        (_omitted, _hasSearchedInRound) = (omitted, true);
    }

    // A schedule that an instance removes isn't undeclared, because that instance deletes it.
    private async Task CompareAsync(CancellationToken cancel)
    {
        var (elsewhere, isComplete) = (new List<ScheduleDeclaration>(), true);
        foreach (var @namespace in _omitted.Select(static key => key.Namespace).Distinct())
        {
            var all = await client.ListDeclarationsAsync(@namespace, cancel).ConfigureAwait(false);
            elsewhere.AddRange(all.Schedules.Where(other => other.Application == declared.Application && _omitted.Contains(KeyOf(other))));
            isComplete &= all is { CanPauseUndeclared: true, Incomplete: "" };
        }

        _declaredElsewhere = elsewhere;
        _undeclaredSince = isComplete
            ? _omitted.Except(_local.Keys).Except(elsewhere.Select(KeyOf))
                .ToDictionary(static key => key, key => _undeclaredSince.GetValueOrDefault(key, Now))
            : [];
    }

    private async Task PauseAsync(ScheduleKey key, CancellationToken cancel)
    {
        var (@namespace, name) = key;
        var request = new ScheduleRequest { Namespace = @namespace, Name = name, Undeclared = true };
        try
        {
            // Since the search, another instance may have paused the schedule, or someone else may have taken its name.
            if (IsActiveAndOmitted(@namespace, await client.GetScheduleAsync(request, cancel).ConfigureAwait(false)))
            {
                await client.PauseScheduleAsync(request, cancel).ConfigureAwait(false);
                ScheduleLog.PausedAsUndeclared(log, name);
            }
        }
        catch (SwimException failure) when (!failure.Retryable)
        {
            if (failure.Status != StatusCode.NotFound)
            {
                var reason = $"No instance declares it, but it can't be paused. {failure.Message}";
                if (Problem is null) ScheduleLog.Rejected(log, name, reason);
                Problem = $"The schedule '{name}' is not as declared. {reason}";
                return;
            }
        }

        _omitted.Remove(key);
        _undeclaredSince.Remove(key);
    }

    private bool IsActiveAndOmitted(string @namespace, Schedule schedule) =>
        !schedule.Paused && schedule.Labels.GetValueOrDefault(DeclaredSchedules.Label) == declared.Application
        && _local.GetValueOrDefault((@namespace, schedule.Name)) is null or { Removes: true };
}
