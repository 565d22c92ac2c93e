using System.Collections.Concurrent;
using Grpc.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Swim.Client.Enqueueing;
using Swim.Client.Hosting;
using Swim.V1;
using Task = System.Threading.Tasks.Task;

namespace Swim.Client.Jobs;

/// <summary>
/// Reports degraded health when a failure report, or a job that one has enqueued, fails. A failure report is the job that calls the
/// application's failure handler. These failures aren't reported to that handler, so they would otherwise go unnoticed.
/// </summary>
internal sealed partial class FailureReportMonitor(IServiceProvider services, FailureHandler handler, ILoggerFactory loggers)
    : PeriodicService
{
    private const int WatchedMax = 64;

    private static readonly TimeSpan SearchInterval = TimeSpan.FromMinutes(10);

    private readonly ConcurrentDictionary<(string Namespace, string Id), WatchedJob> _watched = new();
    private readonly ILogger _log = loggers.CreateLogger("Swim.Tasks");
    private DateTimeOffset _nextSearch;

    public override TimeSpan Period => TimeSpan.FromMinutes(1);

    protected override string? Problem => _watched.Where(static job => job.Value.IsProblem)
        .Select(static job => $"A failure report has not been delivered: {job.Value.Name} (job {job.Key.Id} in namespace "
            + $"'{job.Key.Namespace}') failed. Fix the cause, and then retry or delete that job.")
        .FirstOrDefault();

    // Creating the client can start the application's node, so it is resolved on first use.
    private SwimClient Client => field ??= services.GetRequiredService<SwimClient>();

    /// <summary>
    /// Records the outcome of an attempt of a report or a descendant. The job is then polled, because only the cluster knows whether a
    /// failed attempt was the last.
    /// </summary>
    public void OnAttemptEnded(Assignment task, WorkerMessage outcome, bool isReport)
    {
        var job = (task.Namespace, task.WorkflowId);
        if (outcome.Failure is { Snooze: false } || outcome.Stopped) Watch(job, new(task.Tool, IsProblem: isReport && !outcome.Stopped));
        else if (task.TaskId == JobDocument.TaskId) _watched.TryRemove(job, out _);
    }

    public override async Task<TimeSpan?> RunAsync(CancellationToken cancel)
    {
        try
        {
            foreach (var (job, watched) in _watched.ToArray().OrderBy(static entry => entry.Key.Id, StringComparer.Ordinal))
                await RefreshAsync(job, watched, cancel).ConfigureAwait(false);
            if (Client.Environment.Time.GetUtcNow() >= _nextSearch) await SearchAsync(cancel).ConfigureAwait(false);
        }
        catch (Exception error) when (error is SwimException or ArgumentException)
        {
            // An outage has its own health check, and a failure handler that can't be resolved makes every enqueue throw.
            LogNotChecked(_log, error.Message);
        }

        return null;
    }

    /// <summary>
    /// A failure report wasn't delivered, because the job named in the message failed permanently. Fix the cause, and retry that job.
    /// </summary>
    [LoggerMessage(2096, LogLevel.Error,
        "A failure report has not been delivered: {Name} (job {Workflow}) failed permanently. Fix the cause, and then retry that job")]
    private static partial void LogUndelivered(ILogger log, string name, string workflow);

    /// <summary>The check for undelivered failure reports couldn't run.</summary>
    [LoggerMessage(2097, LogLevel.Debug, "Could not check for failed failure reports: {Reason}")]
    private static partial void LogNotChecked(ILogger log, string reason);

    private async Task RefreshAsync((string Namespace, string Id) job, WatchedJob watched, CancellationToken cancel)
    {
        try
        {
            var request = new GetWorkflowRequest { Namespace = job.Namespace, WorkflowId = job.Id, PageSize = 1 };
            var state = (await Client.Caller.GetPageAsync(request, TimeSpan.Zero, null, cancel).ConfigureAwait(false)).State;
            if (state is WorkflowState.Failed or WorkflowState.Partial) OnFailed(job, watched.Name);
            if (state is WorkflowState.Succeeded or WorkflowState.Cancelled) _watched.TryRemove(job, out _);
        }
        catch (SwimException error) when (error.Status is StatusCode.NotFound or StatusCode.PermissionDenied)
        {
            _watched.TryRemove(job, out _);
        }
    }

    // Finds the reports that failed in another process, or before a restart.
    private async Task SearchAsync(CancellationToken cancel)
    {
        var name = handler.SettingsIn(Client.Handlers).Name;
        _nextSearch = Client.Environment.Time.GetUtcNow() + SearchInterval;
        var request = new ListWorkflowsRequest { NamePrefix = name, States = { WorkflowState.Failed }, PageSize = WatchedMax };
        var failed = await Client.ListAsync(request, cancel).ConfigureAwait(false);
        foreach (var report in failed.Workflows.Where(run => run.Name == name))
            OnFailed((DeclaredSchedules.DefaultNamespace, report.WorkflowId), name);
    }

    private void OnFailed((string Namespace, string Id) job, string name)
    {
        if (_watched.GetValueOrDefault(job) is { IsLogged: true }) return;
        if (Watch(job, new(name, IsProblem: true, IsLogged: true))) LogUndelivered(_log, name, job.Id);
    }

    private bool Watch((string Namespace, string Id) job, WatchedJob state)
    {
        // Known problems have extra capacity, so that jobs that may still succeed can't crowd them out.
        if (!_watched.ContainsKey(job) && _watched.Count >= (state.IsProblem ? 2 * WatchedMax : WatchedMax)) return false;
        _watched[job] = state;
        return true;
    }

    private sealed record WatchedJob(string Name, bool IsProblem, bool IsLogged = false);
}
