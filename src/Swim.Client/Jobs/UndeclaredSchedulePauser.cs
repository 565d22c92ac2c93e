using Grpc.Core;
using Microsoft.Extensions.Logging;
using Swim.V1;
using Task = System.Threading.Tasks.Task;

namespace Swim.Client.Jobs;

/// <summary>
/// Pauses the schedules in one namespace that this application created from code, but that none of its running instances declares anymore.
/// It also holds back a new schedule that may be such a schedule under another name. See docs/internals/execution.md.
/// </summary>
internal sealed class UndeclaredSchedulePauser(DeclaredSchedules declared, string @namespace, SwimClient client, ILogger log)
{
    private const int PageSize = 1_000;

    // An instance that restarts or reconnects declares nothing for a moment, which must not pause its schedules.
    private static readonly TimeSpan PauseDelay = TimeSpan.FromMinutes(1);

    // A namespace can have many schedules, so they are listed rarely.
    private static readonly TimeSpan SearchPeriod = TimeSpan.FromMinutes(10);

    private readonly Dictionary<string, ScheduleDeclaration> _local = declared.All.Select(static schedule => schedule.Declaration)
        .Where(declaration => declaration.Namespace == @namespace).DistinctBy(static declaration => declaration.Name)
        .ToDictionary(static declaration => declaration.Name);

    // The application's active schedules that this instance doesn't add, and what the running instances declare about them.
    private HashSet<string> _omitted = [];
    private List<ScheduleDeclaration> _declaredElsewhere = [];
    private Dictionary<string, DateTimeOffset> _undeclaredSince = [];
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
        try
        {
            if (Now >= (_nextSearch ??= Now + PauseDelay)) await SearchAsync(cancel).ConfigureAwait(false);
            await CompareAsync(cancel).ConfigureAwait(false);
            foreach (var (name, _) in _undeclaredSince.Where(entry => Now - entry.Value >= PauseDelay).ToList())
                await PauseAsync(name, cancel).ConfigureAwait(false);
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

        if (_declaredElsewhere.Find(schedule.IsRenameOf) is { } old)
            return $"Another instance of this application runs it under the name '{old.Name}'. Finish the rollout.";
        return IsPausePending ? $"It may replace '{_undeclaredSince.Keys.First()}', which no instance declares and is paused first." : null;
    }

    private async Task SearchAsync(CancellationToken cancel)
    {
        _nextSearch = Now + SearchPeriod;
        var (names, request) = (new HashSet<string>(), new ListSchedulesRequest { Namespace = @namespace, PageSize = PageSize });
        do
        {
            var page = await client.ListSchedulesAsync(request, cancel).ConfigureAwait(false);
            names.UnionWith(page.Schedules.Where(IsActiveAndOmitted).Select(static schedule => schedule.Name));
            request.PageToken = page.NextPageToken;
        }
        while (request.PageToken.Length > 0);
        (_omitted, _hasSearchedInRound) = (names, true);
    }

    // A schedule that an instance removes isn't undeclared, because that instance deletes it.
    private async Task CompareAsync(CancellationToken cancel)
    {
        var all = _omitted.Count > 0 ? await client.ListDeclarationsAsync(@namespace, cancel).ConfigureAwait(false) : new();
        _declaredElsewhere = [.. all.Schedules.Where(
            other => all.CanPauseUndeclared && other.Application == declared.Application && _omitted.Contains(other.Name))];
        _undeclaredSince = all is { CanPauseUndeclared: true, Incomplete: "" }
            ? _omitted.Except(_local.Keys).Except(_declaredElsewhere.Select(static other => other.Name))
                .ToDictionary(static name => name, name => _undeclaredSince.GetValueOrDefault(name, Now))
            : [];
    }

    private async Task PauseAsync(string name, CancellationToken cancel)
    {
        var request = new ScheduleRequest { Namespace = @namespace, Name = name, Undeclared = true };
        try
        {
            // Since the search, another instance may have paused the schedule, or someone else may have taken its name.
            if (IsActiveAndOmitted(await client.GetScheduleAsync(request, cancel).ConfigureAwait(false)))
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

        _omitted.Remove(name);
        _undeclaredSince.Remove(name);
    }

    private bool IsActiveAndOmitted(Schedule schedule) =>
        !schedule.Paused && schedule.Labels.GetValueOrDefault(DeclaredSchedules.Label) == declared.Application
        && _local.GetValueOrDefault(schedule.Name) is null or { Removes: true };
}
