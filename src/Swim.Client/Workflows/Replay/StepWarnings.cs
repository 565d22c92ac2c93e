using Microsoft.Extensions.Logging;
using Kind = Swim.V1.DecisionCommand.Types.Kind;

namespace Swim.Client.Workflows.Replay;

/// <summary>
/// Logs warnings about a workflow method's steps that don't run as the code suggests, such as a call that is skipped after a cancellation.
/// Nothing is logged during a replay.
/// </summary>
internal sealed partial class StepWarnings(WorkflowInstance run, ILogger log)
{
    private HashSet<SourceLine>? _reported;

    private string Workflow => run.Key.WorkflowId;

    public void OnSkipped(DecisionDraft draft, SourceLine location)
    {
        if (!draft.IsReplay) Report(location, () => Skipped(log, Workflow, location));
    }

    public void OnDecided(DecisionDraft draft, IEnumerable<Step> openCalls)
    {
        if (draft.IsReplay || run.Scheduler.BlockReason is not null) return;
        if (run.ChangedDelay is { Source: var location }) Report(location, () => DelayChanged(log, Workflow, location));
        if (draft.End is { } end) ReportAbandoned(draft, openCalls, hasReturned: end.Kind == Kind.Return);
    }

    public void OnDiscarded(Step wait, string eventId, Exception reason) => Write(() =>
    {
        if (wait.IsRequest) RequestUnreadable(log, Workflow, wait.Name, eventId, wait.Source, reason);
        else Discarded(log, Workflow, wait.Name, eventId, wait.Source, reason);
    });

    public void OnInvalidValue(DecisionDraft draft, SourceLine location, string reason)
    {
        if (!draft.IsReplay) Write(() => InvalidValue(log, Workflow, location, reason));
    }

    public void OnHandlerFailed(DecisionDraft draft, Step wait, Exception reason)
    {
        if (!draft.IsReplay) OnRejected(wait, reason);
    }

    public void OnRejected(Step wait, Exception reason) =>
        Write(() => HandlerFailed(log, Workflow, wait.Name, wait.EventId, wait.Source, reason));

    /// <summary>
    /// The handler of a <see href="docs/guide/entities.md#reply-to-a-request">request</see> threw an unexpected exception, or a signal
    /// handler failed. The run continues.
    /// </summary>
    [LoggerMessage(2125, LogLevel.Error,
        "Run {Workflow} couldn't handle '{Signal}' with ID {EventId} at {Source}. The handler's steps are compensated, and the run "
        + "continues with the next signal.")]
    private static partial void HandlerFailed(
        ILogger log, string workflow, string signal, string eventId, SourceLine source, Exception exception);

    /// <summary>
    /// A <see href="docs/guide/signals.md">signal</see> was <b>discarded</b> because its payload couldn't be deserialized, and its
    /// event sets <c>DiscardUnreadable</c>.
    /// </summary>
    [LoggerMessage(2124, LogLevel.Warning,
        "Run {Workflow} discarded the signal '{Name}' with ID {SignalId}, because the wait at {Source} cannot read its payload.")]
    private static partial void Discarded(ILogger log, string workflow, string name, string signalId, SourceLine source, Exception why);

    /// <summary>
    /// A <see href="docs/guide/entities.md#reply-to-a-request">request</see> was rejected because its payload couldn't be deserialized. Its
    /// sender gets the error <c>UNREADABLE_VALUE</c>.
    /// </summary>
    [LoggerMessage(2300, LogLevel.Warning,
        "Run {Workflow} rejected the request '{Name}' with ID {SignalId}, because the handler at {Source} cannot read its payload.")]
    private static partial void RequestUnreadable(
        ILogger log, string workflow, string name, string signalId, SourceLine source, Exception why);

    /// <summary>
    /// A step failed with <c>INVALID_ARGUMENT</c> before it started. Its arguments are too large, or its
    /// <see href="docs/guide/workflow-messages.md">message</see> has an invalid value, such as a job key or a label.
    /// </summary>
    [LoggerMessage(2126, LogLevel.Warning, "Run {Workflow} didn't start the step at {Source}. {Reason}")]
    private static partial void InvalidValue(ILogger log, string workflow, SourceLine source, string reason);

    /// <summary>
    /// A step was skipped because the run was cancelled or timed out. If it must still run, make it a
    /// <see href="docs/guide/workflow-cancellation.md">cleanup step</see>.
    /// </summary>
    [LoggerMessage(2120, LogLevel.Warning,
        "Run {Workflow} skipped the step at {Source} because the run was cancelled or timed out. If the step must still run, don't pass "
        + "it the run's token, and set Cleanup = true on a call, use CleanupDelayAsync for a delay, or move a wait for a signal into "
        + "a child workflow that is called with Cleanup = true.")]
    private static partial void Skipped(ILogger log, string workflow, SourceLine source);

    /// <summary>The method finished while a call was in progress, so the call is cancelled. Await it if it must complete.</summary>
    [LoggerMessage(2122, LogLevel.Information,
        "Run {Workflow} ended before the call of {Tool} at {Source} finished, so that call is cancelled. If it must finish, await it.")]
    private static partial void Interrupted(ILogger log, string workflow, string tool, SourceLine source);

    /// <summary>
    /// A delay's stored deadline differs from the one in the code. If you added or removed a delay,
    /// <see href="docs/guide/changing-workflows.md">guard the change with <c>Since</c></see>. If you only changed a duration, no action is
    /// needed.
    /// </summary>
    [LoggerMessage(2123, LogLevel.Warning,
        "Run {Workflow} uses a stored deadline for the delay at {Source} that differs from the one in the code. If you added or removed "
        + "a delay, guard the change with Since, or open runs wait for the wrong delay. If you only changed a duration, ignore this.")]
    private static partial void DelayChanged(ILogger log, string workflow, SourceLine source);

    // Logs the calls that have lost a race. A failure is expected to abandon calls, except for cleanup calls.
    private void ReportAbandoned(DecisionDraft draft, IEnumerable<Step> calls, bool hasReturned)
    {
        foreach (var call in calls.Where(call => hasReturned || call.Options!.Cleanup).Except(draft.Cancelled))
            Report(call.Source, () => Interrupted(log, Workflow, call.Name, call.Source));
    }

    private void Report(SourceLine location, Action write)
    {
        if ((_reported ??= []).Add(location)) Write(write);
    }

    private void Write(Action write)
    {
        try
        {
            run.Scheduler.RunOutside(write);
        }
        catch (Exception exception) when (exception is not OutOfMemoryException)
        {
            // A broken logger must not throw into the method, because a replay would not throw.
        }
    }
}
