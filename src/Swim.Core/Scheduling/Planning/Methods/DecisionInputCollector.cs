using System.Text;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Collects the inputs for a workflow method's next decision: the step outcomes, events, expired timers and cancellation that the method
/// hasn't received yet. Inputs are ordered by their times, so that a race between a step, an event and a timer has the same result after an
/// outage.
/// </summary>
internal sealed class DecisionInputCollector(WorkflowCells root, Journal journal, long wallMs)
{
    public static readonly TaskFailure Cancellation = new(ToolFailureCode.Cancelled, "The workflow was cancelled.", Retryable: false);

    private const int CountMax = 1_000;
    private const int BytesOfInput = 32;

    // The maximum number of inputs for the first, second, third and any later attempt of one decision.
    private static readonly int[] CountsByAttempt = [CountMax, 100, 10, 1];

    /// <summary>The time that the method sees in its next decision.</summary>
    public long TimeMs => Math.Max(wallMs + journal.AheadMs, journal.TimeMs);

    public bool HasAny => journal.Decisions.Count == 0 || journal.Calls?.Finished.Count > 0 || root.Method!.IsCancelPending
        || journal.NextDeadlineMs <= TimeMs || journal.Inbox.HasDeliverable;

    private IEnumerable<Step> DueTimers =>
        journal.NextDeadlineMs <= TimeMs ? journal.Timers.TakeWhile(timer => timer.DeadlineMs <= TimeMs) : [];

    /// <summary>
    /// Returns the inputs of the next decision. <c>arguments</c> is used only for the first decision, which starts the method.
    /// </summary>
    public List<DecisionInput> Take(AttemptId attempt, ReadOnlyMemory<byte> arguments)
    {
        if (journal.Decisions.Count == 0) return [new DecisionInput(InputKind.Started) { Json = arguments, Seed = journal.Key }];
        // A cancellation overtakes the input on which the run is blocked, or on which it would continue as a new run. Otherwise, it would
        // never be delivered.
        if (root.Method is { IsCancelPending: true } method && method.CancelFirstGeneration == attempt.Generation)
            return [CancellationInput()];

        // A repeated decision gets fewer inputs, because the response to all of them at once may be too large or take too long.
        var count = CountsByAttempt[Math.Min(attempt.Attempt, CountsByAttempt.Length) - 1];
        count = Math.Min(count, journal.Calls?.InputsMax ?? count);
        var candidates = Candidates().OrderBy(static candidate => candidate.AtMs).ToList();
        // While more inputs are waiting, the limit grows back by an eighth with each decision.
        journal.Calls?.InputsMax = candidates.Count > count ? count + (count / 8) + 1 : null;
        var inputs = new List<DecisionInput>();
        var bytes = 0;
        foreach (var (atMs, create) in candidates)
        {
            if (create() is not { } input) continue;
            bytes += BytesOfInput + input.Json.Length + Encoding.UTF8.GetByteCount(input.Message);

            // Polls (waits with a zero timeout) expire together, so that a method can find several event names empty at the same moment.
            var isFull = inputs.Count >= count && journal.FindStep(input.Step)?.IsPoll != true;
            if (inputs is [var first, ..] && (isFull || bytes > JournalLimits.DecisionBytesMax || !MayFollow(input, first))) break;
            inputs.Add(input with { AtMs = Math.Max(0, atMs + journal.AheadMs) });
        }

        return inputs;
    }

    private static DecisionInput EventInput(Step wait, Cell cell)
    {
        var sent = CellPayloads.Read(cell, EventValue.Read);
        return new DecisionInput(InputKind.Event, wait.Number) { Json = sent.Payload, EventId = sent.Id };
    }

    // A flow fails with the error of the innermost task that caused the failure.
    private static TaskFailure FailureOf(WorkflowCells child)
    {
        if ((child.Run!.FirstFailed() ?? child.Run!.FirstFailedHandler()) is not { } task) return Cancellation;
        var failure = child.StatusOf(task)!.Detail.Failure;
        return failure.Code == FlowCodes.ChildFailed && child.ChildOf(task) is { } inner && inner.Run!.CountOf(TaskState.Failed) > 0
            ? FailureOf(inner)
            : failure;
    }

    // Returns true if the input may share a decision with the first one. The method may react to an input by cancelling a wait, which would
    // lose that wait's event. It may also start a wait that an older event or deadline satisfies, and a later input of the same decision
    // would then overtake that.
    private bool MayFollow(DecisionInput input, DecisionInput first) => input.Kind switch
    {
        InputKind.Event => false,
        InputKind.Due => first.Kind == InputKind.Due && DeadlineOf(first) == DeadlineOf(input),
        _ when first.Kind == InputKind.Event => journal.Inbox.UnreceivedCount == 1,
        _ => journal.Inbox.UnreceivedCount == 0 || (first.Kind != InputKind.Due && input.Kind != InputKind.Cancelled),
    };

    private long DeadlineOf(DecisionInput due) => journal.FindStep(due.Step)!.DeadlineMs;

    // Results may be large, so each input is created only if it is needed.
    private IEnumerable<(long AtMs, Func<DecisionInput?> Create)> Candidates()
    {
        foreach (var (atMs, step) in journal.Calls?.Finished.Take(CountMax) ?? [])
            yield return (atMs, () => OutcomeInput(journal.FindStep(step)!));
        foreach (var (wait, cell) in journal.Inbox.HasDeliverable ? journal.Inbox.Deliverable.Take(1) : [])
            yield return (EventValue.ArrivalTimeOf(cell), () => EventInput(wait, cell));
        foreach (var timer in ExpiredTimers())
            yield return (timer.DeadlineMs - journal.AheadMs, () => new DecisionInput(InputKind.Due, timer.Number));
        if (root.Method!.IsCancelPending) yield return (CancelledAtMs(), CancellationInput);
    }

    // No poll expires while another has an event, or a race of two polls could report that there is none.
    private List<Step> ExpiredTimers()
    {
        var timers = DueTimers.Take(CountMax).ToList();
        var hasPolledEvent = timers.Exists(timer => timer.IsPoll && journal.Inbox.HasEventFor(timer));
        return timers.FindAll(timer => timer.IsPoll ? !hasPolledEvent : !journal.Inbox.HasEventFor(timer));
    }

    // After an outage, the run's timeout is recorded later than it expired, so its real time is computed. It counts from the submission,
    // release or last retry.
    private long CancelledAtMs()
    {
        var recordedMs = root.EnteredPhase?.Timestamp.PhysicalMs ?? 0;
        if (root is not { Cause: StopCause.Timeout, Definition.Timeout: { } timeout }) return recordedMs;
        var retries = root.OfKind(CellKind.PhaseEntered).Where(static cell => cell.Key.Subkey.B == (ulong)WorkflowPhase.Active);
        var started = retries.Concat(root.OfKind(CellKind.Released)).Select(static cell => cell.Timestamp).Append(root.Created).Max();
        return Math.Min(recordedMs, started.PhysicalMs + (long)timeout.TotalMilliseconds);
    }

    private DecisionInput CancellationInput() => new(InputKind.Cancelled)
    {
        Code = root.Cause == StopCause.Timeout ? FlowCodes.Timeout : Cancellation.Code,
        Message = (FlowText.StopReasonOf(root) ?? Cancellation).Message,
    };

    // Returns null if the child is missing, or a merge has reopened it.
    private DecisionInput? OutcomeInput(Step step)
    {
        if (step.IsMessage) return MessageInput(step);
        if (root.Child(step.Child!.Value) is not { IsOpen: false } child)
        {
            journal.Calls!.Touch(step);
            return null;
        }

        // A call's child workflow has a single task, whose result is the call's result.
        if (child.Phase != WorkflowPhase.RollingBack && child.ResultOf(0) is { Length: <= WorkflowLimits.ResultBytesMax } result)
            return new(InputKind.Succeeded, step.Number) { Json = result };
        var failure = StepTimeout.FailureOf(child) ?? FailureOf(child);
        if (child is { IsCalledWorkflow: true, Effects: { } effects }
            && child.OwnSagas().Any(saga => effects.Find(saga)?.Counts.Failed > 0))
            failure = new(RollbackView.FailedCode, $"It has ended with {failure.Code}, and one of its undos has failed.", Retryable: false);
        return new DecisionInput(InputKind.Failed, step.Number) { Code = failure.Code, Message = failure.Message };
    }

    // Returns null if a later planner's record has replaced the one with the outcome.
    private DecisionInput? MessageInput(Step step)
    {
        if (DeliveryRecord.FindCell(root, step.Key) is { } cell && DeliveryRecord.Of(cell).OutcomeIn(journal.Generation) is { } outcome)
        {
            var kind = outcome.Code.Length > 0 ? InputKind.Failed : InputKind.Succeeded;
            return new DecisionInput(kind, step.Number) { Json = outcome.Json, Code = outcome.Code, Message = outcome.Message };
        }

        journal.Calls!.Touch(step);
        return null;
    }
}
