using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Scheduling;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Api;

/// <summary>
/// Remembers the handlers that executors report as running although they were told to stop, and rejects a manual retry beside them.
/// </summary>
internal sealed class AbandonedHandlerTable(TurnContext turn, CellStore store)
{
    private const int CountMax = 100_000;

    // Error: STILL_RUNNING (retry). The handler of an earlier attempt has ignored its cancellation or timeout, and is still running.
    // Remedy: Retry when the handler has returned, or restart its process.
    private static readonly Refused StillRunning = new(
        RefusalReason.FailedPrecondition, "STILL_RUNNING",
        "The handler of an earlier attempt is still running, although it was told to stop. Retry when it has returned, or restart its "
        + "process.");

    private readonly Dictionary<AttemptId, long> _expiryByAttempt = [];

    public void OnReport(AbandonedHandler report)
    {
        if (!report.IsRunning) _expiryByAttempt.Remove(report.Attempt);
        else if (_expiryByAttempt.Count < CountMax) _expiryByAttempt[report.Attempt] = turn.Now.After(WorkerTiming.Silence);
    }

    public void OnTick()
    {
        foreach (var (attempt, expiry) in _expiryByAttempt)
        {
            if (turn.Now.Ticks >= expiry) _expiryByAttempt.Remove(attempt);
        }
    }

    /// <summary>Returns the numbers of the workflow's attempts whose handlers are still running, by the index of their task.</summary>
    public ILookup<int, int> AttemptsOf(WorkflowId workflow) => _expiryByAttempt.Keys.Where(attempt => attempt.Workflow == workflow)
        .ToLookup(static attempt => attempt.Task, static attempt => attempt.Attempt);

    /// <summary>Selects the tasks to retry. Returns a rejection if there are none, or if the handler of one is still running.</summary>
    public Refused? Validate(WorkflowCells target, RetrySelection selection)
    {
        if (selection.Select() is { } rejection)
            return rejection.Code == "NOTHING_TO_RETRY" && IsStopping(target) ? StillRunning : rejection;

        // Hangfire requeues a job that is processing without waiting for it.
        if (target.Root!.Submission!.Key.StartsWith(GeneratedKeyPrefixes.HangfireJob, StringComparison.Ordinal)) return null;
        return _expiryByAttempt.Keys.Any(IsRepeated) ? StillRunning : null;

        // The retry of a workflow method may call any of its steps again.
        bool IsRepeated(AttemptId attempt) => store.Find(attempt.Workflow)?.RootId == target.RootId && (target.Method is not null
            || selection.Tasks.Any(task => task.Cells.Id == attempt.Workflow && task.Task == attempt.Task));
    }

    private static bool IsStopping(WorkflowCells target) => target is { Phase: WorkflowPhase.Cancelling, Run: { } run }
        && run.CountOf(TaskState.Claimed) + run.CountOf(TaskState.Running) > 0;
}
