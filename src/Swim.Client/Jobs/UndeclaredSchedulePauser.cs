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
    private DateTimeOffset? _nextSearch;
    private bool _isSearchIncomplete;
    private bool _canPause;

    // True once this round has searched on behalf of a schedule that is about to start.
    private bool _hasSearchedForStart;

    /// <summary>Gets the reason why the cluster rejects a pause, or null.</summary>
    public string? Problem { get; private set; }

    /// <summary>Gets whether a pause is pending, or a new schedule is waiting for a complete search.</summary>
    public bool ShouldRunSoon => (_undeclaredSince.Count > 0 && Problem is null) || (_hasSearchedForStart && _isSearchIncomplete);

    private DateTimeOffset Now => client.Environment.Time.GetUtcNow();

    /// <summary>Begins a round of <see cref="ScheduleKeeper"/>, and pauses the schedules that have been undeclared long enough.</summary>
    public async Task RunAsync(CancellationToken cancel)
    {
        _hasSearchedForStart = false;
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
        // The round's own search may have failed, and it came before the removals.
        if (!_hasSearchedForStart)
        {
            await SearchAsync(cancel).ConfigureAwait(false);
            await CompareAsync(cancel).ConfigureAwait(false);
            _hasSearchedForStart = true;
        }

        return _isSearchIncomplete
            ? "It may replace a schedule that is stored on unreachable members. Start those members, or remove them with 'swim remove'."
            : _omitted.Select(old => FindReasonToWaitFor(old, schedule.Declaration)).FirstOrDefault(static reason => reason is not null);
    }

    private static ScheduleKey KeyOf(ScheduleDeclaration declaration) => (declaration.Namespace, declaration.Name);

    // An instance with an earlier release of Swim reports neither its program nor its build.
    private static bool IsFromOtherVersion(ScheduleDeclaration other) =>
        other.Build != DeclaredSchedules.Build && (other.Program.Length == 0 || other.Program == DeclaredSchedules.Program);

    // A schedule that was renamed and changed looks like a new one, so it waits for any schedule that this version has dropped. But a
    // schedule that this build or another program declares may belong to another role, and stay. It counts only if it has the same call.
    private string? FindReasonToWaitFor(ScheduleKey old, ScheduleDeclaration starting)
    {
        var others = _declaredElsewhere.FindAll(other => KeyOf(other) == old);
        var keepers = others.FindAll(static other => !other.Removes);
        if (_local.ContainsKey(old)) return $"It may replace '{old.Name}', which is deleted first, once no instance declares it.";
        if (keepers.Exists(other => other.CallHash == starting.CallHash) || (keepers.Count > 0 && keepers.TrueForAll(IsFromOtherVersion)))
        {
            return $"It may replace '{old.Name}', which another instance of this application still declares. Finish the rollout. If the "
                + "instances differ on purpose, declare both schedules in all of them, or set a different Application for each kind.";
        }

        // This includes the case that a member didn't respond, so that the schedule may still be declared there.
        return others.Count == 0 && _canPause && Problem is null
            ? $"It may replace '{old.Name}', which is paused first, once the members confirm that no instance declares it."
            : null;
    }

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
        var (omitted, isIncomplete) = (new HashSet<ScheduleKey>(), false);
        do
        {
            var page = await client.ListSchedulesAsync(request, cancel).ConfigureAwait(false);
            omitted.UnionWith(
                from schedule in page.Schedules
                where schedule.Namespace.Length > 0 && IsActiveAndOmitted(schedule.Namespace, schedule)
                select (schedule.Namespace, schedule.Name));
            isIncomplete |= page.Incomplete;
            request.PageToken = page.NextPageToken;
        }
        while (request.PageToken.Length > 0);
        (_omitted, _isSearchIncomplete) = (omitted, isIncomplete);
    }

    // A schedule that an instance removes isn't undeclared, because that instance deletes it.
    private async Task CompareAsync(CancellationToken cancel)
    {
        var (elsewhere, isComplete) = (new List<ScheduleDeclaration>(), true);
        foreach (var @namespace in _omitted.Select(static key => key.Namespace).Distinct())
        {
            var all = await client.ListDeclarationsAsync(@namespace, cancel).ConfigureAwait(false);
            elsewhere.AddRange(all.Schedules.Where(other => other.Application == declared.Application && _omitted.Contains(KeyOf(other))));
            _canPause = all.CanPauseUndeclared;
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
