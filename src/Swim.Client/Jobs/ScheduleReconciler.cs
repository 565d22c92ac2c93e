using Grpc.Core;
using Microsoft.Extensions.Logging;
using Swim.V1;
using Task = System.Threading.Tasks.Task;

namespace Swim.Client.Jobs;

/// <summary>
/// Makes one stored schedule match its declaration in code, by creating, replacing or deleting it. <c>ScheduleKeeper</c> calls it every
/// minute. The code controls the settings, but never ends an operator's pause. See docs/internals/execution.md.
/// </summary>
internal sealed class ScheduleReconciler(DeclaredSchedule declared, UndeclaredSchedulePauser pauser, SwimClient client, ILogger log)
{
    private const string Disagreement = "Another instance of this application declares it differently. Finish the rollout, and check "
        + "that no argument or option differs between instances, as a time or a new Guid does.";

    private const string MembersAdvice = "Start or upgrade those members, or remove them with 'swim remove'.";

    private readonly ScheduleDeclaration _declaration = declared.Declaration;
    private readonly ScheduleRequest _lookupRequest =
        new() { Namespace = declared.Declaration.Namespace, Name = declared.Declaration.Name };
    private readonly ScheduleStallMonitor _stallMonitor = new(declared.Declaration.Namespace, client, log);
    private DateTimeOffset? _waitingSince;
    private string? _failure;
    private string? _longWaitProblem;

    /// <summary>
    /// Gets the reason why the schedule differs from its declaration or starts no runs. It is null if all is well, or a rollout may still
    /// be in progress.
    /// </summary>
    public string? Problem => _failure ?? _longWaitProblem ?? _stallMonitor.Problem;

    /// <summary>Reconciles the schedule once. Returns false after a transient failure, so that the caller retries soon.</summary>
    public async Task<bool> TryReconcileAsync(CancellationToken cancel)
    {
        try
        {
            Report(await ReconcileAsync(cancel).ConfigureAwait(false), isTransient: false);
            return true;
        }
        catch (SwimException failure)
        {
            Report(failure.Message, failure.Retryable);
            return !failure.Retryable;
        }
    }

    // Returns a permanent problem, or null. An instance that can't reach the schedule's owners gets an exception from `FindAsync`, not "not
    // found", so it doesn't recreate a schedule that exists.
    private async Task<string?> ReconcileAsync(CancellationToken cancel)
    {
        var stored = await FindAsync(cancel).ConfigureAwait(false);
        if (stored?.Labels.GetValueOrDefault(DeclaredSchedules.Label) is { } owner && owner != _declaration.Application)
            return $"It belongs to the application '{owner}'. Choose another name, or delete that schedule.";
        await _stallMonitor.CheckAsync(stored, cancel).ConfigureAwait(false);
        var isStarting = !_declaration.Removes && stored is null or { Undeclared: true };
        if (isStarting && await pauser.FindReasonToWaitAsync(declared, cancel).ConfigureAwait(false) is { } reason)
        {
            ReportWaiting(reason);
            return null;
        }

        var isAsDeclared = declared.Request is { } request
            ? await TryCreateAsync(request, cancel).ConfigureAwait(false)
            : stored is null or { Paused: true, Undeclared: false };
        if (isAsDeclared) EndWait();
        else await ChangeIfAgreedAsync(stored, cancel).ConfigureAwait(false);
        if (isAsDeclared && isStarting) ScheduleLog.Changed(log, _declaration.Name, stored is null ? "created" : "resumed");
        return null;
    }

    private async Task<Schedule?> FindAsync(CancellationToken cancel)
    {
        try
        {
            return await client.GetScheduleAsync(_lookupRequest, cancel).ConfigureAwait(false);
        }
        catch (SwimException notFound) when (notFound.Status == StatusCode.NotFound)
        {
            return null;
        }
    }

    // Returns false if a different schedule has the name. Creating an identical schedule again succeeds and changes nothing.
    private async Task<bool> TryCreateAsync(CreateScheduleRequest request, CancellationToken cancel)
    {
        try
        {
            await client.CreateScheduleAsync(request, cancel).ConfigureAwait(false);
            return true;
        }
        catch (SwimException conflict) when (conflict.Status == StatusCode.AlreadyExists)
        {
            return false;
        }
    }

    // Changes the schedule only if all running instances declare it in the same way. Otherwise, old and new instances would overwrite each
    // other, and each change can drop an occurrence.
    private async Task ChangeIfAgreedAsync(Schedule? stored, CancellationToken cancel)
    {
        var declarations = await client.ListDeclarationsAsync(_declaration.Namespace, cancel).ConfigureAwait(false);
        var differs = declarations.Schedules.Any(other => (other.Application, other.Name) == (_declaration.Application, _declaration.Name)
            && (other.Hash, other.Removes) != (_declaration.Hash, _declaration.Removes));
        if (differs || declarations.Incomplete.Length > 0)
        {
            ReportWaiting(differs ? Disagreement : $"{declarations.Incomplete} {MembersAdvice}");
            return;
        }

        if (declared.Request is not { } request)
            await client.DeleteScheduleAsync(new(_lookupRequest) { IfExists = true }, cancel).ConfigureAwait(false);
        else if (stored?.Labels.ContainsKey(DeclaredSchedules.Label) == true)
            await client.CreateScheduleAsync(new(request) { Replace = true }, cancel).ConfigureAwait(false);
        // A schedule that was set at run time may belong to a tenant that the declaration knows nothing about.
        else await ScheduleHeaderGuard.ReplaceAsync(client, request, declared.NamedHeaders, cancel).ConfigureAwait(false);
        ScheduleLog.Changed(log, _declaration.Name, _declaration.Removes ? "deleted" : "replaced");
        EndWait();
    }

    private void EndWait()
    {
        _waitingSince = null;
        _longWaitProblem = null;
    }

    private void ReportWaiting(string reason)
    {
        var now = client.Environment.Time.GetUtcNow();
        var isLong = now - _waitingSince >= ScheduleKeeper.WarningDelay;
        if (_waitingSince is not null && !isLong) return;
        ScheduleLog.Waits(log, isLong ? LogLevel.Warning : LogLevel.Information, _declaration.Name, reason);
        if (isLong) _longWaitProblem = $"The schedule '{_declaration.Name}' could not be changed for over an hour. {reason}";
        _waitingSince = now;
    }

    private void Report(string? reason, bool isTransient)
    {
        var problem = reason is null ? null : $"The schedule '{_declaration.Name}' is not as declared. {reason}";
        if (reason is not null && problem != _failure)
        {
            if (isTransient) ScheduleLog.Delayed(log, _declaration.Name, reason);
            else ScheduleLog.Rejected(log, _declaration.Name, reason);
        }

        _failure = problem;
    }
}
